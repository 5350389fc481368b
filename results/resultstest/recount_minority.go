package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// hitMinority reports whether most members of the wanted operations' clients answered such operations during the gap.
func (rc *recount) hitMinority(a away, wanted func(*history.Op) bool) bool {
	if rc.info.InFlight > 0 {
		return false
	}
	inGroup := func(o *history.Op) bool {
		return wanted(&history.Op{Client: o.Client, Kind: history.Read}) ||
			wanted(&history.Op{Client: o.Client, Kind: history.Write})
	}
	var ops []*history.Op
	for _, o := range rc.load {
		if counts(o) && inGroup(o) {
			ops = append(ops, asFelt(o))
		}
	}
	during := func(o *history.Op) bool { return a.from <= turn(o) && turn(o) < a.to }
	namesMember := func(o *history.Op) bool { return o.Via != "" && o.Lock == "" }
	patience := max(time.Second/2, rc.explainedSilence(a, rc.info.NodesIn(rc.h)...))
	failed := map[string]bool{}   // by client
	triedAny := map[string]bool{} // by client
	for _, o := range ops {
		if during(o) && wanted(o) && (!wasAnswered(o) || o.Return-turn(o) >= patience) {
			failed[o.Client] = true
		}
		if during(o) && !namesMember(o) {
			triedAny[o.Client] = true
		}
	}
	served := func(o *history.Op) bool { return during(o) && wanted(o) && !failed[o.Client] && o.Return < a.to }
	ofOtherClient := func(o *history.Op) bool { return o.Client != ops[0].Client }
	if !slices.ContainsFunc(ops, served) || !slices.ContainsFunc(ops, ofOtherClient) {
		return false
	}
	byMember := map[string][]*history.Op{}
	for _, o := range ops {
		if namesMember(o) {
			byMember[o.Via] = append(byMember[o.Via], o)
		}
	}
	ofFailedClient := func(o *history.Op) bool { return failed[o.Client] && (during(o) || triedAny[o.Client]) }
	answering := 0
	for member, its := range byMember {
		answered := slices.ContainsFunc(its, wanted) && !slices.ContainsFunc(its, ofFailedClient)
		for _, kind := range []history.Kind{history.Read, history.Write} {
			if answered && wanted(&history.Op{Client: its[0].Client, Kind: kind}) {
				answered = !rc.mayHaveBeenDown(member, kind, a)
			}
		}
		if answered {
			answering++
		}
	}
	return answering > len(byMember)/2
}

func (rc *recount) mayHaveBeenDown(member string, kind history.Kind, in away) bool {
	all, _ := rc.asClientsSaw().findGaps(func(o *history.Op) bool { return o.Via == member && servedAs(o) == kind })
	return slices.ContainsFunc(all, func(a away) bool {
		return (a.outage || a.possibly) && a.from < in.to && in.from < a.to
	})
}
