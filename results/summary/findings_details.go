package summary

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/stats"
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
		d.Length, d.Late = stats.Round(d.Length, 3), stats.Round(d.Late, 3)
	}
}

// addLockWaits adds the longest wait for a lock, and the outages that there would be if such waits were downtime.
func addLockWaits(f *results.Findings, s *results.Summary, r reading) {
	if s.Outages.LockWait < minOutageMillis {
		return
	}
	f.LockWait = s.Outages.LockWait
	all, without := r.WithLockWaits(*s), s.Unavailability.Total()
	longer := len(all) > 0 && all[0].Length >= without.Length+minOutageMillis && totalLength(all) >= without.Down
	if longer || totalLength(all) >= without.Down+2*minOutageMillis {
		f.WithWaits = all
		r.Misdirected(*s, all)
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
	writes := map[string]*history.Op{}
	for _, key := range l.Keys {
		writes[key] = nil
	}
	for _, o := range r.H.In(history.Load) {
		if before, lost := writes[o.Key]; lost && o.Kind == history.Write && o.Outcome == history.OK {
			if before != nil && len(r.H.Changes) > 0 {
				return
			} else if before == nil || o.Call > before.Call {
				writes[o.Key] = new(*o)
			}
		}
	}
	at, last := [2]float64{math.Inf(1), 0}, map[string]float64{}
	for _, o := range writes {
		if o == nil || o.Member == "" {
			return
		}
		now := r.Since(o.Return)
		at, last[o.Member] = [2]float64{min(at[0], now), max(at[1], now)}, max(last[o.Member], now)
	}
	l.By, l.At = slices.SortedFunc(maps.Keys(last), link.CompareHosts), &at
	next := map[string]float64{}
	for _, o := range r.H.In(history.Load) {
		if now := r.Since(o.Return); o.Kind == history.Write && o.Outcome == history.OK && now > last[o.Member] {
			next[o.Member] = min(cmp.Or(next[o.Member], now), now)
		}
	}
	for _, i := range Acted(*s) {
		k := s.Strikes[i]
		then := func(member string) bool { // the last answer may have been on its way
			until := max(last[member]+2, cmp.Or(next[member], s.LoadEnd)) // the loss of later writes may not show
			return last[member] > 0 && last[member]-0.1 <= *k.Acted && *k.Acted < until
		}
		alone := func(member string) bool { // the fault may have kept its writes from others
			return k.InForce(last[member]) && (k.Stops() != nil || r.Impairs(i, member))
		}
		if !k.Clock && slices.ContainsFunc(k.Hit(), then) {
			l.Then = append(l.Then, i)
		} else if slices.ContainsFunc(l.By, alone) {
			l.Under = append(l.Under, i)
		}
	}
}

// slowMedian returns Findings.Slow.
func slowMedian(s *results.Summary, f results.Findings) float64 {
	switch d, l := s.Degradation, s.Latency; {
	case endedInGap(s):
	case d != nil && d.Late != nil:
		return *d.Late
	case f.Away() != nil || len(Acted(*s)) > 1 || l.Before == nil || l.During == nil:
	case l.During.P50 >= max(3*l.Before.P50, minOutageMillis/2):
		return l.During.P50
	}
	return 0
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
	silent, across := 1e3*(s.LoadEnd-around.Last), 1e3*(around.Next-around.Last)
	if (silent >= *floor || across >= 2**floor) && around.Due >= 3 {
		if end.Answered = around.Next; !all && !endedInGap(s) {
			end.Silent = stats.Round(silent, 3)
		}
	}
	for _, m := range f.Members {
		kind := m.Lacked
		if m.Lasted && s.Outages.LocalReads {
			kind = "writes"
		}
		if at, asked := around.Through[[2]string{m.Member, kind}]; asked && (m.Lasted || kind != "") {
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
	if empty || (!lasted && end.Silent == 0 && (f.Degraded == nil || !f.Degraded.Lasted)) {
		return nil
	}
	return end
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
	if d.Probed = r.Probed(*d); d.Probed != nil && slices.Contains(d.Probed.Members, d.Through) {
		d.Through, d.ThroughToo = "", nil
	}
	named := func(w results.Downtime) bool {
		return w.Scope == results.OfAll && w.Kind == "writes" && results.Overlap(w.Span(), d.Span()) > 0
	}
	if s.Outages.KeepAlives && !d.Possibly && !slices.ContainsFunc(all, named) {
		d.Unwritten = r.Unwritten(*d)
	}
}
