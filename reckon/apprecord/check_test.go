package apprecord

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestCheck(t *testing.T) {
	name := Instance("app", "c1")
	ready := New(Ready, name, "")
	gaveUp := New(GaveUp, name, "exited")
	finish := history.Event{At: 10, Kind: history.Phase, Subject: "finish app"}
	probe := func(call time.Duration, ok bool) history.Event {
		return NewProbe(Probed, name, Probe{Call: call, Return: call + 5, OK: ok}, "")
	}
	for title, c := range map[string]struct {
		events []history.Event
		want   check.Verdict
	}{
		"served again":          {[]history.Event{ready, finish, probe(11, true)}, check.Valid},
		"gave up":               {[]history.Event{ready, finish, probe(11, true), gaveUp}, check.Invalid},
		"asked before settling": {[]history.Event{ready, finish, probe(9, true)}, check.Unknown},
		"only failed probes":    {[]history.Event{ready, finish, probe(11, false)}, check.Unknown},
		"never settled":         {[]history.Event{ready, probe(11, true)}, check.Unknown},
		"never ready":           {[]history.Event{finish}, check.Unknown},
	} {
		if got := Check(&history.History{Events: c.events}); got.Verdict != c.want {
			t.Errorf("%s: %v, want %v", title, got, c.want)
		}
	}
}
