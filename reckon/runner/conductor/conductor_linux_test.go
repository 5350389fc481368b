package conductor

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
)

// events is a record of events alone.
type events struct {
	history.Recorder
	mu  sync.Mutex
	all []history.Event
}

func (e *events) Event(event history.Event) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all = append(e.all, event)
	return nil
}

// What a signal brings about before the load is an interruption, whatever the error is; what the run itself ends by
// makes it inconclusive.
func TestInterruptionsAreNoHarnessErrors(t *testing.T) {
	few := errors.New("0 nodes are there, want 2")
	broken := errors.New("the links ended")
	signalled, cancel := context.WithCancel(t.Context())
	cancel()
	aborted, abort := context.WithCancelCause(t.Context())
	abort(broken)
	for _, c := range []struct {
		name   string
		loaded bool
		fatal  error
		ctx    context.Context
		err    error
		want   history.EventKind
	}{
		{"a signal while workers gather", false, nil, signalled, few, history.Interrupted},
		{"no signal", false, nil, t.Context(), few, history.Inconclusive},
		{"a signal after the load, and an error by itself", true, nil, signalled, few, history.Inconclusive},
		{"a signal and a part of the run that has ended", false, broken, signalled, few, history.Inconclusive},
		{"a part of the run that has ended", false, broken, aborted, few, history.Inconclusive},
		{"an error that is one of the signal", false, nil, signalled, context.Canceled, history.Interrupted},
	} {
		rec := &events{}
		r := Run{Journal: NewJournal(rec, clock.NewMonotonic(clock.Epoch()), new(capture.Set), func(error) {}), loaded: c.loaded}
		r.Aborter = &Aborter{Journal: r.Journal, Abort: func(error) {}}
		if c.fatal != nil {
			r.Aborter.Fatal(c.fatal)
		}
		err := r.Prepare(c.ctx, func(context.Context) error { return c.err }, func(context.Context) error {
			t.Errorf("%s: a step follows one that failed", c.name)
			return nil
		})
		if assert.Len(t, rec.all, 1, c.name) {
			assert.Equal(t, c.want, rec.all[0].Kind, c.name)
			assert.Equal(t, c.want == history.Interrupted, err == nil, c.name)
		}
	}
}
