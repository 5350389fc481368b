package numbers_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// withElections summarises 30 s in which nobody leads for 300 ms, at 10 s and at 20 s. No fault explains that.
func withElections(ops ...[]history.Op) results.Summary {
	const end = 30 * time.Second
	h := &history.History{Ops: slices.Concat(ops...), Events: []history.Event{
		history.NewLeads("n1", 1), history.NewPhase("load"),
		history.NewLeads("", 0).When(10 * time.Second), history.NewLeads("n2", 2).When(10300 * time.Millisecond),
		history.NewLeads("", 0).When(20 * time.Second), history.NewLeads("n3", 3).When(20300 * time.Millisecond),
		history.NewPhase("drain").When(end),
	}}
	return summary.Of(h, summary.Info{Duration: end, ElectionTimeout: time.Second, Clients: []string{"c1"}}, nil)
}

func TestElectionsCountWhetherOrNotOperationsWaited(t *testing.T) {
	send := func(from, to time.Duration, served bool) []history.Op {
		return load("c1", "", from*time.Millisecond, to*time.Millisecond, served)
	}
	served := slices.Concat(send(0, 9_900, true), send(10_310, 19_900, true), send(20_310, 30_000, true))
	s := withElections(served, send(10_000, 10_300, false), send(20_000, 20_300, false))
	downtime, _ := measure.Find(measure.Downtime)
	if got := downtime.Read(measure.From(s)).Value; !(math.Abs(got-650) < 50) {
		t.Errorf("with operations that failed: got a downtime of %v ms, want a little over 600", got)
	}
	want := [][2]float64{{10, 10.3}, {20, 20.3}}
	if got := withElections(served).Outages.Unclear; !slices.Equal(got, want) {
		t.Errorf("without operations: got the unclear gaps %v, want %v", got, want)
	}
	if got := withElections(send(0, 30_000, true)).Outages.Unclear; len(got) > 0 {
		t.Errorf("with operations that were answered: got the unclear gaps %v, want none", got)
	}
}
