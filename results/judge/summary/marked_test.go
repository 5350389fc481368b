package summary_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// The end of a fault is marked before --heal-cmd runs, so only a node that stays down deserves a warning.
func TestStillDownAfterAMarkedEnd(t *testing.T) {
	marked := func(h *history.History, _ *summary.Info) {
		end := &h.Events[slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Healed })]
		*end = history.NewUnmarked(0, end.Subject).ButDown("n1", "n2", "n3").When(end.At)
		h.Events = append(h.Events, history.NewUp("n1").When(end.At+at(0.4)),
			history.NewUp("n2").When(end.At+at(6)), history.NewUp("n3").When(end.At-at(1)))
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	}
	s := scenario{length: at(30), every: 10 * ms, answered: except([2]float64{10, 12}), record: marked}.run()
	if assert.Len(t, s.Injections, 1, "want n2 and n3 still down: %+v", s.Injections) {
		assert.Equal(t, []string{"n2", "n3"}, s.Injections[0].StillDown, "want n2 and n3 still down: %+v", s.Injections)
	}
}

func TestMarkedFaultsBecomeThePlan(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{At: at(2), Kind: history.Phase, Subject: "load"},
		history.NewMarked(0, "reboot").When(at(5)),
		history.NewMarked(1, "upgrade").When(at(6)),
		history.NewUnmarked(0, "reboot").When(at(9)),
	}}
	want := []summary.Planned{
		{Fault: "reboot", Name: "marked", From: at(3), To: at(7)},
		{Fault: "upgrade", Name: "marked", From: at(4), To: at(30)}, // its end was never marked
	}
	if _, in := summary.Session(h, summary.Info{Elsewhere: true, Duration: at(30)}); !slices.Equal(in.Planned, want) {
		t.Errorf("got %+v, want %+v", in.Planned, want)
	}
}
