package conductor

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// nowhere keeps no record.
type nowhere struct{ history.Recorder }

func (nowhere) Ops([]byte) error          { return nil }
func (nowhere) Event(history.Event) error { return nil }

// Only operations of the load count as such: not those before it, and not probes, which are recorded with them.
func TestLoaded(t *testing.T) {
	j := NewJournal(nowhere{}, clock.NewMonotonic(clock.Epoch()), new(capture.Set), func(err error) { t.Error(err) })
	line := func(s history.Stage) []byte {
		o := history.Op{Stage: s, Client: "c1"}
		return append(o.AppendJSON(nil), '\n')
	}
	j.Ops(line(history.Preload))
	j.BeginLoad(0, 1)
	for range 20 {
		j.Ops(line(history.Probing))
	}
	j.Ops(line(history.Load))
	j.Progress(load.Progress{OK: 1})
	if n := j.FinishedOps(); n != 1 {
		t.Errorf("%d operations of the load have ended, want 1", n)
	}
	j.Progress(load.Progress{Failed: 2, Unknown: 3}) // of a client program, which are recorded later
	if n := j.FinishedOps(); n != 6 {
		t.Errorf("%d operations of the load have ended, want 6", n)
	}
}
