package summary_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestAPreparationBeginsNoPhase(t *testing.T) {
	for prepares, want := range map[bool]float64{true: 10, false: 5} {
		h, info := resultstest.Scene{Ops: 600, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}.Run()
		save := summary.Planned{Fault: "leader", From: 5 * time.Second, To: 6 * time.Second, Prepares: prepares}
		info.Planned = append(info.Planned, save)
		h.Events = append(h.Events,
			history.NewInjected(history.Injection{Number: 1, Fault: save.Fault}).When(resultstest.LoadAt+save.From),
			history.NewHealed(1, save.Fault).When(resultstest.LoadAt+save.To))
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
		s := summary.Of(h, info, resultstest.Checks)
		if got := math.Round(*s.FaultFrom); got != want {
			t.Errorf("prepares=%v: the faults begin at %v s, want %v", prepares, got, want)
		}
		if got := s.Unavailability.TTR[1] == nil; got != prepares {
			t.Errorf("prepares=%v: its time to recover is absent: got %v, want %v", prepares, got, prepares)
		}
	}
}
