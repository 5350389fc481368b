package check

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// LostUpdate checks that no acknowledged write was undone by a write that certainly preceded it. A key's final value
// must come from a write, acknowledged or of unknown outcome, after which no other acknowledged write was called. Of
// concurrent writes, any one may win. A key that was written and is absent at the end needs a deletion that explains
// it.
func LostUpdate(h *history.History) Result { return onPlainKeys(h, checkLostUpdate) }

func checkLostUpdate(h *history.History) Result {
	r := Result{Name: "lost-update"}
	p := newValueIndex(h)
	if invalid := p.checkUniqueValues(); invalid != nil {
		return invalid.withName(r.Name)
	}
	var lost []string
	judged := 0
	followed := 0
	gone := 0
	kept := &Kept{}
	for _, key := range p.keys {
		finals := p.finalReads(key)
		if len(finals) > 0 {
			judged++
			f := p.countWriteFates(key, finals)
			followed = followed + f.followed
			gone = gone + f.gone
			if unseen, writes := p.unseenWrites(key); writes > 0 {
				kept.Writes = kept.Writes + writes
				kept.Unseen = kept.Unseen + unseen
			} else { // without a count of the key's writes, those that were overwritten cannot be followed
				kept.Writes = kept.Writes + f.followed
				kept.Overwritten = kept.Overwritten + f.overwritten
			}
		}
		for _, final := range finals {
			if evidence := p.lostUpdateEvidence(final); evidence != nil {
				lost = append(lost, key)
				if r.Evidence == nil {
					r.Evidence = evidence
				}
				break
			}
		}
	}
	switch {
	case len(lost) > 0:
		r.Verdict = Invalid
		r.Missing = &Missing{Writes: max(gone, len(lost)), Of: max(followed, len(lost))}
		r.Missing.Keys = slices.SortedFunc(slices.Values(lost), compareKeys)
		r.Detail = fmt.Sprintf("acknowledged writes of %s were undone by earlier ones, or are gone: %s",
			count(len(lost), "key"), joinFirstFew(lost))
	case judged == 0:
		r.Detail = nothingToJudge("no final read was answered").Detail
	default:
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("the final values of %s are of writes that no acknowledged write followed",
			count(judged, "key"))
		r.Kept = kept
		if kept.Unseen > 0 {
			r.Detail += fmt.Sprintf("; %d of %s were overwritten by writes whose members had not seen them",
				kept.Unseen, count(kept.Writes, "acknowledged write"))
		}
	}
	return p.checkClocks(r)
}

// writeFates counts a key's acknowledged writes by what the final reads show. gone counts those that are certainly
// newer than some member's final value. followed counts these, and those that no other write certainly followed. The
// rest were overwritten.
type writeFates struct{ followed, gone, overwritten int }

func (v *valueIndex) countWriteFates(key string, finals []*history.Op) (f writeFates) {
	for _, i := range v.writes[key] {
		w := &v.h.Ops[i]
		if w.Outcome != history.OK {
			continue
		}
		missesWrite := func(final *history.Op) bool { return v.readIsOlder(final, v.writeReadBy(final), w) }
		switch {
		case slices.ContainsFunc(finals, missesWrite):
			f.gone++
			f.followed++
		case v.laterAckedWrite(w) == nil:
			f.followed++
		default:
			f.overwritten++
		}
	}
	return f
}

// lostUpdateEvidence returns the operations that prove the final read older than an acknowledged write, or nil.
func (v *valueIndex) lostUpdateEvidence(final *history.Op) []history.Op {
	if final.Value != "" {
		w := v.writeReadBy(final)
		if w == nil {
			return nil // NoThinAir reports this
		}
		if later := v.laterAckedWrite(w); later != nil {
			return []history.Op{*w, *later, *final}
		}
		return nil
	}
	var last *history.Op // the acknowledged write that was called last
	for _, i := range v.writes[final.Key] {
		w := &v.h.Ops[i]
		if w.Value == "" && w.Outcome != history.Failed && v.laterAckedWrite(w) == nil {
			return nil // a deletion after which nothing was certainly written
		}
		if w.Value != "" && w.Outcome == history.OK {
			last = w
		}
	}
	if last == nil {
		return nil
	}
	return []history.Op{*last, *final}
}
