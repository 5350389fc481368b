package numbers

import (
	"slices"
	"sort"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// addShortGaps adds what the downtime needs besides outages: the short failovers, and the unclear gaps.
func addShortGaps(r *record, cluster *clusterState, avail *availability, s *results.Summary, service outage.Parts) {
	if !r.Loaded || service.All.Asked == 0 {
		return
	}
	observed := measure.ObservedFailovers(s.Leaders.List, s.Injections)
	s.Unavailability.Failovers = failoverGaps(r, s, observed, service.All)
	unclear := unionSpans(s.LoadEnd, unclearGaps(r, avail, s, service), unservedWithoutLeader(r, cluster, s, observed))
	s.Outages.Unclear = nonNil(spansFrom(s.Warmup, unclear))
}

// failoverGaps returns results.Unavailability.Failovers. It leaves out those that had not ended when the load did.
func failoverGaps(r *record, summary *results.Summary, observed []measure.Failover, all outage.Part) [][2]float64 {
	short := slices.DeleteFunc(slices.Clone(observed), func(f measure.Failover) bool {
		return f.To > summary.LoadEnd || f.InOutage(summary.Unavailability.Outages)
	})
	if len(short) == 0 {
		return nil
	}
	longest := make([]outage.Stretch, len(short))
	for s := range all.Stretches() {
		at := r.span(s)
		first := sort.Search(len(short), func(i int) bool { return short[i].To >= at[0] })
		for i := first; i < len(short) && short[i].From < at[1]; i++ {
			if s.Length() > longest[i].Length() {
				longest[i] = s
			}
		}
	}
	var gaps [][2]float64
	for i, s := range longest {
		if s.Length() > 0 && !s.Open {
			gaps = append(gaps, [2]float64{min(short[i].From, r.Since(s.From)), r.Since(s.To)})
		}
	}
	return gaps
}

// unclearGaps returns the gaps of all parts of the load that may have been outages.
func unclearGaps(r *record, avail *availability, s *results.Summary, service outage.Parts) (spans [][2]float64) {
	certain := slices.Clone(s.Unavailability.Failovers)
	// One client's reads or writes are so few that a single lost one would be a gap.
	unclear := slices.Concat(service.All.Reads.Unclear, service.All.Writes.Unclear)
	for _, p := range slices.Concat([]outage.Part{service.All}, service.Regions, service.Clients) {
		unclear = append(unclear, p.Unclear...)
		for _, kind := range []outage.Service{p.Service, p.Reads, p.Writes} {
			for _, o := range kind.Outages {
				certain = append(certain, r.span(o))
			}
		}
	}
	certain = unionSpans(s.LoadEnd, certain)
	lockTime := sync.OnceValue(avail.LockTime)
	for _, gap := range unclear {
		if !gap.Possibly && human.Millis(gap.Length())-lockTime() < history.MinOutageMillis {
			continue
		}
		at := r.span(gap)
		// A part with few operations notices late that an outage is over.
		if last := r.Since(gap.LastFailure); len(spansTouching(certain, [2]float64{last, last + inFlightMargin})) > 0 {
			at[1] = last
		}
		spans = append(spans, at)
	}
	return spans
}

// unservedWithoutLeader returns the times without a leader or a majority, unless answers show that the store served in
// them. Operations need not have been due.
func unservedWithoutLeader(
	r *record, cluster *clusterState, s *results.Summary, observed []measure.Failover,
) (unserved [][2]float64) {
	if r.Info.LocalReads && (r.Info.Leaderless || s.Outages.Writes == nil) {
		return nil
	}
	spans := cluster.leaderlessSpans()
	for _, f := range observed {
		spans = append(spans, f.Span())
	}
	spans = unionSpans(s.LoadEnd, spans, s.Outages.NoMajority)
	for i, answers := range answersWithin(r, spans) {
		from := spans[i][0]
		for _, to := range append(answers, spans[i][1]) {
			// A new leader is observed late, and a real fault acts a little after it is recorded.
			if len(answers) == 0 || to-from >= results.JustThen {
				unserved = append(unserved, [2]float64{from, to})
			}
			from = to
		}
	}
	return unserved
}

// answersWithin returns, for each of the sorted spans, when operations were answered that lay wholly within it. The
// times are sorted. Reads from a node's own state do not count.
func answersWithin(r *record, spans [][2]float64) [][]float64 {
	if len(spans) == 0 {
		return nil
	}
	answers := make([][]float64, len(spans))
	for _, o := range r.H.Rows() {
		isLocal := r.isLocalRead(o)
		if o.Stage != history.Load || !o.Answered() || isLocal {
			continue
		}
		returned := r.Since(o.Return)
		i := sort.Search(len(spans), func(i int) bool { return spans[i][1] >= returned })
		if i < len(spans) && spans[i][0] <= r.Since(o.Due) {
			answers[i] = append(answers[i], returned)
		}
	}
	for _, times := range answers {
		slices.Sort(times)
	}
	return answers
}
