package check

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// LostUpdate judges whether an acknowledged write was undone by one that was certainly before it:
// the final value of a key must be of a write (acknowledged, or of unknown outcome) after which no
// other acknowledged write was called. Concurrent writes are another matter: one of them wins. A
// key that was written and is absent in the end needs a deletion that explains it.
func LostUpdate(h *history.History) Result {
	r := Result{Name: "lost-update"}
	p := newValueIndex(h)
	if b := p.checkUniqueValues(); b != nil {
		b.Name = r.Name
		return *b
	}
	var lost []string
	judged, followed, gone, kept := 0, 0, 0, &Kept{}
	for _, key := range p.keys {
		finals := p.finalReads(key)
		if len(finals) > 0 {
			judged++
			f := p.countWriteFates(key, finals)
			followed, gone = followed+f.followed, gone+f.gone
			if unseen, of := p.unseenWrites(key); of > 0 {
				kept.Writes, kept.Unseen = kept.Writes+of, kept.Unseen+unseen
			} else { // without a count of the key's writes, those that were overwritten cannot be followed
				kept.Writes, kept.Overwritten = kept.Writes+f.followed, kept.Overwritten+f.overwritten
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
		r.Missing = &Missing{Writes: max(gone, len(lost)), Of: max(followed, len(lost)), Keys: slices.SortedFunc(slices.Values(lost), compareKeys)}
		r.Detail = fmt.Sprintf("acknowledged writes of %s were undone by earlier ones, or are gone: %s", count(len(lost), "key"), joinFirstFew(lost))
	case judged == 0:
		r.Detail = nothingToJudge("no final read was answered").Detail
	default:
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("the final values of %s are of writes that no acknowledged write followed", count(judged, "key"))
		if r.Kept = kept; kept.Unseen > 0 {
			r.Detail += fmt.Sprintf("; %d of %s were overwritten by writes whose members had not seen them",
				kept.Unseen, count(kept.Writes, "acknowledged write"))
		}
	}
	return p.checkClocks(r)
}

// A writeFates says what final reads tell of acknowledged writes: of those that are certainly newer than what some member
// answered, and so gone, and of those that no other certainly followed. The rest were overwritten.
type writeFates struct{ followed, gone, overwritten int }

func (p *valueIndex) countWriteFates(key string, finals []*history.Op) (f writeFates) {
	for _, i := range p.writes[key] {
		w := &p.h.Ops[i]
		if w.Outcome != history.OK {
			continue
		}
		switch {
		case slices.ContainsFunc(finals, func(final *history.Op) bool { return p.readIsOlder(final, p.writeReadBy(final), w) }):
			f.gone++
			f.followed++
		case p.laterAckedWrite(w) == nil:
			f.followed++
		default:
			f.overwritten++
		}
	}
	return f
}

// lostUpdateEvidence returns the operations that show that the final read's answer is older than an
// acknowledged write, nil where it need not be.
func (p *valueIndex) lostUpdateEvidence(final *history.Op) []history.Op {
	if final.Value != "" {
		w := p.writeReadBy(final)
		if w == nil {
			return nil // out of thin air: another check's business
		}
		if later := p.laterAckedWrite(w); later != nil {
			return []history.Op{*w, *later, *final}
		}
		return nil
	}
	var last *history.Op // the acknowledged write that was called last
	for _, i := range p.writes[final.Key] {
		w := &p.h.Ops[i]
		if w.Value == "" && w.Outcome != history.Failed && p.laterAckedWrite(w) == nil {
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
