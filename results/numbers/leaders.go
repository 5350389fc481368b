package numbers

import (
	"math"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func (r *Reading) leaders() results.Leaders {
	l := results.Leaders{List: []results.Leadership{}}
	if !r.Info.Leaderless {
		l.List = nonNil(r.leaderships())
		l.Changes = changesBetween(l, 0, forever)
	}
	return l
}

// leaderships returns each leader and when it began to lead. In a leaderless store, any ready member stands in.
func (r *Reading) leaderships() (all []results.Leadership) {
	if r.Info.Leaderless && !r.Info.LocalReads { // it may have a leader that reckon cannot see
		return nil
	}
	newest, anew := uint64(0), false // the newest term with a leader; the rebuilt cluster has had no leader yet
	for _, e := range r.H.Events {
		if e.Kind == history.Salvaged { // terms start over
			newest, anew = 0, true
		}
		if e.Kind != history.Leads {
			continue
		}
		now := results.Leadership{At: r.Since(e.At), Node: e.Subject, Term: e.Term()}
		if now.Term < newest && !r.Info.Leaderless { // a deposed leader that has not heard of it
			now.Node, now.Term = "", 0
		}
		if newest = max(newest, now.Term); now.Node != "" {
			now.Anew, anew = anew, false
		}
		if now.At < 0 { // before the load: only who led as it began matters
			all = all[:0]
		}
		all = append(all, now)
	}
	return all
}

// leaderlessSpans returns the times in which nobody led, or only a member that a fault had stopped, as a pause does.
func (r *Reading) leaderlessSpans() [][2]float64 {
	all, end := r.leaderships(), r.Since(r.LoadEnd)
	spans := noLeader(all, end)
	if r.Info.Leaderless {
		return spans
	}
	for i, l := range all {
		to := ledUntil(all, i, end)
		for _, at := range r.seconds(r.state.stopped[l.Node]) {
			if at = [2]float64{max(at[0], l.At), min(at[1], to)}; at[0] < at[1] {
				spans = append(spans, at)
			}
		}
	}
	return spans
}

// ledUntil returns when the i-th leadership ended: with the next, or at the end.
func ledUntil(all []results.Leadership, i int, end float64) float64 {
	if i+1 < len(all) {
		return all[i+1].At
	}
	return max(all[i].At, end)
}

// forever is later than any instant of a run, in seconds.
const forever = math.MaxFloat64

// changesBetween counts the changes in [from, to), in seconds since the start of the load.
func changesBetween(l results.Leaders, from, to float64) (n int) {
	var last results.Leadership
	for _, now := range l.List {
		if now.Node == "" {
			continue
		}
		other := now.Node != last.Node || now.Term != last.Term || now.Anew
		if last.Node != "" && other && now.At >= from && now.At < to {
			n++
		}
		last = now
	}
	return n
}
