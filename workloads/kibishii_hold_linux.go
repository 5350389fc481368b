package workloads

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

var (
	_ worker.Holder          = (*workerGroup)(nil)
	_ worker.GenerateWatcher = (*workerGroup)(nil)
)

// Hold kills or pauses the worker on the client host.
func (g *workerGroup) Hold(client string, s reckon.State) (seen string, release func() (string, error), err error) {
	h := g.findWorker(client)
	if h == nil {
		return "", nil, fmt.Errorf("hold %s: no worker runs there", client)
	}
	return h.hold(s)
}

// NextGenerate implements worker.GenerateWatcher.
func (g *workerGroup) NextGenerate(worker string) func(context.Context) error {
	h := g.findWorker(worker)
	begun := g.lastPass.Load()
	return func(ctx context.Context) error {
		return h.await(ctx, "complete a generate pass", func() bool { return h.generated > begun })
	}
}

// AwaitWriting implements worker.GenerateWatcher.
func (g *workerGroup) AwaitWriting(ctx context.Context, worker string, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if h := g.findWorker(worker); h != nil {
		_ = h.await(ctx, "write", func() bool { return h.writing }) // the record of a kill says whether it wrote
	}
}

// Kill kills the worker.
func (h *workerHandle) Kill(context.Context) (string, func(context.Context) (string, error), error) {
	seen, release, err := h.hold(reckon.Dead)
	return seen, func(context.Context) (string, error) { return release() }, err
}

// hold keeps the worker in the state until release is called, which may be repeated. Holds can end in any order.
func (h *workerHandle) hold(s reckon.State) (seen string, release func() (string, error), err error) {
	h.starting.Lock()
	defer h.starting.Unlock()
	kills := false
	if s != reckon.Paused {
		h.update(func() {
			kills = !h.killed
			h.killed = true
		})
	}
	if seen, err = h.supervisor.Hold(s); err != nil {
		_, undoErr := h.supervisor.Release(s)
		return "", nil, errors.Join(err, undoErr)
	}
	if kills {
		seen += ", " + h.abandonPass()
	}
	released := false
	return seen, func() (string, error) {
		h.starting.Lock()
		defer h.starting.Unlock()
		if released {
			return h.supervisor.Resume()
		}
		released = true
		return h.supervisor.Release(s)
	}, nil
}

// abandonPass forgets the pass of a process that was killed, and describes when the kill came.
func (h *workerHandle) abandonPass() (when string) {
	<-h.outputDone // the process is dead and has closed its end of the pipe
	when = "between two passes"
	h.update(func() {
		if h.currentPass != "" {
			when = "in the middle of " + h.currentPass
		}
		if h.writing {
			when += ", while it was writing"
		}
		h.currentOp = ""
		h.currentPass = ""
		h.writing = false
	})
	return when
}
