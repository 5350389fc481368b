package numbers

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// Probed returns which members answered the prober in the outage until its end, from half a second before that or sooner;
// nil where none did. The prober only reads, so that says nothing of writes.
func (r *Reading) Probed(d results.Downtime) *results.Answering {
	if r.Info.LocalReads || r.Info.Fronted { // the prober's reads show no service of the load's kind
		return nil
	}
	var probes []history.Op
	failed := map[string]float64{} // by member: the last call that was not answered within half a second
	for _, o := range r.H.In(history.Probing) {
		switch at := r.Since(o.Call); {
		case at < d.From || at >= d.To():
		case o.Outcome == history.OK && Millis(o.Return-o.Call) < 500:
			probes = append(probes, *o)
		default:
			failed[o.Via] = max(failed[o.Via], at)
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
	return &results.Answering{
		Members: members, From: slices.Min(slices.Collect(maps.Values(first))),
		Always: !slices.ContainsFunc(members, func(m string) bool { return failed[m] > 0 }),
	}
}

// Unwritten returns the time around the outage in which writes were due and none was acknowledged, if that began half a second
// sooner or more; else nil. A leader answers keep-alives until it notices that it has no majority, or no disk.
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
	asked := map[string]bool{} // before the outage
	for _, i := range due {
		if then := r.Since(r.H.Row(i).Due); then > last && then < d.From {
			_, via := r.H.Hosts(i)
			at[0], asked[via] = min(at[0], then), true
		}
	}
	if delete(asked, ""); at[0] > d.From-0.5 || len(asked) < 2 { // else one member may explain it
		return nil
	}
	return &at
}

// Backlog reports whether most operations that had their turn in the outage were due before the earlier one had ended. The
// record has how long they waited for locks, not when, so what they lost in that one may count again.
func (r *Reading) Backlog(d results.Downtime, earlier float64) bool {
	old := 0 // less the others
	for _, o := range r.H.In(history.Load) {
		if turn := r.Since(o.Due + o.Waited); d.From <= turn && turn < d.To() {
			old += map[bool]int{true: 1, false: -1}[r.Since(o.Due) < earlier]
		}
	}
	return old > 0
}

// Failing returns those of d.Already that the record shows to be down as the outage began: they
// were asked often, could not serve, or left three operations of the last three seconds unanswered until then.
func (r *Reading) Failing(s results.Summary, d results.Downtime) (members []string) {
	for _, m := range s.Outages.Members {
		unable := func(at [2]float64) bool { return at[0] < d.From && d.From < at[1] }
		if slices.Contains(d.Already, m.Name) &&
			(often(s, m) || slices.ContainsFunc(m.Unable, unable) || r.sent(m.Name, d.From-3, d.From) >= 3) {
			members = append(members, m.Name)
		}
	}
	return members
}

// sent counts the operations that were due in that time, went to the member, and had no answer by its end.
func (r *Reading) sent(member string, from, to float64) (n int) {
	for i, o := range r.H.Rows() {
		if at := r.Since(o.Due); from <= at && at < to && (o.Outcome != history.OK || r.Since(o.Return) > to) {
			if _, via := r.H.Hosts(i); via == member {
				n++
			}
		}
	}
	return n
}
