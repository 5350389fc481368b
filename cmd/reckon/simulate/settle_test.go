package simulate

import (
	"fmt"
	"strings"
	"testing"
)

// Under heavy loss the leader often changes while the members are asked whether they serve.
func TestElectionWhileSettling(t *testing.T) {
	for seed := range 6 {
		_, info, _ := simulated(t, "etcd simple uniform none", seed+1, "link-loss=30", "duration=2s")
		if got := fmt.Sprint(info.FailedChecks); strings.Contains(got, "recorded as settled") {
			t.Errorf("seed %d: %s", seed+1, got)
		}
	}
}
