package cluster

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Workers are the processes of a run's workload, as targets of faults.
type Workers interface {
	// List returns the workers that have a tree of files.
	List() []worker.Worker
	// Holder returns what kills and pauses the processes, or nil if faults cannot do that.
	Holder() worker.Holder
	// StandIn returns the process that faults kill or pause in place of the member, or "" if there is none.
	StandIn(member string) string
}

// A workerView is a worker as one injection sees it. Actions on it are recorded under the injection's number.
type workerView struct {
	worker.Worker
	view *View
}

// Kill kills the worker. The fault is healed once its process runs again. As for a node, its recovery is observed in
// the background and awaited before the run ends. Recovery requires its store to serve.
func (w workerView) Kill(ctx context.Context) (string, func(context.Context) (string, error), error) {
	w.view.BeginAt(w.view.cluster.Clock.Now())
	seen, restart, err := w.Worker.Kill(ctx)
	if err != nil {
		return "", nil, err
	}
	w.view.Verified(history.EndInjected, w.Name(), seen)
	var restartSeen string
	undo := w.view.Enter("worker "+w.Name()+" dead", func(ctx context.Context) (err error) {
		if restartSeen, err = restart(ctx); err == nil {
			w.view.cluster.verifying.Go(func() { w.recordRecovery(restartSeen) })
		}
		return err
	})
	return seen, func(ctx context.Context) (string, error) {
		err := undo(ctx)
		return restartSeen, err
	}, nil
}

// recordRecovery records the worker as healed once it works again, or records a miss if it does not do so in time. It
// records nothing if the run ends first.
func (w workerView) recordRecovery(restartSeen string) {
	seen, err := w.Back(context.Background(), w.view.cluster.Bound)
	if w.view.cluster.Monitor.Over() { // the run stopped the workers; this one did not end by itself
		return
	}
	if err != nil {
		w.view.cluster.Event(history.NewMissed(w.view.injection, w.Name(), "heal: "+err.Error()))
		return
	}
	w.view.Verified(history.EndHealed, w.Name(), restartSeen+", "+seen)
}

// AtRest calls do with the worker's tree. Nothing needs to be undone afterwards: the next pass
// overwrites the tree.
func (w workerView) AtRest(ctx context.Context, do func(tree string) (string, error)) error {
	return w.Worker.AtRest(ctx, func(tree string) (string, error) {
		at := w.view.cluster.Clock.Now()
		seen, err := do(tree)
		if err == nil && seen == "" {
			return "", nil // it only read
		}
		w.view.BeginAt(at)
		if err == nil {
			w.view.Verified(history.EndInjected, w.Name(), seen)
			w.view.Verified(history.EndHealed, w.Name(),
				"nothing to heal, what was done to the tree stays until a pass overwrites it")
		}
		return seen, err
	})
}
