package plot

import (
	"math"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestOnlyPunctualFaultsHaveTheirPlannedTimes(t *testing.T) {
	injection := func(planned, acted float64) results.Injection {
		return results.Injection{
			Planned: [2]float64{planned, planned + 2}, Acted: &acted, InEffect: &acted, Healed: new(acted + 1),
		}
	}
	triggered := injection(20, 20.25)
	triggered.Triggered = triggered.Acted
	missed := results.Injection{Planned: [2]float64{30, 32}}
	got := faultSpans([]results.Injection{injection(1, 9), injection(4, 4.01), triggered, missed})
	if want := []canvas.Span{{From: 4, To: 6}, {From: 9, To: 10}, {From: 20.25, To: 21.25}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOverlappingFaultsHaveNoPeriod(t *testing.T) {
	for want, spans := range map[float64][]canvas.Span{
		math.Inf(1): {{From: 1, To: 9}, {From: 1.1, To: 2}},
		3:           {{From: 0, To: 2}, {From: 4, To: 6}, {From: 7, To: 8}},
		4:           {{From: 0, To: 30}, {From: 1, To: 3}, {From: 5, To: 7}}, // cuts during a long fault
	} {
		if got := shortestPeriod(spans); got != want {
			t.Errorf("%v: got %v, want %v", spans, got, want)
		}
	}
}
