package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// minSLOMisses is how many operations must miss the SLO after the faults to rule out chance.
const minSLOMisses = 5

// degradedService returns the share of operations within SLO, if service was degraded for a second or more. It covers
// the time under the faults, and the time after both the faults and the last outage of all operations.
func degradedService(s *results.Summary, r reading, f results.Findings) *results.DegradedService {
	d := s.Degradation
	if d == nil || d.Degraded == nil || *d.Degraded < 1000 {
		return nil
	}
	left := &results.DegradedService{Limit: d.Limit}
	if during := d.Good.During; during != nil && during.Ratio <= 0.99 {
		left.During = &during.Ratio
		left.FailedDuring = notableShare(d.UnansweredDuring, during.Offered)
		left.Refused = notableShare(d.RefusedDuring, during.Offered)
		for _, m := range s.Outages.Members {
			if own := m.Good.During; own != nil && 2*(own.Offered-own.Good) > during.Offered-during.Good {
				left.Missed = m.Name
			}
		}
	}
	if after := d.Good.After; after != nil && after.Ratio <= 0.95 && after.Offered-after.Good >= minSLOMisses && s.FaultTo != nil {
		over := *s.FaultTo
		for _, o := range f.Outages {
			if o.Scope == results.OfAll && o.Kind == "" {
				over = max(over, o.To())
			}
		}
		bad, all := r.BadSince(over, d.Limit)
		later, _ := r.BadSince(over+1, d.Limit)
		anyway := f.LockWait > 0 && later < minSLOMisses && 2*bad < all // a few waits for locks time out without any fault
		if (*d.To >= over+1 && !anyway) || (bad >= minSLOMisses && 5*bad >= all && over > s.LoadEnd-1) {
			bad, _ = r.BadSince(min(*d.To, s.LoadEnd-minOutageMillis/1e3), d.Limit)
			left.After, left.Until, left.Lasted = &after.Ratio, *d.To, *d.To > s.LoadEnd-1 && bad > 0
			if slices.Contains(f.Doubts, results.DoubtShort) { // the last operations had no time to miss the SLO
				left.Lasted = *d.To > s.LoadEnd-1-d.Limit/1e3
			}
			if left.Failed = notableShare(d.Unanswered, after.Offered); left.Failed > 0 {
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

// notableShare returns n/of, or 0 if that is below 1%.
func notableShare(n, of int) float64 {
	if 100*n < of {
		return 0
	}
	return stats.Round(float64(n)/float64(of), 6)
}

// dropMixedOutages removes the combined outages of reads and writes that lie within an outage of just one kind. The
// other kind was served, so they only reflect how the two kinds happened to be mixed.
func dropMixedOutages(all []results.Downtime) []results.Downtime {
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

// stillServed returns the value for Findings.Served. A kind without a gap counts as served only if it was requested
// during the outage. A closed loop never qualifies, because its waiting callers send nothing more.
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
		if gap != nil && gap.Length < min(minOutageMillis, d.Length/2) && kind != f.Rare && !named && r.Answered(d, kind) >= 3 {
			return kind
		}
	}
	return ""
}
