package index

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/stats"
)

// A Group is the cells of one configuration: only their repeats differ.
type Group struct {
	Name  string // words, and the flags that vary
	Flags string // the flags that vary
	Cells []*Cell
}

// Groups returns the cells by configuration, in the order of the file.
func (x *Index) Groups() (all []*Group) {
	by := map[string]*Group{}
	for _, c := range x.Cells {
		name := c.Configuration(x.Dimensions)
		g := by[name]
		if g == nil {
			g = &Group{Name: name, Flags: strings.TrimSpace(strings.TrimPrefix(name, c.Words.String()))}
			by[name], all = g, append(all, g)
		}
		g.Cells = append(g.Cells, c)
	}
	return all
}

// A Measure takes one number in milliseconds from a run; ok is false where the run does not have
// it. It is infinite where service did not recover before the load ended.
type Measure func(m *Metrics) (ms float64, ok bool)

// Named returns the measure of that name, as reckon list measures prints it. It must be a time.
//
// Deprecated: Use package measure, which defines all measures.
func Named(name string) Measure {
	return func(m *Metrics) (ms float64, ok bool) {
		if m == nil {
			return 0, false
		}
		ms = m.Value(name)
		return ms, !math.IsNaN(ms)
	}
}

// Recovery returns the slowest recovery from a fault.
//
// Deprecated: Use package measure, which defines all measures.
func Recovery(m *Metrics) (ms float64, ok bool) { return number(m.TTR, m.Censored) }

// Outage returns the longest outage of all clients together.
//
// Deprecated: Use package measure, which defines all measures.
func Outage(m *Metrics) (ms float64, ok bool) { return number(m.Unavailability, m.Lasted) }

// Part returns the longest outage of any part.
//
// Deprecated: Use package measure, which defines all measures.
func Part(m *Metrics) (ms float64, ok bool) { return number(m.Part, m.PartLasted) }

// Median returns the median latency of the whole load.
//
// Deprecated: Use package measure, which defines all measures.
func Median(m *Metrics) (ms float64, ok bool) {
	return tail(m, func(t *Tails) float64 { return t.P50 })
}

// P99 returns the 99th percentile of latency of the whole load.
//
// Deprecated: Use package measure, which defines all measures.
func P99(m *Metrics) (ms float64, ok bool) { return tail(m, func(t *Tails) float64 { return t.P99 }) }

func number(x *float64, never bool) (ms float64, ok bool) {
	switch {
	case never:
		return math.Inf(1), true
	case x == nil:
		return 0, false
	}
	return *x, true
}

func tail(m *Metrics, of func(*Tails) float64) (ms float64, ok bool) {
	t := m.Latency["all"]
	if t == nil {
		return number(nil, m.Censored)
	}
	return of(t), true
}

// Numbers returns the measure of the group's conclusive runs, sorted, and in how many of them
// service did not recover.
func (g *Group) Numbers(of Measure) (xs []float64, never int) {
	for _, c := range g.Cells {
		if !c.Conclusive() {
			continue
		}
		switch x, ok := of(c.Outcome.Metrics); {
		case math.IsInf(x, 1):
			never++
		case ok:
			xs = append(xs, x)
		}
	}
	slices.Sort(xs)
	return xs, never
}

// Median returns the median of the measure over the group's conclusive runs. Those whose service did not
// recover before the load ended count as longer than all others; it is infinite where they are half.
func (g *Group) Median(of Measure) float64 {
	xs, never := g.Numbers(of)
	return stats.QuantileSorted(append(xs, slices.Repeat([]float64{math.Inf(1)}, never)...), 0.5)
}

// Show returns the median and the range of the measure: "1,410 (1,380 to 1,520)". Where service did not
// recover before the load ended, that is "never".
func (g *Group) Show(of Measure) string {
	xs, never := g.Numbers(of)
	switch {
	case len(xs)+never == 0:
		return ""
	case len(xs) == 0 || (never == 0 && amount.Length(xs[0]) == amount.Length(xs[len(xs)-1])):
		return amount.Length(g.Median(of))
	case never > 0:
		return fmt.Sprintf("%s (%s to never)", amount.Length(g.Median(of)), amount.Length(xs[0]))
	}
	return fmt.Sprintf("%s (%s to %s)", amount.Length(g.Median(of)), amount.Length(xs[0]), amount.Length(xs[len(xs)-1]))
}

// Verdicts returns the verdicts of the group's cells in words: "1 invalid, 2 valid".
func (g *Group) Verdicts() string { return tally(g.Cells) }
