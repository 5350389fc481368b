package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// minSLOMisses is how many operations must miss the SLO after the faults to rule out chance.
const minSLOMisses = 5

// Service counts as degraded for at least minDegradedMillis, and at these shares within SLO or lower ones.
const (
	minDegradedMillis = 500
	maxRatioDuring    = 0.99
	maxRatioAfter     = 0.95
)

// degradedService returns the share of operations within SLO, if service was degraded for half a second or more. It
// covers the time under the faults, and the time after both the faults and the last outage of all operations.
func degradedService(s *results.Summary, r reading, f results.Findings) *results.DegradedService {
	d := s.Degradation
	if d == nil || d.Degraded == nil || *d.Degraded < minDegradedMillis {
		return nil
	}
	service := &results.DegradedService{Limit: d.Limit}
	addDegradedDuring(service, s)
	addDegradedAfter(service, s, r, f)
	if service.During == nil && service.After == nil {
		return nil
	}
	wasDownBefore := slices.Contains(f.WarningKinds, results.WarnDownBeforeFault) // see Shown
	if before := d.WithinSLO.Before; before != nil && !wasDownBefore {
		service.Before = &before.Ratio
	}
	return service
}

// addDegradedDuring fills in the fields for the time under the faults, if service was degraded then.
func addDegradedDuring(service *results.DegradedService, s *results.Summary) {
	d := s.Degradation
	during := s.Degradation.WithinSLO.During
	if during == nil || during.Ratio > maxRatioDuring {
		return
	}
	service.During = &during.Ratio
	service.FailedDuring = notableShare(d.UnansweredDuring, during.Offered)
	service.Refused = notableShare(d.RefusedDuring, during.Offered)
	for _, m := range s.Outages.Members {
		if own := m.WithinSLO.During; own != nil && 2*sloMisses(own) > sloMisses(during) {
			service.Missed = m.Name
		}
	}
}

// sloMisses returns how many operations were not within SLO.
func sloMisses(s *results.Share) int { return s.Offered - s.WithinSLO }

// addDegradedAfter fills in the fields for the time after the faults, if service stayed degraded.
func addDegradedAfter(service *results.DegradedService, s *results.Summary, r reading, f results.Findings) {
	d := s.Degradation
	after := s.Degradation.WithinSLO.After
	if after == nil || s.FaultTo == nil {
		return
	}
	if after.Ratio > maxRatioAfter || sloMisses(after) < minSLOMisses || !stayedDegraded(s, r, f) {
		return
	}
	service.After = &after.Ratio
	service.Until = *d.To
	missesAtEnd, _ := r.BadSince(min(*d.To, s.LoadEnd-history.MinOutageMillis/1e3), d.Limit)
	service.Lasted = *d.To > s.LoadEnd-1 && missesAtEnd > 0
	if slices.Contains(f.WarningKinds, results.WarnShortLoad) { // the last operations had no time to miss the SLO
		service.Lasted = *d.To > s.LoadEnd-1-d.Limit/1e3
	}
	service.Failed = notableShare(d.Unanswered, after.Offered)
	if service.Failed > 0 {
		service.Through = d.Through
	}
}

// stayedDegraded reports whether service was still degraded a second after the faults and the last outage of all
// operations had ended. If the load ended within that second, a fifth of the operations must have missed the SLO.
func stayedDegraded(s *results.Summary, r reading, f results.Findings) bool {
	d := s.Degradation
	recovered := *s.FaultTo
	for _, o := range f.Outages {
		if o.Scope == results.OfAll && o.Kind == "" {
			recovered = max(recovered, o.To())
		}
	}
	misses, total := r.BadSince(recovered, d.Limit)
	laterMisses, _ := r.BadSince(recovered+1, d.Limit)
	// A few waits for locks time out without any fault.
	onlyLockWaits := f.LockWait > 0 && laterMisses < minSLOMisses && 2*misses < total
	if *d.To >= recovered+1 && !onlyLockWaits {
		return true
	}
	return recovered > s.LoadEnd-1 && misses >= minSLOMisses && 5*misses >= total
}

// notableShare returns n/of, or 0 if that is below 1%.
func notableShare(n, of int) float64 {
	if 100*n < of {
		return 0
	}
	return stats.Round(float64(n)/float64(of), 6)
}

// dropMixedOutages removes from listed the combined outages of reads and writes that lie within an outage of just one
// kind. The other kind was served, so they only reflect how the two kinds happened to be mixed. found also has the
// outages of one kind that only repeat a client's. These do not replace the outage of that client.
func dropMixedOutages(listed, found []results.Downtime) []results.Downtime {
	listedSpans := singleKindSpans(listed)
	foundSpans := singleKindSpans(found)
	return slices.DeleteFunc(listed, func(d results.Downtime) bool {
		if d.Scope == results.OfMember || d.Kind != "" {
			return false
		}
		spans := listedSpans
		if d.Scope == results.OfAll {
			spans = foundSpans
		}
		isAsLong := func(at [2]float64) bool { return d.Length-1e3*(at[1]-at[0]) < history.MinOutageMillis }
		return results.Overlap(d.Span(), spans...) >= results.MinPartShare*d.Length &&
			slices.ContainsFunc(spans, isAsLong)
	})
}

// countDroppedOutages adds the certain outages that were found, but are not listed, to Unlisted of the listed ones of
// the same operations.
func countDroppedOutages(listed, found []results.Downtime) {
	type operations struct {
		scope    results.Scope
		of, kind string
	}
	count := map[operations]int{}
	length := map[operations]float64{}
	add := func(all []results.Downtime, sign int) {
		for _, d := range all {
			if key := (operations{d.Scope, d.Of, d.Kind}); !d.Possibly {
				count[key] += sign
				length[key] += float64(sign) * d.Length
			}
		}
	}
	add(found, 1)
	add(listed, -1)
	for i, d := range listed {
		if key := (operations{d.Scope, d.Of, d.Kind}); !d.Possibly && count[key] > 0 {
			listed[i].Unlisted = d.Unlisted + count[key]
			listed[i].UnlistedFor = stats.Round(d.UnlistedFor+length[key], 3)
		}
	}
}

// singleKindSpans returns the spans of the certain outages of all clients' reads, and of their writes.
func singleKindSpans(all []results.Downtime) (spans [][2]float64) {
	for _, d := range all {
		if d.Scope == results.OfAll && d.Kind != "" && !d.Possibly {
			spans = append(spans, d.Span())
		}
	}
	return spans
}

// stillServed returns "reads" or "writes" if these were answered throughout the longest outage of all clients, and ""
// otherwise. A kind without a gap counts as served only if it was requested during the outage. A closed loop never
// qualifies, because its waiting callers send nothing more.
func stillServed(s *results.Summary, r reading, f results.Findings) string {
	i := slices.IndexFunc(f.Outages, func(d results.Downtime) bool { return d.Scope == results.OfAll })
	if i < 0 || s.Load.InFlight > 0 {
		return ""
	}
	outage := f.Outages[i]
	wasServed := func(kind string, gap *results.Gap) bool {
		shortGap := gap != nil && gap.Length < min(history.MinOutageMillis, outage.Length/2)
		hadOutage := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
			return d.Scope != results.OfMember && d.Kind == kind
		})
		if !shortGap || hadOutage || kind == f.Rare {
			return false
		}
		return r.Answered(outage, kind) >= minEvidenceOps
	}
	switch {
	case wasServed("reads", s.Outages.Reads):
		return "reads"
	case wasServed("writes", s.Outages.Writes):
		return "writes"
	}
	return ""
}
