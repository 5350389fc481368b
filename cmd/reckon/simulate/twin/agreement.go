package twin

import (
	"math"
	"math/rand/v2"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// This file says whether the simulator and real runs of one plan agree: measure by measure, by the median and the 90th
// percentile of their distributions.
//
// A simulated quantile may be [medianWithin] or [p90Within] from the real one. Differences below a heartbeat, half a
// leader change or 1 % of all operations do not count. A quantile agrees or differs if the share [certain] of 2,000
// resamples says so. Otherwise, or with fewer than [leastRuns] runs, it is undecided.

// How far a simulated quantile may be from the real one, as a share of the real one.
const (
	medianWithin = 0.25
	p90Within    = 0.40
)

// certain is the share of resamples that must say the same before a quantile agrees or differs.
const certain = 0.8

// leastRuns is how many runs each side needs: with fewer, all of them are below the true 90th percentile
// with a probability above 1 - Certain.
const leastRuns = 16

// An agreement is what a comparison came to. The zero value is that nobody knows.
type agreement int

// The values of an Agreement, from the least to the worst when several are put together.
const (
	undecided agreement = iota
	agrees
	differs
)

func (a agreement) String() string { return [...]string{"undecided", "agrees", "differs"}[a] }

// all returns what several come to together: one that differs is enough, and all must agree.
func all(parts ...agreement) agreement {
	switch {
	case slices.Contains(parts, differs):
		return differs
	case len(parts) == 0 || slices.Contains(parts, undecided):
		return undecided
	}
	return agrees
}

// A quantile is one quantile of both sides.
type quantile struct {
	Simulated float64
	Real      float64
	Interval  stats.Interval // of the real one, with the probability Certain
	Near      bool           // the two are within the tolerance, sure or not
	Agreement agreement
	// Share of the resamples of both sides in which they were within the tolerance.
	Share float64
}

// A row is one measure of both sides. Infinite values are of runs that did not recover before the heal.
type row struct {
	Name        string
	Unit        string
	Simulated   int // runs in which it was measured
	Real        int
	Median, P90 quantile
	Agreement   agreement
}

// quantity is a number of a run, and below which difference nobody cares.
type quantity struct {
	name, unit string
	floor      float64
	counts     bool // it is a whole number
	of         func(measure.Outcome) float64
}

// quantities returns what is compared. Times are compared down to a heartbeat, in which etcd counts them.
func quantities(heartbeat float64) []quantity {
	named := func(name string, floor float64) quantity {
		m, err := measure.FindStored(name)
		if err != nil {
			panic(err) // the names are constants
		}
		return quantity{name: m.Name, unit: m.Unit, floor: floor, of: func(o measure.Outcome) float64 {
			return m.Read(o).Rank()
		}}
	}
	share := func(name string, count func(results.Ops) int) quantity {
		return quantity{name: name, unit: "%", floor: 1, of: func(o measure.Outcome) float64 {
			if o.Ops.Offered == 0 {
				return math.NaN()
			}
			return 100 * float64(count(o.Ops)) / float64(o.Ops.Offered)
		}}
	}
	changes := named("leader changes", 0.5)
	changes.counts = true
	recovery := named(measure.TimeToRecover, heartbeat)
	measured := recovery.of
	recovery.of = func(o measure.Outcome) float64 {
		ms := measured(o)
		down := func(r results.Recovery) bool { return r.Kind != results.RecoveredNoOutage }
		if all := o.Unavailability.Recoveries; len(all) > 0 && o.Leaders.Changes == 0 && !slices.ContainsFunc(all, down) {
			return 0 // where nothing was down and nobody else led, the longest wait is chance
		}
		return ms
	}
	return []quantity{
		recovery,
		named("recovery after the heal", heartbeat),
		named(measure.Unavailability, heartbeat),
		changes,
		share("operations that failed", func(o results.Ops) int { return o.Failed }),
		share("operations of unknown outcome", func(o results.Ops) int { return o.Unknown }),
	}
}

// compare compares the two sides of a plan whose heartbeats are so many milliseconds apart. Runs that
// are no result must have been left out.
func compare(simulated, real []results.Summary, heartbeat float64) (rows []row, together agreement) {
	var parts []agreement
	for _, q := range quantities(heartbeat) {
		a := q.values(simulated)
		b := q.values(real)
		if 2*len(a) < len(simulated) && 2*len(b) < len(real) || len(a)+len(b) == 0 {
			continue // as the recovery after the heal, of runs that recover before it
		}
		r := q.compare(a, b)
		rows = append(rows, r)
		parts = append(parts, r.Agreement)
	}
	return rows, all(parts...)
}

// values returns the runs' numbers in order, without those that were not measured.
func (q quantity) values(runs []results.Summary) (all []float64) {
	for _, s := range runs {
		if v := q.of(measure.From(s)); !math.IsNaN(v) {
			all = append(all, v)
		}
	}
	slices.Sort(all)
	return all
}

func (q quantity) compare(simulated, real []float64) row {
	r := row{Name: q.name, Unit: q.unit, Simulated: len(simulated), Real: len(real)}
	rng := seed.Stream(1, q.name) // the same runs have the same result
	r.Median = q.quantile(simulated, real, 0.5, medianWithin, rng)
	r.P90 = q.quantile(simulated, real, 0.9, p90Within, rng)
	r.Agreement = all(r.Median.Agreement, r.P90.Agreement)
	return r
}

// near reports whether the simulated value is within the tolerance of the real one.
func (q quantity) near(simulated, real, tolerance float64) bool {
	return simulated == real || math.Abs(simulated-real) <= max(q.floor, tolerance*real) && !math.IsInf(real, 0)
}

// quantileOf returns the quantile by which sides are compared. That of a count is interpolated within its value, as the
// grouped median is: where half of the runs have one change of leader and half have two, the plain median is either.
func (q quantity) quantileOf(sorted []float64, p float64) float64 {
	v := stats.QuantileSorted(sorted, p)
	if !q.counts || math.IsInf(v, 0) {
		return v
	}
	v = sorted[min(int(p*float64(len(sorted))), len(sorted)-1)]
	below, _ := slices.BinarySearch(sorted, v)
	upTo, _ := slices.BinarySearch(sorted, math.Nextafter(v, math.Inf(1)))
	return v - 0.5 + (p*float64(len(sorted))-float64(below))/float64(upTo-below)
}

// resamples is how often both sides are drawn again from what they are.
const resamples = 2000

// quantile compares the quantile p. How much chance there is in it is found by drawing both sides again
// from their own values (the bootstrap).
func (q quantity) quantile(simulated, real []float64, p, tolerance float64, rng *rand.Rand) quantile {
	out := quantile{Simulated: stats.QuantileSorted(simulated, p), Real: stats.QuantileSorted(real, p)}
	out.Interval = stats.Interval{Low: math.NaN(), High: math.NaN()}
	if min(len(simulated), len(real)) == 0 {
		return out
	}
	out.Near = q.near(q.quantileOf(simulated, p), q.quantileOf(real, p), tolerance)
	again := make([]float64, resamples)
	near := 0
	for i := range again {
		a := resample(simulated, rng)
		b := resample(real, rng)
		again[i] = stats.QuantileSorted(b, p)
		if q.near(q.quantileOf(a, p), q.quantileOf(b, p), tolerance) {
			near++
		}
	}
	slices.Sort(again)
	out.Interval = stats.Interval{Low: stats.Quantile(again, (1-certain)/2), High: stats.Quantile(again, (1+certain)/2)}
	out.Share = float64(near) / resamples
	switch {
	case min(len(simulated), len(real)) < leastRuns:
	case out.Share >= certain:
		out.Agreement = agrees
	case out.Share <= 1-certain:
		out.Agreement = differs
	}
	return out
}

// resample returns as many of the values, drawn with replacement, in order.
func resample(values []float64, rng *rand.Rand) []float64 {
	out := make([]float64, len(values))
	for i := range out {
		out[i] = values[rng.IntN(len(values))]
	}
	slices.Sort(out)
	return out
}
