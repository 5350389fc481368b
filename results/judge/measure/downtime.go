package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

func downtimes() []Measure {
	all := byPhase(Measure{
		Name: Downtime, kind: kindOutage, IsDowntime: true, ofWorstPart: true,
		Doc: "total time of the listed outages and of shorter failovers, without overlaps",
	}, downtime)
	for i, m := range all {
		all[i].atMost = func(o Outcome) float64 { return mostDowntime(o, *m.within) }
	}
	return all
}

// downtime is unbounded in the phase in which the load ended during an outage.
func downtime(o Outcome, p phase) (ms float64) { return totalTime(o, p, o.certainDowntimes()) }

// mostDowntime returns the downtime if all unclear gaps were outages.
func mostDowntime(o Outcome, p phase) (ms float64) {
	all := o.certainDowntimes()
	notRecovered := slices.Contains(o.Unavailability.Censored, true)
	for _, at := range o.unclear {
		d := downtimeIn(at)
		// Some operation is nearly always in flight when the load ends.
		d.Lasted = at[1] >= o.LoadEnd && (notRecovered || at[1]-at[0] >= results.JustThen)
		all = append(all, d)
	}
	return max(downtime(o, p), totalTime(o, p, all))
}

func downtimeIn(at [2]float64) results.Downtime {
	return results.Downtime{From: at[0], Length: 1e3 * (at[1] - at[0])}
}

// certainDowntimes returns the listed outages of clients, and the failovers that were too short for one.
func (o Outcome) certainDowntimes() []results.Downtime {
	all := results.Findings{Outages: o.Downtimes}.ClientOutages()
	for _, f := range ShortFailover(o.Unavailability, o.Leaderships, o.Injections) {
		all = append(all, downtimeIn(f.Span()))
	}
	return all
}

// unclearGaps returns the times in which clients may have been down.
func unclearGaps(s *results.Summary) [][2]float64 {
	spans := slices.Clone(s.Outages.Unclear)
	if g := s.Findings.Gap; g != nil && g.Unclear != "" && g.Unclear != results.UnclearPart {
		spans = append(spans, s.Unavailability.Gap)
	}
	if s.Outages.Unclear != nil {
		return spans
	}
	// An older summary has only each part's longest gap, its possible outages, and the times without a majority.
	spans = slices.Concat(spans, s.Findings.Unfelt, s.Outages.NoMajority)
	outages := s.Unavailability.Total().Outages
	for _, g := range loadGaps(Outcome{Unavailability: s.Unavailability, Outages: s.Outages}) {
		if g == nil || g.Usual == nil {
			continue
		}
		spans = append(spans, g.Possible...)
		if 1e3*results.JustThen <= g.Length && g.Length < *g.Usual && results.Overlap(g.At, outages...) == 0 {
			spans = append(spans, g.At)
		}
	}
	return spans
}

// totalTime returns how many milliseconds of the phase lie in any of the downtimes. It sorts them.
func totalTime(o Outcome, p phase, all []results.Downtime) (ms float64) {
	if o.Ops.Offered == 0 || o.Downtimes == nil {
		return math.NaN()
	}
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

// Uncertainty says how much longer unclear gaps may make a marked time: "up to 6.20 s with unclear gaps". It returns ""
// if they do not.
func (r Reading) Uncertainty() string {
	if !r.HasUnclearGaps() {
		return ""
	}
	return upperBoundText(r.most, human.Length(r.most))
}

func upperBoundText(most float64, formatted string) string {
	if math.IsInf(most, 1) {
		return "the load ended in an unclear gap"
	}
	return "up to " + formatted + " with unclear gaps"
}
