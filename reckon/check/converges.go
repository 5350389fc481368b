package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Converges checks that the members hold the same data once all faults are healed and the cluster has settled: the
// final reads of a key must return the same value through every member. It is Unknown if a member was not asked for
// every key or did not answer, but different values are Invalid even then. A key that changed between its final reads
// is skipped and counted.
func Converges(h *history.History, members []string) Result {
	r := Result{Name: "converges"}
	p := newValueIndex(h)
	late := newLateWrites(h)
	asked := map[string]bool{}
	for _, o := range h.In(history.Final) {
		asked[o.Key] = asked[o.Key] || o.Kind == history.Read
	}
	var diverged, missing []string
	answered := false
	changed := 0
	for _, key := range slices.Sorted(maps.Keys(asked)) {
		finals := p.finalReads(key)
		answered = answered || len(finals) > 0
		differs := func(o *history.Op) bool { return o.Value != finals[0].Value }
		unexplained := func(o *history.Op) bool {
			return differs(o) && !late.explain(finals[0], o) && !late.explain(o, finals[0])
		}
		if i := slices.IndexFunc(finals, unexplained); i >= 0 {
			diverged = append(diverged, key)
			r.Evidence = append(r.Evidence, *finals[0], *finals[i])
		} else if slices.ContainsFunc(finals, differs) {
			changed++
		}
		for _, m := range members {
			if !slices.ContainsFunc(finals, func(o *history.Op) bool { return o.Client == m }) {
				missing = append(missing, fmt.Sprintf("key %s by %s", key, m))
			}
		}
	}
	switch {
	case len(diverged) > 0:
		r.Verdict = Invalid
		r.Evidence = r.Evidence[:2]
		r.Detail = fmt.Sprintf("members hold different values of %s: %s",
			count(len(diverged), "key"), joinFirstFew(diverged))
		a := &r.Evidence[0]
		b := &r.Evidence[1]
		r.withBrief("%s and %s ended with different values of key %s", a.Client, b.Client, a.Key)
	case !answered || len(members) == 0:
		r.Detail = nothingToJudge("no final read was answered").Detail
	case len(missing) > 0:
		r.Detail = "all answers agree, but some final reads were never answered: " + joinFirstFew(missing)
	default:
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("%s agree on %s", count(len(members), "member"), count(len(asked)-changed, "key"))
		if changed > 0 {
			r.Detail += fmt.Sprintf("; %d more cannot be compared, "+
				"as writes of unknown outcome took effect during the final reads", changed)
		}
	}
	return r
}

// lateWrites recognizes writes of unknown outcome that took effect during the final reads.
type lateWrites struct {
	unknown   map[[2]string]bool       // the load's writes of unknown outcome, by key and value; a deletion has ""
	revisions map[string]revisionRange // by member: the store's revisions in its final reads
}

type revisionRange struct{ lowest, highest int64 }

func newLateWrites(h *history.History) lateWrites {
	l := lateWrites{unknown: map[[2]string]bool{}, revisions: map[string]revisionRange{}}
	for _, o := range h.In(history.Load) {
		if o.Kind == history.Write && o.Outcome == history.Unknown {
			l.unknown[[2]string{o.Key, o.Value}] = true
		}
	}
	for _, o := range h.In(history.Final) {
		if o.Outcome == history.OK && o.Store > 0 {
			seen := l.revisions[o.Client]
			seen.lowest = min(cmp.Or(seen.lowest, o.Store), o.Store)
			seen.highest = max(seen.highest, o.Store)
			l.revisions[o.Client] = seen
		}
	}
	return l
}

// explain reports whether the second read shows a write of unknown outcome that took effect after the first read. For
// that, some member's revision must have advanced during the final reads, and the first read must not have been called
// after the second returned.
func (l lateWrites) explain(first, second *history.Op) bool {
	written := cmp.Or(second.Revision, second.Store) // an upper bound for a deleted key, which has no revision
	if !l.unknown[[2]string{second.Key, second.Value}] || first.Store >= written || first.Call > second.Return {
		return false
	}
	for _, seen := range l.revisions {
		if seen.lowest < min(written, seen.highest) && first.Store < seen.highest {
			return true
		}
	}
	return false
}
