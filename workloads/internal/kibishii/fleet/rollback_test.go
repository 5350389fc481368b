package fleet

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/workloads/internal/kibishii"
)

// After a restore, a watch resumes at a revision that etcd has yet to reach again, and skips the changes before it.
func TestCallerReadsResultsThatItsWatchSkipped(t *testing.T) {
	c := newCluster(t, 1)
	c.workers(2)
	caller := c.caller()
	whole := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	for skipped := whole.CommandRev; skipped < whole.EndRev; skipped++ {
		o := &Operation{OpID: whole.OpID, CommandRev: skipped}
		if err := caller.follow(t.Context(), caller.store, o); err != nil {
			t.Fatal(err)
		}
		same := slices.EqualFunc(o.Nodes, whole.Nodes, func(got, want NodeOutcome) bool {
			return !got.Completed.IsZero() && !got.Completed.After(o.Ended) && encode(got.Result) == encode(want.Result)
		})
		if !same || o.Status != Success || o.EndRev != whole.EndRev {
			t.Errorf("skipped up to revision %d: %s", skipped, encode(o))
		}
	}
}

func TestOverdueOperationThatEtcdDoesNotHave(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	for _, row := range []struct {
		seen Operation
		lost bool
	}{
		{Operation{OpID: "1"}, false},
		{Operation{OpID: "2", Status: Running, Started: time.Now()}, true},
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
