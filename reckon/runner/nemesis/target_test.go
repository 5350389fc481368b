package nemesis

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// A FakeTarget is a Target that is made of functions. Without them, it has no leader and its views are nil.
type FakeTarget struct {
	Snapshot func() *clusterstate.Snapshot
	View     func(*clusterstate.Snapshot) reckon.Cluster
	Until    func(bound time.Duration) (why string, err error)
	Left     map[int]string // what each injection leaves in effect
}

func (f FakeTarget) TakeSnapshot() *clusterstate.Snapshot {
	if f.Snapshot == nil {
		return clusterstate.NewSnapshot("", nil)
	}
	return f.Snapshot()
}

func (f FakeTarget) ViewFor(_ int, s *clusterstate.Snapshot) reckon.Cluster {
	if f.View == nil {
		return nil
	}
	return f.View(s)
}

func (f FakeTarget) AwaitCondition(_ context.Context, _ reckon.Trigger, bound time.Duration) (string, error) {
	return f.Until(bound)
}

func (f FakeTarget) Undo(_ context.Context, injection int) string { return f.Left[injection] }
