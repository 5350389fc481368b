package conductor

import (
	"context"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An Aborter aborts a run and remembers the cause. It is safe for concurrent use.
type Aborter struct {
	Journal *Journal
	Abort   context.CancelCauseFunc // cuts the load short

	mu            sync.Mutex
	why           error
	unrecoverable bool // a cause was something other than the crash of a node
}

// Fatal records that reckon itself has failed in a way that invalidates the rest of the run, and aborts the load. Only
// the first cause is recorded.
func (a *Aborter) Fatal(why error) {
	a.FatalAs(history.NewInconclusive(why.Error()), why)
}

// FatalAs is like Fatal but records e. An event that reports a failure of the store is recorded on every call.
func (a *Aborter) FatalAs(e history.Event, why error) {
	a.mu.Lock()
	first := a.why == nil
	a.unrecoverable = a.unrecoverable || e.Kind != history.Ended
	if first {
		a.why = why
	}
	a.mu.Unlock()
	if first || e.Kind != history.Inconclusive {
		a.Journal.Event(e)
	}
	if first {
		a.Abort(why)
	}
}

// Err returns the reason why the run cannot go on: a part of the run has ended, or the record cannot be written. It
// returns nil if there is none.
func (a *Aborter) Err() error {
	if err := a.Cause(); err != nil {
		return err
	}
	return a.Journal.Err()
}

// Unrecoverable reports whether Err has a reason other than crashes of nodes. After a crash, the other nodes can still
// be read.
func (a *Aborter) Unrecoverable() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.unrecoverable || a.Journal.Err() != nil
}

// Cause returns the error of the first call to Fatal or FatalAs.
func (a *Aborter) Cause() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.why
}

// interruptReason returns why the run was cut short.
func interruptReason(ctx context.Context) string {
	if cause := context.Cause(ctx); cause != context.Canceled {
		return cause.Error()
	}
	return "by a signal"
}
