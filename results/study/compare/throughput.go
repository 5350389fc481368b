package compare

import (
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// offeredLoad is what a run sent.
type offeredLoad struct {
	rate      float64  // operations per second
	servedAll []string // the measures of throughput that kept up with it
}

// setOffered sets the run's load. A closed loop sends only what is served, so it never counts as fully served.
func (r *Run) setOffered(o measure.Outcome) {
	r.offered = offeredLoad{rate: o.Throughput.Offered}
	if r.Conditions().ClosedLoop {
		return
	}
	for _, m := range r.measures() {
		if m.IsThroughput() && m.ServedAll(o) {
			r.offered.servedAll = append(r.offered.servedAll, m.Name)
		}
	}
}

// comparesLoads reports whether the user compares sides that sent different loads. Their throughputs then differ even
// if both served everything.
func (c *Cell) comparesLoads() bool {
	if c.Gate != nil || len(c.Runs[0]) == 0 || len(c.Runs[1]) == 0 {
		return false
	}
	var rates [2][]float64
	for side, runs := range c.Runs {
		for _, r := range runs {
			rates[side] = append(rates[side], r.offered.rate)
		}
	}
	return slices.Max(rates[0]) < slices.Min(rates[1]) || slices.Max(rates[1]) < slices.Min(rates[0])
}

// allServed reports whether the result is a throughput, and every run kept up with its load.
func (r *Result) allServed() bool {
	all := slices.Concat(r.servedAll[:]...)
	return len(all) > 0 && !slices.Contains(all, false)
}

// levelServed gives all of a side's values that kept up with their load the same value, which no other run exceeds.
func (r *Result) levelServed(side int, values []float64) {
	if !slices.Contains(r.servedAll[side], true) {
		return
	}
	lowestServed := slices.Max(r.Values[side])
	highestOther := 0.0
	for s := range r.Values {
		for i, v := range r.Values[s] {
			if r.servedAll[s][i] {
				lowestServed = min(lowestServed, v)
			} else {
				highestOther = max(highestOther, v)
			}
		}
	}
	for i, served := range r.servedAll[side] {
		if served {
			values[i] = max(lowestServed, highestOther)
		}
	}
}
