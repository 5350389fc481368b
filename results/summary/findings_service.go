package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// fewBad is how many operations must miss the SLO after the faults, for that to be no chance.
const fewBad = 5

// degraded returns how much of the service was left, where that was little for a second or more: under the faults, or
// after them and after the last outage of all operations.
func degraded(s *results.Summary, r reading, f results.Findings) *results.DegradedService {
	d := s.Degradation
	if d == nil || d.Degraded == nil || *d.Degraded < 1000 {
		return nil
	}
	left := &results.DegradedService{Limit: d.Limit}
	if during := d.Good.During; during != nil && during.Ratio <= 0.99 {
		left.During = &during.Ratio
		left.FailedDuring = notable(d.UnansweredDuring, during.Offered)
		left.Refused = notable(d.RefusedDuring, during.Offered)
		for _, m := range s.Outages.Members {
			if own := m.Good.During; own != nil && 2*(own.Offered-own.Good) > during.Offered-during.Good {
				left.Missed = m.Name
			}
		}
	}
	if after := d.Good.After; after != nil && after.Ratio <= 0.95 && after.Offered-after.Good >= fewBad && s.FaultTo != nil {
		over := *s.FaultTo
		for _, o := range f.Outages {
			if o.Scope == results.OfAll && o.Kind == "" {
				over = max(over, o.To())
			}
		}
		bad, all := r.BadSince(over, d.Limit)
		later, _ := r.BadSince(over+1, d.Limit)
		anyway := f.LockWait > 0 && later < fewBad && 2*bad < all // a few waits for locks time out without any fault
		if *d.To >= over+1 && !anyway || bad >= fewBad && 5*bad >= all && over > s.LoadEnd-1 {
			bad, _ = r.BadSince(min(*d.To, s.LoadEnd-goneFor/1e3), d.Limit)
			left.After, left.Until, left.Lasted = &after.Ratio, *d.To, *d.To > s.LoadEnd-1 && bad > 0
			if slices.Contains(f.Doubts, results.DoubtShort) { // the last operations had no time to miss the SLO
				left.Lasted = *d.To > s.LoadEnd-1-d.Limit/1e3
			}
			if left.Failed = notable(d.Unanswered, after.Offered); left.Failed > 0 {
				left.Through = d.Through
			}
		}
	}
	if left.During == nil && left.After == nil {
		return nil
	}
	if before := d.Good.Before; before != nil && !slices.Contains(f.Doubts, results.DoubtTrouble) { // see Shown
		left.Before = &before.Ratio
	}
	return left
}

// notable returns the share, if it is a hundredth or more; else 0.
func notable(n, of int) float64 {
	if 100*n < of {
		return 0
	}
	return stats.Round(float64(n)/float64(of), 6)
}

// withoutMixed drops the outages of reads and writes together that lie in one of the kind that failed. As the other kind
// was served, they show only how the two happened to be mixed.
func withoutMixed(all []results.Downtime) []results.Downtime {
	var spans [][2]float64
	for _, d := range all {
		if d.Scope == results.OfAll && d.Kind != "" && !d.Possibly {
			spans = append(spans, d.Span())
		}
	}
	return slices.DeleteFunc(all, func(d results.Downtime) bool {
		return d.Scope != results.OfMember && d.Kind == "" && results.Overlap(d.Span(), spans...) >= results.AsGood*d.Length
	})
}

// stillServed returns Findings.Served. That a kind had no gap shows nothing unless it was asked for in the outage, and
// callers that wait ask nothing more.
func stillServed(s *results.Summary, r reading, f results.Findings) string {
	i := slices.IndexFunc(f.Outages, func(d results.Downtime) bool { return d.Scope == results.OfAll })
	if i < 0 || s.Load.InFlight > 0 {
		return ""
	}
	for k, gap := range []*results.Gap{s.Outages.Reads, s.Outages.Writes} {
		kind, d := []string{"reads", "writes"}[k], f.Outages[i]
		named := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
			return d.Scope != results.OfMember && d.Kind == kind
		})
		if gap != nil && gap.Length < min(goneFor, d.Length/2) && kind != f.Rare && !named && r.Answered(d, kind) >= 3 {
			return kind
		}
	}
	return ""
}
