package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/internal/result/bottleneck"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

var minPhaseSeconds = bottleneck.MinPhase.Seconds()

// byPhase returns a row like m for each phase. Its value adds up what lies within that phase.
func byPhase(m Measure, total func(Outcome, phase) float64) (all []Measure) {
	for _, p := range phases {
		row := m
		row.Name, row.Label, row.within = m.Name+p.name, m.Name+p.label, &p
		row.Control, row.anyRun = p.index == 0, !p.needsFault()
		if p != wholeLoad {
			row.Doc, row.Compared = "", false
		}
		row.of = func(o Outcome) (float64, int) {
			if p != wholeLoad && p.seconds(o) < minPhaseSeconds {
				return math.NaN(), 0
			}
			return total(o, p), 0
		}
		all = append(all, row)
	}
	return all
}

func downtimes() []Measure {
	return byPhase(Measure{
		Name: Downtime, Unit: "ms", Quantity: "time",
		Doc: "total time of the outages that the scorecard lists, without overlaps; 0 without one",
	}, downtime)
}

// downtime is unbounded in the phase in which the load ended during an outage.
func downtime(o Outcome, p phase) (ms float64) {
	if o.Ops.Offered == 0 || o.Downtimes == nil {
		return math.NaN()
	}
	all := results.Findings{Outages: o.Downtimes}.ClientOutages()
	slices.SortFunc(all, func(a, b results.Downtime) int { return cmp.Compare(a.From, b.From) })
	// A fault's outage begins with the operations in flight. That is no downtime before the fault.
	for _, d := range all {
		if at := o.FaultFrom; at != nil && *at-results.JustThen <= d.From && d.From < *at && *at < d.To() {
			o.FaultFrom = &d.From
			break
		}
	}
	uncounted := p.span(o)
	for _, d := range all {
		if d.Lasted && p.endsLoad(o) {
			return math.Inf(1)
		}
		ms += results.Overlap(uncounted, d.Span())
		uncounted[0] = max(uncounted[0], d.To())
	}
	return stats.Round(ms, 3)
}

// LeastDowntime returns the downtime up to the end of the load, and whether an outage had not ended by then.
func (o Outcome) LeastDowntime() (ms float64, unfinished bool) {
	return downtime(o.cutOff(), wholeLoad), math.IsInf(downtime(o, wholeLoad), 1)
}

// endsLoad reports whether no other phase follows in the run.
func (p phase) endsLoad(o Outcome) bool {
	lengths, counts := o.lengths(), func(seconds float64) bool { return seconds >= minPhaseSeconds }
	return p == wholeLoad || !slices.ContainsFunc(lengths[p.index+1:], counts)
}

func leaderChanges() []Measure {
	return byPhase(Measure{Name: LeaderChanges, Quantity: LeaderChanges, Compared: true}, countLeaderChanges)
}

// countLeaderChanges counts changes in the warm-up and after the load too, as the whole run's count does.
func countLeaderChanges(o Outcome, p phase) float64 {
	if p == wholeLoad {
		return float64(o.Leaders.Changes)
	}
	never := new(math.Inf(1))
	starts := []float64{0, *cmp.Or(o.FaultFrom, never), *cmp.Or(o.FaultTo, never), *never}
	return float64(results.Leaders{List: o.Leaderships}.ChangesBetween(starts[p.index], starts[p.index+1]))
}
