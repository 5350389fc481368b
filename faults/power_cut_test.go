package faults

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// idleWorker is a cluster and its only worker, which never writes.
type idleWorker struct {
	reckon.Cluster
	reckon.Node
	worker.GenerateWatcher
	waited      time.Duration
	waits, cuts int
}

func (w *idleWorker) Nodes() []reckon.Node     { return nil }
func (w *idleWorker) Workers() []worker.Worker { return nil }

var _ worker.Cluster = (*idleWorker)(nil)

func (w *idleWorker) Instance(string) reckon.Node { return w }
func (w *idleWorker) Name() string                { return "c1" }
func (w *idleWorker) State() reckon.State         { return reckon.Running }
func (w *idleWorker) Ready(context.Context) error { return nil }

var _ worker.GenerateWatcher = (*idleWorker)(nil)

func (w *idleWorker) AwaitWriting(_ context.Context, _ string, limit time.Duration) {
	w.waited = w.waited + limit
	w.waits = w.waits + 1
}

func (w *idleWorker) Hold(context.Context, reckon.State) (func(context.Context) error, error) {
	w.cuts++
	return nothingToHeal, nil
}

func TestPowerCutsWaitForAWorkersWritesWithinTheLoad(t *testing.T) {
	s := reckon.Setting{
		Duration: 30 * time.Second, Nodes: []string{"n1"}, Clients: []string{"c1"}, Target: "c1",
		HasWorkers: true, HasTrees: true,
	}
	for _, times := range []int{0, 1, 5} {
		w := new(idleWorker)
		f := powerCut{times: optionalCount{n: times, given: times > 0}, off: time.Second}
		for i, cut := range f.Strikes(s, rand.New(rand.NewPCG(1, 2))) {
			_, err := cut.Inject(t.Context(), w)
			if assert.NoError(t, err, "cut %d of %d", i+1, times) {
				assert.Equal(t, i+1, w.waits, "cut %d of %d", i+1, times)
				assert.Equal(t, i+1, w.cuts, "cut %d of %d", i+1, times)
				if assert.Positive(t, w.waited, "cut %d of %d", i+1, times) {
					assert.LessOrEqual(t, cut.To+w.waited, s.Duration, "cut %d of %d", i+1, times)
				}
			}
		}
	}
}

func (*idleWorker) HoldAll(ctx context.Context, nodes []reckon.Node, s reckon.State) (undo, error) {
	return plan.ModelCluster{}.HoldAll(ctx, nodes, s)
}
