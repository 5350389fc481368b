package summary

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// This file fills the keys of the findings that the scorecard does not show. Releases wrote them, so they keep their
// values. Add no more: a new fact is a measure and a row.

// addOutageDetails adds to each outage which nodes its operations went to, and what failed before it.
func addOutageDetails(f *results.Findings, s *results.Summary, r reading) {
	r.Misdirected(*s, f.Outages)
	crossCheck(s, r, f.Outages)
	for i := range f.Outages {
		d := &f.Outages[i]
		d.Unsent = r.Unsent(*s, *d)
		d.Already = r.Failing(*s, *d)
		d.Length = stats.Round(d.Length, 3)
		d.Late = stats.Round(d.Late, 3)
	}
}

// addLockWaits adds the longest wait for a lock, and the outages that there would be if such waits were downtime.
func addLockWaits(f *results.Findings, s *results.Summary, r reading) {
	if s.Outages.LockWait < history.MinOutageMillis {
		return
	}
	f.LockWait = s.Outages.LockWait
	withWaits := r.WithLockWaits(*s)
	without := s.Unavailability.Total()
	longer := len(withWaits) > 0 && withWaits[0].Length >= without.Length+history.MinOutageMillis &&
		totalLength(withWaits) >= without.Down
	if longer || totalLength(withWaits) >= without.Down+2*history.MinOutageMillis {
		f.WithWaits = withWaits
		r.Misdirected(*s, withWaits)
	}
}

// totalLength returns the sum of the outages' lengths, in milliseconds.
func totalLength(all []results.Downtime) (ms float64) {
	for _, d := range all {
		ms += d.Length
	}
	return ms
}

// traceLostWrites adds which nodes acknowledged the lost writes, when, and which faults hit those nodes then. If final
// reads show the loss, a key's last write was lost. Otherwise the lost write is known only if the key had just one.
func traceLostWrites(s *results.Summary, r reading, l *results.LostWrites) {
	writes, ok := identifyLostWrites(r, l.Keys)
	if !ok {
		return
	}
	span := [2]float64{math.Inf(1), 0}
	lastLost := map[string]float64{} // by member: when it last acknowledged a lost write
	for _, o := range writes {
		acked := r.Since(o.Return)
		span = [2]float64{min(span[0], acked), max(span[1], acked)}
		lastLost[o.Member] = max(lastLost[o.Member], acked)
	}
	l.By = slices.SortedFunc(maps.Keys(lastLost), link.CompareHosts)
	l.At = &span
	addFaultsOfLoss(s, r, l, lastLost)
}

// identifyLostWrites returns the lost write of each key. ok is false if one of them, or its member, is not known.
func identifyLostWrites(r reading, keys []string) (writes map[string]*history.Op, ok bool) {
	writes = map[string]*history.Op{}
	for _, key := range keys {
		writes[key] = nil
	}
	for _, o := range r.H.In(history.Load) {
		previous, lost := writes[o.Key]
		if !lost || o.Kind != history.Write || o.Outcome != history.OK {
			continue
		}
		if previous != nil && len(r.H.Changes) > 0 {
			return nil, false
		}
		if previous == nil || o.Call > previous.Call {
			writes[o.Key] = new(*o)
		}
	}
	for _, o := range writes {
		if o == nil || o.Member == "" {
			return nil, false
		}
	}
	return writes, true
}

// The times, in seconds, by which a fault may precede or follow a member's last lost write and still be named with it.
const (
	faultBeforeLoss = 0.1 // the last answer may have been on its way
	faultAfterLoss  = 2   // the loss of later writes may not show
)

// addFaultsOfLoss sets l.Then and l.Under. lastLost has, by member, when it last acknowledged a lost write.
func addFaultsOfLoss(s *results.Summary, r reading, l *results.LostWrites, lastLost map[string]float64) {
	nextAck := map[string]float64{} // by member: its first acknowledgement of a write after that
	for _, o := range r.H.In(history.Load) {
		acked := r.Since(o.Return)
		if o.Kind == history.Write && o.Outcome == history.OK && acked > lastLost[o.Member] {
			nextAck[o.Member] = min(cmp.Or(nextAck[o.Member], acked), acked)
		}
	}
	for _, i := range s.Injected() {
		k := s.Injections[i]
		followsLoss := func(member string) bool {
			until := max(lastLost[member]+faultAfterLoss, cmp.Or(nextAck[member], s.LoadEnd))
			return lastLost[member] > 0 && lastLost[member]-faultBeforeLoss <= *k.Acted && *k.Acted < until
		}
		blocksReplication := func(member string) bool {
			return k.InForce(lastLost[member]) && (k.Stops() != nil || r.Impairs(i, member))
		}
		if !k.Clock && slices.ContainsFunc(k.Hit(), followsLoss) {
			l.Then = append(l.Then, i)
		} else if slices.ContainsFunc(l.By, blocksReplication) {
			l.Under = append(l.Under, i)
		}
	}
}

// slowMedian returns the median latency in milliseconds if the store was unusually slow under a fault, and 0 otherwise.
// See Findings.Slow.
func slowMedian(s *results.Summary, f results.Findings) float64 {
	switch d, l := s.Degradation, s.Latency; {
	case endedInGap(s):
	case d != nil && d.Late != nil:
		return *d.Late
	case f.LongestOutage() != nil || len(s.Injected()) > 1: // only for a single fault without an outage
	case l.Before == nil || l.During == nil:
	case l.During.P50 >= max(3*l.Before.P50, history.MinOutageMillis/2):
		return l.During.P50
	}
	return 0
}

// loadEnd returns what followed the load, if anybody was down, degraded or without an answer when it ended.
func loadEnd(s *results.Summary, r reading, f results.Findings) *results.LoadEnd {
	minOutage := s.Unavailability.Usual
	if minOutage == nil {
		return nil
	}
	end := &results.LoadEnd{}
	allDown := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
		return d.Lasted && d.Scope == results.OfAll
	})
	around := r.AroundEnd()
	silent := 1e3 * (s.LoadEnd - around.Last)
	across := 1e3 * (around.Next - around.Last) // milliseconds without an answer
	longEnough := silent >= *minOutage || across >= 2*(*minOutage)
	if longEnough && around.Due >= minEvidenceOps {
		end.Answered = around.Next
		if !allDown && !endedInGap(s) {
			end.Silent = stats.Round(silent, 3)
		}
	}
	end.Back = membersBack(f.Members, around.Through, s.Outages.LocalReads)
	if at, settled := r.Settled(); settled && r.Since(at) > s.LoadEnd {
		end.Settled = r.Since(at)
	}
	empty := end.Silent+end.Answered+end.Settled == 0 && end.Back == nil
	if empty || (end.Silent == 0 && !impairedAtEnd(f)) {
		return nil
	}
	return end
}

// membersBack returns when the members that were down at the end of the load answered again, or nil if none did.
// answered has those times by member and kind of operation.
func membersBack(down []results.MemberDown, answered map[[2]string]float64, localReads bool) []results.MemberBack {
	var back []results.MemberBack
	for _, m := range down {
		kind := m.Lacked
		if m.Lasted && localReads {
			kind = "writes"
		}
		if at, asked := answered[[2]string{m.Member, kind}]; asked && (m.Lasted || kind != "") {
			back = append(back, results.MemberBack{Member: m.Member, Kind: kind, At: at})
		}
	}
	if !slices.ContainsFunc(back, func(m results.MemberBack) bool { return m.At > 0 }) {
		return nil
	}
	return back
}

// impairedAtEnd reports whether an outage, a member's downtime or degraded service lasted to the end of the load.
func impairedAtEnd(f results.Findings) bool {
	outage := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Lasted })
	memberDown := slices.ContainsFunc(f.Members, func(m results.MemberDown) bool { return m.Lasted || m.Lacked != "" })
	degraded := f.Degraded != nil && f.Degraded.Lasted
	return outage || memberDown || degraded
}

// crossCheck compares the longest outage of all operations with the prober's reads and with the writes alone.
func crossCheck(s *results.Summary, r reading, all []results.Downtime) {
	i := slices.IndexFunc(all, func(d results.Downtime) bool {
		return d.Scope == results.OfAll && d.Kind == "" // possible ones come last
	})
	if i < 0 {
		return
	}
	d := &all[i]
	d.Probed = r.Probed(*d)
	if d.Probed != nil && slices.Contains(d.Probed.Members, d.Through) {
		d.Through = ""
		d.ThroughToo = nil
	}
	overlapsAsWrites := func(w results.Downtime) bool {
		return w.Scope == results.OfAll && w.Kind == "writes" && results.Overlap(w.Span(), d.Span()) > 0
	}
	if s.Outages.KeepAlives && !d.Possibly && !slices.ContainsFunc(all, overlapsAsWrites) {
		d.Unwritten = r.Unwritten(*d)
	}
}
