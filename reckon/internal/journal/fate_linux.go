package journal

import (
	"cmp"
	"context"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Fate holds the cause that aborted a run, if any. It is safe for concurrent use.
type Fate struct {
	Journal *Journal
	Abort   context.CancelCauseFunc // cuts the load short

	mu     sync.Mutex
	why    error
	broken bool // a cause was something other than the crash of a node
}

// Fatal records that reckon itself has failed in a way that invalidates the rest of the run, and aborts the load. Only
// the first cause is recorded.
func (f *Fate) Fatal(why error) {
	f.FatalAs(history.NewHarness(why.Error()), why)
}

// FatalAs is like Fatal but records e. An event that reports a failure of the store is recorded on every call.
func (f *Fate) FatalAs(e history.Event, why error) {
	f.mu.Lock()
	first := f.why == nil
	f.broken = f.broken || e.Kind != history.Ended
	if first {
		f.why = why
	}
	f.mu.Unlock()
	if first || e.Kind != history.Harness {
		f.Journal.Event(e)
	}
	if first {
		f.Abort(why)
	}
}

// Err returns the reason why the run cannot go on: a part of the run has ended, or the record cannot be written. It
// returns nil if there is none.
func (f *Fate) Err() error { return cmp.Or(f.Cause(), f.Journal.Err()) }

// Broken reports whether Err has a reason other than crashes of nodes. After those, the other nodes can still be read.
func (f *Fate) Broken() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.broken || f.Journal.Err() != nil
}

// Cause returns the error of the first call to Fatal or FatalAs.
func (f *Fate) Cause() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.why
}

// CutShort returns why the run was cut short.
func CutShort(ctx context.Context) string {
	if cause := context.Cause(ctx); cause != context.Canceled {
		return cause.Error()
	}
	return "by a signal"
}
