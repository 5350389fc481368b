package kibishii

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

func TestDamagedSnapshotDoesNotReadAsASuccess(t *testing.T) {
	s := fleet.Snapshot{Passes: &kibishii.PassRange{Oldest: 4, Newest: 4}}
	for verified, want := range map[bool]string{true: "holds exactly pass 4", false: "failed verification"} {
		if got := describeSnapshot(s, verified); !strings.HasPrefix(got, want) {
			t.Errorf("verified %v: %q, want %q", verified, got, want)
		}
	}
}
