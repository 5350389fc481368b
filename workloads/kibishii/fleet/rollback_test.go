package fleet

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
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
		if assert.Equal(t, row.lost, err != nil, "operation %s", row.seen.OpID) {
			assert.False(t, row.lost && !strings.Contains(err.Error(), "etcd has lost"),
				"operation %s: %v", row.seen.OpID, err)
		}
		if value := c.value(opsPrefix + row.seen.OpID); !strings.Contains(value, Failed) {
			t.Errorf("operation %s could still start: its key has %q", row.seen.OpID, value)
		}
	}
}
