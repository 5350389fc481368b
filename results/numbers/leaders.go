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

// leaderships returns who led from when on. In a store without leaders that is any member that was ready.
func (r *Reading) leaderships() (all []results.Leadership) {
	if r.Info.Leaderless && !r.Info.LocalReads { // it may have a leader that reckon cannot see
		return nil
	}
	newest := uint64(0) // of the terms that had a leader
	for _, e := range r.H.Events {
		if e.Kind == history.Salvaged { // terms begin anew
			newest = 0
		}
		if e.Kind != history.Leads {
			continue
		}
		now := results.Leadership{At: r.Since(e.At), Node: e.Subject, Term: e.Term()}
		if now.Term < newest && !r.Info.Leaderless { // a deposed leader that has not heard of it
			now.Node, now.Term = "", 0
		}
		newest = max(newest, now.Term)
		if now.At < 0 { // before the load: only who led as it began matters
			all = all[:0]
		}
		all = append(all, now)
	}
	return all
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
		if last.Node != "" && (now.Node != last.Node || now.Term != last.Term) && now.At >= from && now.At < to {
			n++
		}
		last = now
	}
	return n
}
