package numbers

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// Probed returns the members that answered the prober during at least the last half second of the outage, or nil if
// none did. The prober only reads, so the result says nothing about writes.
func (r *record) Probed(d results.Downtime) *results.Answering {
	if r.Info.LocalReads || r.Info.Fronted { // the prober's reads show no service of the load's kind
		return nil
	}
	var probes []history.Op
	unanswered := map[string]bool{}
	lastSlow := map[string]float64{} // by member: the last call that was not answered within half a second
	for _, o := range r.H.In(history.Probing) {
		switch at := r.Since(o.Call); {
		case at < d.From || at >= d.To():
		case o.Outcome == history.OK && human.Millis(o.Return-o.Call) < history.MinOutageMillis:
			probes = append(probes, *o)
		default:
			lastSlow[o.Via] = max(lastSlow[o.Via], at)
			if o.Outcome != history.OK {
				unanswered[o.Via] = true
			}
		}
	}
	first := map[string]float64{} // by member: its first answer after that call
	for _, o := range probes {
		if at := r.Since(o.Return); r.Since(o.Call) > lastSlow[o.Via] && at <= d.To()-history.MinOutageMillis/1e3 {
			first[o.Via] = min(cmp.Or(first[o.Via], at), at)
		}
	}
	if len(first) == 0 {
		return nil
	}
	members := slices.SortedFunc(maps.Keys(first), link.CompareHosts)
	maps.DeleteFunc(unanswered, func(m string, _ bool) bool { return m == "" || first[m] > 0 })
	return &results.Answering{
		Failed:  slices.SortedFunc(maps.Keys(unanswered), link.CompareHosts),
		Members: members, From: slices.Min(slices.Collect(maps.Values(first))),
		Always: !slices.ContainsFunc(members, func(m string) bool { return lastSlow[m] > 0 }),
	}
}

// Unwritten returns the span around the outage in which writes were due and none was acknowledged. It returns nil
// unless that span began half a second before the outage or ended a second after it. The two can differ because a
// leader answers keep-alives until it notices that it has lost its majority or its disk.
func (inj *injectionLog) Unwritten(d results.Downtime) *[2]float64 {
	writes, lastAck, nextAck := writesAround(inj.rec, d.From+d.Length/2e3)
	firstDue := forever
	sooner := map[string]bool{}
	later := map[string]bool{} // members that left writes unanswered outside the outage
	for _, i := range writes {
		due := inj.rec.Since(inj.rec.H.Row(i).Due)
		if due <= lastAck || due > nextAck-history.MinOutageMillis/1e3 {
			continue
		}
		firstDue = min(firstDue, due)
		client, via := inj.rec.H.Hosts(i)
		switch {
		case via == "" || inj.wasCutOff(client, due): // the write shows nothing about a member
		case due < d.From:
			sooner[via] = true
		case due > d.To():
			later[via] = true
		}
	}
	beganSooner := firstDue <= d.From-history.MinOutageMillis/1e3
	endedLater := nextAck >= d.To()+1 && nextAck-firstDue >= d.Length/1e3+1
	if (beganSooner && len(sooner) > 1) || (endedLater && len(later) > 1) { // else one member may explain it
		return &[2]float64{firstDue, nextAck}
	}
	return nil
}

// writesAround returns the indexes of the load's writes, and the times of the last answer to one before the instant and
// of the first answer after it. These default to the start and the end of the load.
func writesAround(r *record, instant float64) (writes []int, lastAck, nextAck float64) {
	nextAck = r.Since(r.LoadEnd)
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load || r.kindOf(i, o) != "writes" {
			continue
		}
		writes = append(writes, i)
		switch at := r.Since(o.Return); {
		case !o.Answered():
		case at < instant:
			lastAck = max(lastAck, at)
		default:
			nextAck = min(nextAck, at)
		}
	}
	return writes, lastAck, nextAck
}

// Answered counts the operations of the kind that became due in the outage, and were answered in it.
func (r *record) Answered(d results.Downtime, kind string) (n int) {
	for i, o := range r.H.Rows() {
		within := o.Stage == history.Load && d.From <= r.Since(o.Due) && r.Since(o.Return) < d.To()
		if within && o.Answered() && r.kindOf(i, o) == kind {
			n++
		}
	}
	return n
}

// Unsent returns the value for d.Unsent: the longest interval, in milliseconds, in which no write was sent to the
// member during its write outage. A pending write does not show that the member stayed down while it was pending.
func (r *requestIndex) Unsent(s results.Summary, d results.Downtime) (ms float64) {
	m := slices.IndexFunc(s.Outages.Members, func(m results.Part) bool { return m.Name == d.Of })
	ofMemberWrites := d.Scope == results.OfMember && d.Kind == "writes"
	if !ofMemberWrites || s.Outages.LocalReads || m < 0 {
		return 0
	}
	times := []float64{d.From}
	for _, o := range r.sentTo(d.Of, d.From, d.To()) {
		if at := r.rec.Since(o.Due); at > d.From && o.Kind == history.Write {
			times = append(times, at)
		}
	}
	times = append(times, d.To())
	for i, to := range times[1:] {
		idle := 1e3 * (to - times[i])
		if idle-overlapSorted([2]float64{times[i], to}, s.Outages.Members[m].Unable) >= minPauseMillis {
			ms = max(ms, stats.Round(idle, 3))
		}
	}
	return ms
}

// Failing returns the members in d.Already that the record shows to be down when the outage began. That is the case if
// a member was asked often, or was unable to serve, or was not the leader and left three operations of the last three
// seconds unanswered.
func (r *requestIndex) Failing(s results.Summary, d results.Downtime) (members []string) {
	for _, m := range s.Outages.Members {
		if slices.Contains(d.Already, m.Name) && r.isShownDown(s, m, d.From) {
			members = append(members, m.Name)
		}
	}
	return members
}

// isShownDown reports whether a member that had an outage at that time was down by the criteria of Failing.
func (r *requestIndex) isShownDown(s results.Summary, m results.Part, at float64) bool {
	const lookback, minUnanswered = 3.0, 3 // seconds, operations
	contains := func(span [2]float64) bool { return span[0] < at && at < span[1] }
	if askedOften(s, m) || slices.ContainsFunc(spansTouching(m.Unable, [2]float64{at, at}), contains) {
		return true
	}
	return lastLeader(s.Leaders, at) != m.Name && r.countUnanswered(m.Name, at-lookback, at) >= minUnanswered
}
