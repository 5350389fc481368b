package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// durable implements Durable. The result has no name.
func durable(h *history.History) Result {
	r := newRecord(h)
	if invalid := r.checkUniqueValues(); invalid != nil {
		return *invalid
	}
	if r.acked == 0 {
		return Result{Detail: "no write was acknowledged, so there is nothing to check"}
	}
	logs := r.memberLogs()
	if len(logs) == 0 {
		_, loaded := h.PhaseStart("load")
		_, collecting := h.PhaseStart("collect")
		if !collecting && eventOf(h, history.Interrupted) != nil {
			return Result{Detail: "the run was interrupted before the store's record of its changes was collected"}
		}
		if loaded && (!collecting || eventOf(h, history.Unsettled) != nil) {
			return Result{Detail: "the run ended before the store's record of its changes was collected"}
		}
		return Result{Detail: "the system keeps no record of its changes, so there is nothing to check"}
	}
	var found findings
	known := r.knownTimes()
	for _, a := range logs {
		a.indexChanges(&found)
		a.checkWrites(&found)
		a.checkReads(&found)
		a.checkFinalReads(&found, known)
	}
	if found.first != nil {
		return found.result(len(r.keys))
	}
	if a := logs[0]; a.incomplete != "" {
		return Result{Detail: fmt.Sprintf("%s up to revision %d shows nothing wrong, but %s",
			a.name(), a.lastRevision(), a.incomplete)}
	}
	return Result{Verdict: Valid, Detail: r.durableDetail(logs), Kept: &Kept{Writes: r.acked}}
}

// durableDetail returns the explanation of a Valid verdict of Durable.
func (r *record) durableDetail(logs []*memberLog) string {
	var names []string
	for _, a := range logs {
		s := a.name()
		if a.behind {
			s += fmt.Sprintf(" up to revision %d", a.lastRevision())
		}
		names = append(names, s)
	}
	detail := fmt.Sprintf("%s in %s", count(r.acked, "acknowledged write"), strings.Join(names, ", "))
	a := logs[0]
	if r.unknown > 0 {
		detail += fmt.Sprintf("; %s of %s writes of unknown outcome took effect",
			human.Count(a.matched-r.acked), human.Count(r.unknown))
	}
	members := make(map[string]bool)
	var finals, unanswered int
	for _, o := range r.finalOps() {
		switch {
		case o.Kind != history.Read:
		case o.Outcome != history.OK:
			unanswered++
		default:
			finals++
			members[o.Member] = true
		}
	}
	if finals == 0 {
		detail += "; no final read was answered"
	} else {
		detail += fmt.Sprintf("; %s through %s as recorded", count(finals, "final read"), count(len(members), "member"))
	}
	if unanswered > 0 {
		detail += fmt.Sprintf(", %d were not answered", unanswered)
	}
	if a.foreign > 0 {
		detail += fmt.Sprintf("; %s of keys that no operation used ignored", count(a.foreign, "change"))
	}
	return detail
}

// indexChanges indexes the changes, and checks each against its writer and against the previous change of its key.
func (a *memberLog) indexChanges(d *findings) {
	a.previous = make([]int32, len(a.changes))
	for i := range a.changes {
		c := &a.changes[i]
		key, known := a.r.h.KeyNumber(c.Key)
		if !known || !a.r.hasKey[key] {
			if c.Key != history.ServingKey {
				a.foreign++
			}
			continue
		}
		if c.Deleted {
			d.add(c.Key, a.brief("deleted key %s, which no client requested", c.Key),
				fmt.Sprintf("%s has its deletion at revision %d, which no client requested", a.name(), c.Revision))
			continue
		}
		previous := a.lastChange[key]
		a.lastChange[key], a.previous[i] = int32(i)+1, previous
		a.checkAuthor(d, i, key)
		if previous != 0 {
			a.checkSuccessor(d, &a.changes[previous-1], c)
		} else if c.Version > 1 {
			d.add(c.Key, a.brief("lacks the first versions of key %s", c.Key),
				fmt.Sprintf("%s begins with version %d, %s at revision %d: what came before is missing",
					a.name(), c.Version, c.Value, c.Revision))
		}
	}
}

// checkAuthor checks that change i matches a write of the same key that did not fail and has no earlier change.
func (a *memberLog) checkAuthor(d *findings, i int, key uint32) {
	c := &a.changes[i]
	at, written := a.r.writerOfChange(c)
	if !written {
		d.add(c.Key, a.brief("stored a value of key %s that nobody wrote", c.Key),
			fmt.Sprintf("%s has %s at revision %d, which no client wrote", a.name(), c.Value, c.Revision))
		return
	}
	if row := a.r.row(at); a.changeAt[at] == 0 && row.Key == key && row.Outcome != history.Failed {
		a.changeAt[at] = int32(i) + 1
		a.matched++
		return
	}
	w := a.r.at(at)
	switch {
	case w.Key != c.Key:
		d.add(c.Key, a.brief("stored a write of key %s under key %s", w.Key, c.Key),
			fmt.Sprintf("%s has %s at revision %d, which %s wrote to key %s",
				a.name(), c.Value, c.Revision, processName(&w), w.Key), w)
	case w.Outcome == history.Failed:
		d.add(c.Key, a.brief("stored a write of key %s that had failed", c.Key),
			fmt.Sprintf("%s has %s at revision %d, whose write by %s failed%s, so it must never take effect",
				a.name(), c.Value, c.Revision, processName(&w), errorSuffix(&w)), w)
	default:
		first := &a.changes[a.changeAt[at]-1]
		d.add(c.Key, a.brief("stored one write of key %s twice", c.Key),
			fmt.Sprintf("%s has %s at revision %d and again at revision %d, but %s wrote it once",
				a.name(), c.Value, first.Revision, c.Revision, processName(&w)), w)
	}
}

// checkSuccessor checks the revision and version of c against the previous change of its key. Version 0 means that the
// system does not count versions.
func (a *memberLog) checkSuccessor(d *findings, previous, c *history.Change) {
	switch {
	case c.Revision <= previous.Revision:
		d.add(c.Key, a.brief("has the changes of key %s out of order", c.Key),
			fmt.Sprintf("%s has %s at revision %d after %s at revision %d",
				a.name(), c.Value, c.Revision, previous.Value, previous.Revision))
	case c.Version != previous.Version+1 && (c.Version != 0 || previous.Version != 0):
		d.add(c.Key, a.brief("gave key %s version %d in place of %d", c.Key, c.Version, previous.Version+1),
			fmt.Sprintf("%s goes from version %d (%s, revision %d) to version %d (%s, revision %d) in place of %d",
				a.name(), previous.Version, previous.Value, previous.Revision, c.Version, c.Value, c.Revision,
				previous.Version+1))
	}
}

// checkWrites checks that every acknowledged write is in the log, at the acknowledged revision.
func (a *memberLog) checkWrites(d *findings) {
	end := a.lastRevision()
	for i, row := range a.r.rows() {
		if row.Kind != history.Write || row.Outcome != history.OK {
			continue
		}
		c := a.changeOf(int32(i))
		if c != nil {
			if revision, _, _ := a.r.revisions(int32(i)); revision == 0 || revision == c.Revision {
				continue
			}
		}
		o := a.r.at(int32(i))
		switch {
		case c == nil && a.mayEndBefore(o.Revision, end):
		case c == nil:
			d.add(o.Key, a.brief("lacks an acknowledged write of key %s", o.Key),
				fmt.Sprintf("%s was acknowledged%s but is not in %s", opPhrase(&o), revisionSuffix(&o), a.name()), o)
			d.addMissing(i, o.Key)
		default:
			brief := a.brief("has a write of key %s at revision %d, which %s acknowledged at %d",
				o.Key, c.Revision, nodeOf(&o), o.Revision)
			d.add(o.Key, brief, fmt.Sprintf("%s was acknowledged%s but is at revision %d in %s",
				opPhrase(&o), revisionSuffix(&o), c.Revision, a.name()), o)
		}
	}
}

// mayEndBefore reports whether the log may lack the revision only because its member is behind. end is the log's last
// revision. A revision of 0 means that it is unknown.
func (a *memberLog) mayEndBefore(revision, end int64) bool {
	return a.behind && (revision == 0 || revision > end)
}

// changeOf returns the log's change for the write, or nil.
func (a *memberLog) changeOf(write int32) *history.Change {
	if p := a.changeAt[write]; p != 0 {
		return &a.changes[p-1]
	}
	return nil
}

// checkReads checks the answered reads against the log. A value that was read but is not in the log was lost after it
// had been seen.
func (a *memberLog) checkReads(d *findings) {
	end := a.lastRevision()
	for i, row := range a.r.rows() {
		if row.Kind != history.Read || row.Outcome != history.OK || a.r.foundAbsent(int32(i)) {
			continue
		}
		var c *history.Change
		w, written := a.r.writerOfValue(row.Value)
		if written {
			c = a.changeOf(w)
		}
		if c != nil && a.r.row(w).Key == row.Key { // the common case, which needs no unpacked operation
			revision, version, created := a.r.revisions(int32(i))
			sameRevision := revision == 0 || revision == c.Revision
			if sameRevision && equalIfKnown(version, c.Version) && equalIfKnown(created, c.Created) {
				continue
			}
		}
		read := a.r.at(int32(i))
		mismatch := a.readMismatch(&read, c, end)
		if mismatch == "" {
			continue
		}
		brief := fmt.Sprintf("what %s returned for key %s differs from %s", nodeOf(&read), read.Key, a.name())
		if written {
			d.add(read.Key, brief, mismatch, a.r.at(w), read)
		} else {
			d.add(read.Key, brief, mismatch, read)
		}
	}
}

// readMismatch describes how read o contradicts c, the logged change of its value, or returns "". c is nil if the log
// lacks the value. end is the log's last revision.
func (a *memberLog) readMismatch(o *history.Op, c *history.Change, end int64) string {
	switch {
	case c == nil && a.mayEndBefore(o.Revision, end):
	case c == nil || c.Key != o.Key:
		return fmt.Sprintf("%s, which is not in %s", describeRead(o), a.name())
	case o.Revision != 0 && o.Revision != c.Revision:
		return fmt.Sprintf("%s, which is at revision %d in %s", describeRead(o), c.Revision, a.name())
	case !equalIfKnown(o.Version, c.Version):
		return fmt.Sprintf("%s as version %d, which is version %d in %s",
			describeRead(o), o.Version, c.Version, a.name())
	case !equalIfKnown(o.Created, c.Created):
		return fmt.Sprintf("%s as created at revision %d, which was at %d in %s",
			describeRead(o), o.Created, c.Created, a.name())
	}
	return ""
}

// equalIfKnown reports whether a and b are equal or either is unknown (0).
func equalIfKnown(a, b int64) bool { return a == b || a == 0 || b == 0 }

// checkFinalReads checks each final read against the last change of its key. A later change is no contradiction if it
// was not yet known when the read was called: a write of unknown outcome may take effect even after the final reads.
//
//	w(a) |--| ok
//	w(u)    |----?                          (takes effect here: +)
//	final r(a)             |--|               +       the record ends with u, and r(a) was right
func (a *memberLog) checkFinalReads(d *findings, known []time.Duration) {
	if a.behind {
		return // the log may lack the latest changes
	}
	for _, o := range a.r.finalOps() {
		if o.Kind != history.Read || o.Outcome != history.OK {
			continue
		}
		key, _ := a.r.h.KeyNumber(o.Key)
		for n := a.lastChange[key]; n != 0; n = a.previous[n-1] {
			c := &a.changes[n-1]
			if !foundAbsent(o) && c.Value == o.Value {
				break
			}
			w, ok := a.r.writerOfChange(c)
			if ok && known[w] < o.Call {
				write := a.r.at(w)
				detail := fmt.Sprintf("at the end %s although %s has %s after it, at revision %d, known %s before",
					describeRead(o), a.name(), c.Value, c.Revision, formatDuration(o.Call-known[w]))
				d.add(o.Key, fmt.Sprintf("%s ended without the last write of key %s", nodeOf(o), o.Key),
					detail, write, *o)
				break
			}
		}
	}
}

// knownTimes returns, for each write, when it was first known to have taken effect: when it was acknowledged or read.
func (r *record) knownTimes() []time.Duration {
	known := make([]time.Duration, len(r.places))
	for i := range known {
		known[i] = time.Duration(afterAll)
	}
	for i, o := range r.rows() {
		if o.Outcome != history.OK {
			continue
		}
		w := int32(i)
		if o.Kind == history.Read {
			var ok bool
			if w, ok = r.writerOfValue(o.Value); !ok || r.foundAbsent(int32(i)) {
				continue
			}
		}
		known[w] = min(known[w], o.Return)
	}
	return known
}

func revisionSuffix(o *history.Op) string {
	if o.Revision == 0 {
		return ""
	}
	return fmt.Sprintf(" at revision %d", o.Revision)
}
