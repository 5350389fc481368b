package numbers

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// queued returns writes that are due at one rate for 20 s, and that the store answers in turn at another.
func queued(offered, capacity, took float64) (all []history.Op) {
	for i := range int(20 * offered) {
		all = append(all, okWrite(float64(i)/offered, float64(i)/capacity+took)...)
	}
	return all
}

// A fault lasts from 8 to 14 s of a load of 20 s.
func TestThroughputByPhase(t *testing.T) {
	fault := faultEvents(0, 8, 14)
	healthy := func(from, to, took float64) []history.Op { return steady(okWrite, from, to, 0.01, took) }
	var waited []history.Op
	for i := range 660 {
		waited = append(waited, okWrite(7.4+float64(i)/100, 14.2)...)
	}
	paused := withEdit(func(o *history.Op) { o.Paused = seconds(3.5) }, afterLockWait(3.5, steady(okWrite, 0.5, 20.5, 1, 3.6)))
	for _, tc := range []struct {
		name   string
		ops    []history.Op
		events []history.Event
		want   [3]float64
	}{
		{"fast links", healthy(0, 20, 0.002), fault, [3]float64{100, 100, 100}},
		{"slow links", healthy(0, 20, 0.6), fault, [3]float64{100, 100, 100}},
		{"a straggler", slices.Concat(healthy(0, 19.99, 0.1), okWrite(19.99, 23)), fault, [3]float64{100, 100, 100}},
		{"lock holders that pause", slices.Concat(steady(okWrite, 0, 20, 1, 0.1), paused), fault, [3]float64{2, 2, 2}},
		{
			"a spike on slow links", slices.Concat(healthy(0, 20, 0.6), steady(okWrite, 8, 14, 0.0025, 0.6)), fault,
			[3]float64{100, 500, 100},
		},
		{
			"a fault that slows the links", slices.Concat(healthy(0, 8, 0.1), healthy(8, 14, 1.9), healthy(14, 20, 0.1)),
			faultEvents(0, 8, 14, impairing("300ms", "c1-n1")), [3]float64{100, 100, 100},
		},
		{
			"the fault loses what is in flight",
			slices.Concat(healthy(0, 7.4, 0.59), steady(lostWrite, 7.4, 8, 0.01, 5), healthy(8, 20, 0.6)), fault,
			[3]float64{100, 100, 100},
		},
		{
			"all wait for the heal", slices.Concat(healthy(0, 7.4, 0.59), waited, healthy(14, 20, 0.6)),
			faultEvents(0, 8, 14, pausing("n1")),
			[3]float64{100, 0, 200},
		},
		{"overloaded", queued(130, 100, 0.01), fault, [3]float64{100, 100, 100}},
		{"slightly overloaded", queued(105, 100, 0.01), fault, [3]float64{100, 100, 100}},
	} {
		for _, warmup := range []time.Duration{0, 3 * time.Second} {
			info := Info{Warmup: warmup, Links: link.Matrix{}, SLO: time.Minute}
			rates := readingOf(info, tc.ops, tc.events...).Numbers().Throughput
			for name, got := range map[string][3]float64{
				"throughput": {*rates.Before, *rates.During, *rates.After},
				"goodput":    {*rates.GoodputBefore, *rates.GoodputDuring, *rates.GoodputAfter},
			} {
				for p, want := range tc.want {
					if math.Abs(got[p]-want) > 0.004*want {
						t.Errorf("%s, warm-up %v: %s %s: got %v, want %v", tc.name, warmup, name, PhaseNames[p], got[p], want)
					}
				}
			}
		}
	}
}

// Most clients keep up, so the median latency is the usual one.
func TestBacklogOfOneClientAddsNoThroughput(t *testing.T) {
	ops := slices.Concat(steady(okWrite, 0, 20, 0.005, 0.1), sentBy("c2", queued(60, 50, 0.1)))
	if got := readingOf(Info{}, ops).Numbers().Throughput.OK; math.Abs(got-250) > 0.5 {
		t.Errorf("got %v ops/s, want 250", got)
	}
}
