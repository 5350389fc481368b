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
		if bad, all := r.BadSince(over, d.Limit); *d.To >= over+1 || bad >= fewBad && 5*bad >= all && over > s.LoadEnd-1 {
			bad, _ = r.BadSince(min(*d.To, s.LoadEnd-goneFor/1e3), d.Limit)
			left.After, left.Until, left.Lasted = &after.Ratio, *d.To, *d.To > s.LoadEnd-1 && bad > 0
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

// notable returns the share, if it is a twentieth or more; else 0.
func notable(n, of int) float64 {
	if 20*n < of {
		return 0
	}
	return stats.Round(float64(n)/float64(of), 6)
}

// loadEnd returns what followed the load, if anybody was down, degraded or without an answer when it ended.
func loadEnd(s *results.Summary, r reading, f results.Findings) *results.LoadEnd {
	floor := s.Unavailability.Usual
	if floor == nil {
		return nil
	}
	end := &results.LoadEnd{}
	all := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Lasted && d.Scope == results.OfAll })
	around := r.AroundEnd()
	if silent := 1e3 * (s.LoadEnd - around.Last); silent >= *floor && around.Due >= 3 {
		if end.Answered = around.Next; !all && !notBack(s) {
			end.Silent = stats.Round(silent, 3)
		}
	}
	for _, m := range f.Members {
		kind := m.Lacked
		if m.Lasted && s.Outages.LocalReads {
			kind = "writes"
		}
		if m.Lasted || kind != "" {
			at := around.Through[[2]string{m.Member, kind}]
			end.Back = append(end.Back, results.MemberBack{Member: m.Member, Kind: kind, At: at})
		}
	}
	if !slices.ContainsFunc(end.Back, func(m results.MemberBack) bool { return m.At > 0 }) {
		end.Back = nil
	}
	if at, settled := r.Settled(); settled && r.Since(at) > s.LoadEnd {
		end.Settled = r.Since(at)
	}
	lasted := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Lasted }) ||
		slices.ContainsFunc(f.Members, func(m results.MemberDown) bool { return m.Lasted || m.Lacked != "" })
	empty := end.Silent+end.Answered+end.Settled == 0 && end.Back == nil
	if empty || !lasted && end.Silent == 0 && (f.Degraded == nil || !f.Degraded.Lasted) {
		return nil
	}
	return end
}

// crossCheck compares the longest outage of all operations with the prober's reads and with the writes alone.
func crossCheck(s *results.Summary, r reading, all []results.Downtime) {
	i := slices.IndexFunc(all, func(d results.Downtime) bool {
		return d.Scope == results.OfAll && d.Kind == "" && !d.Possibly
	})
	if i < 0 {
		return
	}
	d := &all[i]
	if d.Probed = r.Probed(*d); d.Probed != nil && slices.Contains(d.Probed.Members, d.Through) {
		d.Through = ""
	}
	named := func(w results.Downtime) bool {
		return w.Scope == results.OfAll && w.Kind == "writes" && results.Overlap(w.Span(), d.Span()) > 0
	}
	if s.Outages.KeepAlives && !slices.ContainsFunc(all, named) {
		d.Unwritten = r.Unwritten(*d)
	}
}

// backlogs sets Backlog of the outages of a load of locks.
func backlogs(s *results.Summary, r reading, all []results.Downtime) {
	for i, d := range all {
		earlier := 0.0
		for _, o := range s.Unavailability.Outages {
			if o.At[1] <= d.From {
				earlier = o.At[1]
			}
		}
		faultless := !slices.ContainsFunc(Acted(*s), func(k int) bool { return under(s.Strikes[k], [][2]float64{d.Span()}) })
		all[i].Backlog = d.Scope == results.OfAll && d.Kind == "" && earlier > 0 && faultless && r.Backlog(d, earlier)
	}
}
