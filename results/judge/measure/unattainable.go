package measure

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/results"
)

// Unattainable reports whether the run's plan rules the threshold out on any machine: the links alone take too long,
// or faults left no majority for too long. election is the system's election timeout.
func (t Threshold) Unattainable(o Outcome, election time.Duration) bool {
	m := t.Measure
	outcomes := []Outcome{o}
	if m.whole != nil {
		m, outcomes = *m.whole, m.slicesOf(o)
	}
	// Callers in a closed loop send nothing while they wait, so a share of the time is no share of the operations.
	evenLoad := o.Throughput.Peak == nil && !o.ClosedLoop // an outcome that was decoded from JSON has only Peak
	return t.Below != m.Higher && slices.ContainsFunc(outcomes, func(o Outcome) bool {
		best := m.bestPossible(o, t.Measure.Selector().Kind, evenLoad && !o.hasUnevenLoad())
		return !math.IsNaN(best) && !t.keeps(best, t.limitFor(election))
	})
}

// bestPossible returns the value that the links and the faults leave to a perfect store, or NaN if they set no bound.
func (m Measure) bestPossible(o Outcome, kind string, evenLoad bool) float64 {
	ops := m.selectedOps()
	gaps := m.majorityGaps(o, ops.phase, kind, evenLoad)
	longestGap := slices.Max(append(gaps, 0))
	switch {
	case m.kind == kindLinksAlone:
		return ops.linksAlone(o)
	case m.isOutageLength():
		return longestGap
	case m.ops != nil:
		return m.leastLatency(ops.linksAlone(o), longestGap, 1e3*ops.phase.seconds(o))
	case m.kind == kindShare, m.kind == kindThroughput:
		return m.valueAfterLoss(o, m.lostShare(o, ops, gaps))
	}
	return math.NaN()
}

// selectedOps returns the operations that the measure is about.
func (m Measure) selectedOps() opSet {
	switch {
	case m.selects != nil:
		return *m.selects
	case m.within != nil:
		return opSet{phase: *m.within}
	}
	return opSet{phase: wholeLoad}
}

func (m Measure) isOutageLength() bool { return m.kind == kindOutage || m.kind == kindDegraded }

// majorityGaps returns the milliseconds of the phase for which each loss of the majority lasted. It returns nil if such
// a loss sets no bound on the measure.
func (m Measure) majorityGaps(o Outcome, p phase, kind string, evenLoad bool) (gaps []float64) {
	isOutageWithWrites := m.isOutageLength() && !m.ofReads
	needsMajority := !o.Outages.LocalReads || kind == "write" || isOutageWithWrites
	followsFromTime := evenLoad || m.isOutageLength()
	if !needsMajority || !followsFromTime {
		return nil
	}
	for _, at := range o.Outages.NoMajority {
		gaps = append(gaps, results.Overlap(p.span(o), at))
	}
	return gaps
}

// lostShare returns the smallest share of the operations that the gaps and the links cost. It is NaN if the phase is
// empty and has a gap.
func (m Measure) lostShare(o Outcome, ops opSet, gaps []float64) (lost float64) {
	var patience float64 // operations that are due this long before the majority returns can still count
	if m.ByLimit && o.Degradation != nil {
		patience = o.Degradation.Limit
	} else if o.Latency.All != nil {
		patience = o.Latency.All.Max
	}
	length := 1e3 * ops.phase.seconds(o)
	for _, gap := range gaps {
		lost += max(0, gap-patience) / length
	}
	medianMissesLimit := m.ByLimit && ops.linksAlone(o) > patience
	if medianMissesLimit {
		lost = max(lost, 0.5)
	}
	return lost
}

// valueAfterLoss returns the value of a share or a throughput if that share of the operations is lost, or NaN if none
// is.
func (m Measure) valueAfterLoss(o Outcome, lost float64) float64 {
	switch {
	case !(lost > 0):
		return math.NaN()
	case m.kind == kindThroughput:
		return o.Throughput.Offered * (1 - lost)
	case m.Higher:
		return 100 * (1 - lost)
	}
	return 100 * lost
}

// leastLatency returns a lower bound of a latency measure. alone is the median on the links alone, or NaN. For gap
// milliseconds of length, there was no majority.
func (m Measure) leastLatency(alone, gap, length float64) float64 {
	if math.IsNaN(alone) {
		alone = 0
	}
	if !m.isQuantile { // the mean: half of the operations may take no time
		return alone / 2
	}
	return max(alone, gap-m.tail*length)
}

// span returns when the phase began and ended, in seconds.
func (p phase) span(o Outcome) [2]float64 {
	from := o.Warmup
	lengths := o.lengths()
	for _, earlier := range lengths[:max(0, p.index)] {
		from += earlier
	}
	return [2]float64{from, from + p.seconds(o)}
}
