package numbers

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// Probed returns the members that answered the prober during at least the last half second of the outage, or nil if
// none did. The prober only reads, so the result says nothing about writes.
func (r *Reading) Probed(d results.Downtime) *results.Answering {
	if r.Info.LocalReads || r.Info.Fronted { // the prober's reads show no service of the load's kind
		return nil
	}
	var probes []history.Op
	lost := map[string]bool{}
	failed := map[string]float64{} // by member: the last call that was not answered within half a second
	for _, o := range r.H.In(history.Probing) {
		switch at := r.Since(o.Call); {
		case at < d.From || at >= d.To():
		case o.Outcome == history.OK && Millis(o.Return-o.Call) < 500:
			probes = append(probes, *o)
		default:
			if failed[o.Via] = max(failed[o.Via], at); o.Outcome != history.OK {
				lost[o.Via] = true
			}
		}
	}
	first := map[string]float64{}
	for _, o := range probes {
		if at := r.Since(o.Return); r.Since(o.Call) > failed[o.Via] && at <= d.To()-0.5 {
			first[o.Via] = min(cmp.Or(first[o.Via], at), at)
		}
	}
	if len(first) == 0 {
		return nil
	}
	members := slices.SortedFunc(maps.Keys(first), link.CompareHosts)
	maps.DeleteFunc(lost, func(m string, _ bool) bool { return m == "" || first[m] > 0 })
	return &results.Answering{
		Failed:  slices.SortedFunc(maps.Keys(lost), link.CompareHosts),
		Members: members, From: slices.Min(slices.Collect(maps.Values(first))),
		Always: !slices.ContainsFunc(members, func(m string) bool { return failed[m] > 0 }),
	}
}

// Unwritten returns the span around the outage in which writes were due and none was acknowledged. It returns nil
// unless that span began half a second before the outage or ended a second after it. The two can differ because a
// leader answers keep-alives until it notices that it has lost its majority or its disk.
func (r *Reading) Unwritten(d results.Downtime) *[2]float64 {
	middle := d.From + d.Length/2e3
	last, at := 0.0, [2]float64{forever, r.Since(r.LoadEnd)}
	var due []int
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load || r.kindOf(i, o) != "writes" {
			continue
		}
		switch due = append(due, i); {
		case !gotAnswer(o):
		case r.Since(o.Return) < middle:
			last = max(last, r.Since(o.Return))
		default:
			at[1] = min(at[1], r.Since(o.Return))
		}
	}
	sooner, later := map[string]bool{}, map[string]bool{} // members that left writes unanswered before, and after, the outage
	for _, i := range due {
		client, via := r.H.Hosts(i)
		then := r.Since(r.H.Row(i).Due)
		if slices.ContainsFunc(r.strikes, func(k results.Strike) bool { return k.CutOff(client) && k.InForce(then) }) {
			via = "" // it shows nothing of that member
		}
		if then <= last || then > at[1]-0.5 {
			continue
		}
		if at[0] = min(at[0], then); via != "" && then < d.From {
			sooner[via] = true
		} else if via != "" && then > d.To() {
			later[via] = true
		}
	}
	began, ended := at[0] <= d.From-0.5, at[1] >= d.To()+1 && at[1]-at[0] >= d.Length/1e3+1
	if (began && len(sooner) > 1) || (ended && len(later) > 1) { // else one member may explain it
		return &at
	}
	return nil
}

// Answered counts the operations of the kind that became due in the outage, and were answered in it.
func (r *Reading) Answered(d results.Downtime, kind string) (n int) {
	for i, o := range r.H.Rows() {
		within := d.From <= r.Since(o.Due) && r.Since(o.Return) < d.To()
		if within && o.Stage == history.Load && gotAnswer(o) && r.kindOf(i, o) == kind {
			n++
		}
	}
	return n
}

// Unsent returns the value for d.Unsent: the longest time in a member's write outage in which no write was sent to it,
// in milliseconds. A write that hangs is no evidence for the time in which it hangs.
func (r *Reading) Unsent(s results.Summary, d results.Downtime) (ms float64) {
	m := slices.IndexFunc(s.Outages.Members, func(m results.Part) bool { return m.Name == d.Of })
	if d.Scope != results.OfMember || d.Kind != "writes" || s.Outages.LocalReads || m < 0 {
		return 0
	}
	times := []float64{d.From, d.To()}
	for i, o := range r.H.Rows() {
		if at := r.Since(o.Due); d.From < at && at < d.To() && o.Kind == history.Write {
			if _, via := r.H.Hosts(i); via == d.Of {
				times = append(times, at)
			}
		}
	}
	slices.Sort(times)
	for i, to := range times[1:] {
		idle := 1e3 * (to - times[i])
		if idle-results.Overlap([2]float64{times[i], to}, s.Outages.Members[m].Unable...) >= 1000 {
			ms = max(ms, stats.Round(idle, 3))
		}
	}
	return ms
}

// Failing returns the members in d.Already that the record shows to be down when the outage began. That is the case if
// a member was asked often, or was unable to serve, or was not the leader and left three operations of the last three
// seconds unanswered.
func (r *Reading) Failing(s results.Summary, d results.Downtime) (members []string) {
	for _, m := range s.Outages.Members {
		unable := func(at [2]float64) bool { return at[0] < d.From && d.From < at[1] }
		if slices.Contains(d.Already, m.Name) && (askedOften(s, m) || slices.ContainsFunc(m.Unable, unable) ||
			(s.Leaders.At(d.From) != m.Name && r.countUnanswered(m.Name, d.From-3, d.From) >= 3)) {
			members = append(members, m.Name)
		}
	}
	return members
}

// countUnanswered counts the operations sent to the member that were due in [from, to) and were not acknowledged by the
// end of that span.
func (r *Reading) countUnanswered(member string, from, to float64) (n int) {
	for i, o := range r.H.Rows() {
		if at := r.Since(o.Due); from <= at && at < to && (o.Outcome != history.OK || r.Since(o.Return) > to) {
			if _, via := r.H.Hosts(i); via == member {
				n++
			}
		}
	}
	return n
}
