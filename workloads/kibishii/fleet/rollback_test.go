package fleet

import (
	"strings"
	"testing"
	"time"
)

func TestOverdueOperationThatEtcdDoesNotHave(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	for _, row := range []struct {
		seen Operation
		lost bool
	}{
		{Operation{OpID: "1"}, false},
		{Operation{OpID: "2", Status: running, Started: time.Now()}, true},
	} {
		err := caller.forceEnd(t.Context(), caller.store, &row.seen, "overdue")
		if (err != nil) != row.lost || (row.lost && !strings.Contains(err.Error(), "etcd has lost")) {
			t.Errorf("operation %s: %v", row.seen.OpID, err)
		}
		if value := c.value(opsPrefix + row.seen.OpID); !strings.Contains(value, Failed) {
			t.Errorf("operation %s could still start: its key has %q", row.seen.OpID, value)
		}
	}
}
