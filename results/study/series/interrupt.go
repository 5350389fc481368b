package series

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results"
)

// Interruptible returns a context that is cancelled at the first interrupt, which shuts the current runs down cleanly.
// A second interrupt kills the runs and ends this process. A closed output no longer ends it.
func Interruptible() (ctx context.Context, stop func()) {
	proc.SurviveClosedOutput()
	a := &abort{requested: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), abortKey{}, a))
	signals := make(chan os.Signal, 4)
	stopped := make(chan struct{})
	signal.Notify(signals, proc.Interrupts()...)
	go func() {
		if proc.AwaitSecondInterrupt(signals, stopped, cancel) {
			a.exit()
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		close(stopped)
		cancel()
	}
}

// An abort ends the process once its runs are killed and cleaned up.
type abort struct {
	requested chan struct{}
	running   sync.RWMutex // each run holds it for reading
}

type abortKey struct{}

// maxCleanup bounds how long an abort waits for the runs.
const maxCleanup = 10 * time.Second

func (a *abort) exit() {
	exit := func() { os.Exit(results.StatusUnknown.Exit()) }
	time.AfterFunc(maxCleanup, func() {
		fmt.Fprintln(os.Stderr, "warning: a run was not cleaned up in time, so its nodes' data may be left")
		exit()
	})
	close(a.requested)
	a.running.Lock()
	exit()
}

// delayAbort returns a channel that is closed at the second interrupt. The process then exits once release is called,
// and release does not return.
func delayAbort(ctx context.Context) (requested <-chan struct{}, release func()) {
	a, ok := ctx.Value(abortKey{}).(*abort)
	if !ok {
		return nil, func() {}
	}
	a.running.RLock()
	return a.requested, func() {
		a.running.RUnlock()
		select {
		case <-a.requested:
			select {} // the caller must not begin to write results
		default:
		}
	}
}
