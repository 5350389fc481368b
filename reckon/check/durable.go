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
func (l *memberLog) indexChanges(d *findings) {
	l.previous = make([]int32, len(l.changes))
	for i := range l.changes {
		c := &l.changes[i]
		key, known := l.r.h.KeyNumber(c.Key)
		if !known || !l.r.hasKey[key] {
			if c.Key != history.ServingKey {
				l.foreign++
			}
			continue
		}
		if c.Deleted {
			d.add(c.Key, l.brief("deleted key %s, which no client requested", c.Key),
				fmt.Sprintf("%s has its deletion at revision %d, which no client requested", l.name(), c.Revision))
			continue
		}
		previous := l.lastChange[key]
		l.lastChange[key] = int32(i) + 1
		l.previous[i] = previous
		l.checkAuthor(d, i, key)
		if previous != 0 {
			l.checkSuccessor(d, &l.changes[previous-1], c)
		} else if c.Version > 1 {
			d.add(c.Key, l.brief("lacks the first versions of key %s", c.Key),
				fmt.Sprintf("%s begins with version %d, %s at revision %d: what came before is missing",
					l.name(), c.Version, c.Value, c.Revision))
		}
	}
}

// checkAuthor checks that change i matches a write of the same key that did not fail and has no earlier change.
func (l *memberLog) checkAuthor(d *findings, i int, key uint32) {
	c := &l.changes[i]
	at, written := l.r.writerOfChange(c)
	if !written {
		d.add(c.Key, l.brief("stored a value of key %s that nobody wrote", c.Key),
			fmt.Sprintf("%s has %s at revision %d, which no client wrote", l.name(), c.Value, c.Revision))
		return
	}
	if row := l.r.row(at); l.changeAt[at] == 0 && row.Key == key && row.Outcome != history.Failed {
		l.changeAt[at] = int32(i) + 1
		l.matched++
		return
	}
	w := l.r.at(at)
	switch {
	case w.Key != c.Key:
		d.add(c.Key, l.brief("stored a write of key %s under key %s", w.Key, c.Key),
			fmt.Sprintf("%s has %s at revision %d, which %s wrote to key %s",
				l.name(), c.Value, c.Revision, processName(&w), w.Key), w)
	case w.Outcome == history.Failed:
		d.add(c.Key, l.brief("stored a write of key %s that had failed", c.Key),
			fmt.Sprintf("%s has %s at revision %d, whose write by %s failed%s, so it must never take effect",
				l.name(), c.Value, c.Revision, processName(&w), errorSuffix(&w)), w)
	default:
		first := &l.changes[l.changeAt[at]-1]
		d.add(c.Key, l.brief("stored one write of key %s twice", c.Key),
			fmt.Sprintf("%s has %s at revision %d and again at revision %d, but %s wrote it once",
				l.name(), c.Value, first.Revision, c.Revision, processName(&w)), w)
	}
}

// checkSuccessor checks the revision and version of c against the previous change of its key. Version 0 means that the
// system does not count versions.
func (l *memberLog) checkSuccessor(d *findings, previous, c *history.Change) {
	switch {
	case c.Revision <= previous.Revision:
		d.add(c.Key, l.brief("has the changes of key %s out of order", c.Key),
			fmt.Sprintf("%s has %s at revision %d after %s at revision %d",
				l.name(), c.Value, c.Revision, previous.Value, previous.Revision))
	case c.Version != previous.Version+1 && (c.Version != 0 || previous.Version != 0):
		d.add(c.Key, l.brief("gave key %s version %d in place of %d", c.Key, c.Version, previous.Version+1),
			fmt.Sprintf("%s goes from version %d (%s, revision %d) to version %d (%s, revision %d) in place of %d",
				l.name(), previous.Version, previous.Value, previous.Revision, c.Version, c.Value, c.Revision,
				previous.Version+1))
	}
}

// checkWrites checks that every acknowledged write is in the log, at the acknowledged revision.
func (l *memberLog) checkWrites(d *findings) {
	end := l.lastRevision()
	for i, row := range l.r.rows() {
		if row.Kind != history.Write || row.Outcome != history.OK {
			continue
		}
		c := l.changeOf(int32(i))
		if c != nil {
			if revision, _, _ := l.r.revisions(int32(i)); revision == 0 || revision == c.Revision {
				continue
			}
		}
		o := l.r.at(int32(i))
		switch {
		case c == nil && l.mayEndBefore(o.Revision, end):
		case c == nil:
			d.add(o.Key, l.brief("lacks an acknowledged write of key %s", o.Key),
				fmt.Sprintf("%s was acknowledged%s but is not in %s", opPhrase(&o), revisionSuffix(&o), l.name()), o)
			d.addMissing(i, o.Key)
		default:
			brief := l.brief("has a write of key %s at revision %d, which %s acknowledged at %d",
				o.Key, c.Revision, nodeOf(&o), o.Revision)
			d.add(o.Key, brief, fmt.Sprintf("%s was acknowledged%s but is at revision %d in %s",
				opPhrase(&o), revisionSuffix(&o), c.Revision, l.name()), o)
		}
	}
}

// mayEndBefore reports whether the log may lack the revision only because its member is behind. end is the log's last
// revision. A revision of 0 means that it is unknown.
func (l *memberLog) mayEndBefore(revision, end int64) bool {
	return l.behind && (revision == 0 || revision > end)
}

// changeOf returns the log's change for the write, or nil.
func (l *memberLog) changeOf(write int32) *history.Change {
	if p := l.changeAt[write]; p != 0 {
		return &l.changes[p-1]
	}
	return nil
}

// checkReads checks the answered reads against the log. A value that was read but is not in the log was lost after it
// had been seen.
func (l *memberLog) checkReads(d *findings) {
	end := l.lastRevision()
	for i, row := range l.r.rows() {
		if row.Kind != history.Read || row.Outcome != history.OK || l.r.foundAbsent(int32(i)) {
			continue
		}
		var c *history.Change
		w, written := l.r.writerOfValue(row.Value)
		if written {
			c = l.changeOf(w)
		}
		if c != nil && l.r.row(w).Key == row.Key { // the common case, which needs no unpacked operation
			revision, version, created := l.r.revisions(int32(i))
			sameRevision := revision == 0 || revision == c.Revision
			if sameRevision && equalIfKnown(version, c.Version) && equalIfKnown(created, c.Created) {
				continue
			}
		}
		read := l.r.at(int32(i))
		mismatch := l.readMismatch(&read, c, end)
		if mismatch == "" {
			continue
		}
		brief := fmt.Sprintf("what %s returned for key %s differs from %s", nodeOf(&read), read.Key, l.name())
		if written {
			d.add(read.Key, brief, mismatch, l.r.at(w), read)
		} else {
			d.add(read.Key, brief, mismatch, read)
		}
	}
}

// readMismatch describes how read o contradicts c, the logged change of its value, or returns "". c is nil if the log
// lacks the value. end is the log's last revision.
func (l *memberLog) readMismatch(o *history.Op, c *history.Change, end int64) string {
	switch {
	case c == nil && l.mayEndBefore(o.Revision, end):
	case c == nil || c.Key != o.Key:
		return fmt.Sprintf("%s, which is not in %s", describeRead(o), l.name())
	case o.Revision != 0 && o.Revision != c.Revision:
		return fmt.Sprintf("%s, which is at revision %d in %s", describeRead(o), c.Revision, l.name())
	case !equalIfKnown(o.Version, c.Version):
		return fmt.Sprintf("%s as version %d, which is version %d in %s",
			describeRead(o), o.Version, c.Version, l.name())
	case !equalIfKnown(o.Created, c.Created):
		return fmt.Sprintf("%s as created at revision %d, which was at %d in %s",
			describeRead(o), o.Created, c.Created, l.name())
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
func (l *memberLog) checkFinalReads(d *findings, known []time.Duration) {
	if l.behind {
		return // the log may lack the latest changes
	}
	for _, o := range l.r.finalOps() {
		if o.Kind != history.Read || o.Outcome != history.OK {
			continue
		}
		key, _ := l.r.h.KeyNumber(o.Key)
		for n := l.lastChange[key]; n != 0; n = l.previous[n-1] {
			c := &l.changes[n-1]
			if !foundAbsent(o) && c.Value == o.Value {
				break
			}
			w, ok := l.r.writerOfChange(c)
			if ok && known[w] < o.Call {
				write := l.r.at(w)
				detail := fmt.Sprintf("at the end %s although %s has %s after it, at revision %d, known %s before",
					describeRead(o), l.name(), c.Value, c.Revision, formatDuration(o.Call-known[w]))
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
