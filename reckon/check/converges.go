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
	var apart, missing []string
	asked := map[string]bool{}
	stores := map[string][2]int64{} // by member: the lowest and the highest revision of its store in the final reads
	for _, o := range h.In(history.Final) {
		if asked[o.Key] = asked[o.Key] || o.Kind == history.Read; o.Outcome == history.OK && o.Store > 0 {
			seen := stores[o.Client]
			stores[o.Client] = [2]int64{min(cmp.Or(seen[0], o.Store), o.Store), max(seen[1], o.Store)}
		}
	}
	unanswered := map[[2]string]bool{} // by key and value, which a deletion lacks
	for _, o := range h.In(history.Load) {
		if o.Kind == history.Write && o.Outcome == history.Unknown {
			unanswered[[2]string{o.Key, o.Value}] = true
		}
	}
	// late reports whether the second read shows a write of unknown outcome that took effect after the first: the store
	// was seen to move on during the final reads, and the first was not called after the second had ended.
	late := func(first, second *history.Op) bool {
		written := cmp.Or(second.Revision, second.Store) // at the latest: a deleted key has no revision
		moved := func(seen [2]int64) bool { return seen[0] < min(written, seen[1]) && first.Store < seen[1] }
		return unanswered[[2]string{second.Key, second.Value}] && first.Store < written && first.Call <= second.Return &&
			slices.ContainsFunc(slices.Collect(maps.Values(stores)), moved)
	}
	answered, changed := false, 0
	for _, key := range slices.Sorted(maps.Keys(asked)) {
		finals := p.finalReads(key)
		answered = answered || len(finals) > 0
		differs := func(o *history.Op) bool { return o.Value != finals[0].Value }
		unexplained := func(o *history.Op) bool { return differs(o) && !late(finals[0], o) && !late(o, finals[0]) }
		if i := slices.IndexFunc(finals, unexplained); i >= 0 {
			apart, r.Evidence = append(apart, key), append(r.Evidence, *finals[0], *finals[i])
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
	case len(apart) > 0:
		r.Verdict, r.Evidence = Invalid, r.Evidence[:2]
		r.Detail = fmt.Sprintf("members hold different values of %s: %s", count(len(apart), "key"), joinFirstFew(apart))
	case !answered || len(members) == 0:
		r.Detail = nothingToJudge("no final read was answered").Detail
	case len(missing) > 0:
		r.Detail = "all answers agree, but some final reads were never answered: " + joinFirstFew(missing)
	default:
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("%s agree on %s", count(len(members), "member"), count(len(asked)-changed, "key"))
		if changed > 0 {
			r.Detail += fmt.Sprintf("; %d more cannot be compared, as writes of unknown outcome took effect during the final reads", changed)
		}
	}
	return r
}
