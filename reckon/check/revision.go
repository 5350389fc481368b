package check

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Revisions checks a store that has global revisions. Each response carries a revision, and these give the order in
// which the store applied the operations. The history is Valid if that order explains it, which makes it strictly
// serializable (linearizable as one object):
//
//   - No operation has a revision below the highest that had been returned before its call. A serializable read, which
//     a member may serve from its own state, is only compared with that member's responses (see checkMemberMonotonic).
//   - Applied in revision order, every read, range, comparison and count gives the recorded response.
//   - No two writes share a revision. All changes of a transaction have the same one.
//   - A read of an old revision sees exactly the state at that revision.
//   - The store's change log has every acknowledged write at its acknowledged revision, and nothing that no client
//     requested.
//
// A write of unknown outcome took effect at the revision at which the change log, a watch or a read shows it. The check
// takes O(n log n), because the order of the writes is known (Gibbons & Korach 1997). The result is Unknown if
// responses lack the store's revision, or if only unobserved writes of unknown outcome could explain a response.
func Revisions(h *history.History) Result { return newSweep(inMemory{h}).result() }

// RevisionsOf is Revisions for a recording that need not be in memory. Its memory grows with the number of keys, the
// number of unacknowledged writes, and how far responses are out of order. whole reports that the store's change log
// was complete. A Valid verdict then implies that Durable is Valid too. It always implies that Linearizable is.
func RevisionsOf(in Recording) (r Result, whole bool) {
	s := newSweep(in)
	r = s.result()
	return r, s.ledger.complete()
}

// Certify is Revisions, and also returns the order that it found if the history is Valid. Certificate.Verify checks
// that order independently.
func Certify(h *history.History) (Result, Certificate) {
	s := newSweep(inMemory{h})
	s.certify = true
	r := s.result()
	if r.Verdict != Valid {
		return r, nil
	}
	return r, s.order
}

// KeptBy counts the acknowledged writes of h, as Revisions does for a Valid verdict. It is for results that an earlier
// release recorded without Kept. It returns nil if the store's change log is incomplete.
func KeptBy(h *history.History) *Kept {
	if a := withLedger(h); !a.complete() {
		return nil
	}
	k := &Kept{}
	for _, o := range h.Each() {
		if o.Wrote() && o.Stage != history.Probing {
			k.Writes++
		}
	}
	return k
}

// A sweep checks a recording in revision order. It reads the recording twice: first to collect what must be known in
// advance, and then to apply the operations.
type sweep struct {
	in        Recording
	keys      *keyspace
	ledger    ledger
	unapplied cursor // the first change of the ledger that has not been applied
	unacked   unackedWrites
	touched   map[string]bool // keys that operations may write; empty if there is no ledger
	finals    finalReadStatus

	// lowest holds, for each block of operations, the lowest revision in that block or a later one. Everything below
	// it can be applied once the earlier blocks have been read.
	lowest []int64
	queue  placeHeap

	// ignoreTimes disables the checks that depend on times, so that only revision order counts. earlyRead is then set
	// if a read returned before the write of its value was called.
	ignoreTimes bool
	earlyRead   *Result
	clocks      *clockBounds // filled only with ignoreTimes

	// repeated holds the values, with their revisions, that both an acknowledged and an unacknowledged write wrote.
	repeated map[valueAt]bool

	lastLocalRead map[clientMember]*history.Op // of the applied serializable reads, the one that was called last

	latest    place // of the applied operations, the one that was called last
	lastWrite place // the last write that was applied
	certify   bool  // record the order of the operations in order
	order     Certificate

	usedTimes bool  // a violation depends on the times of operations
	judged    int   // operations that took effect
	pastReads int   // reads of an older revision
	undecided int   // responses that only an unobserved write could explain
	writes    int   // acknowledged writes
	newest    int64 // the last revision that was applied
}

// opsPerBlock is how many operations have one entry in sweep.lowest.
const opsPerBlock = 1024

func newSweep(in Recording) *sweep {
	return &sweep{
		in: in, keys: newKeyspace(), unacked: newUnackedWrites(), touched: map[string]bool{}, clocks: newClockBounds(),
		lastLocalRead: map[clientMember]*history.Op{},
	}
}

// result runs the check. It reconsiders a violation that repeated values or skewed clocks may explain.
func (s *sweep) result() (r Result) {
	r = s.judge()
	if r.Verdict == Invalid {
		if repeated := s.repeatedValues(); len(repeated) > 0 {
			retry := newSweep(s.in)
			retry.certify = s.certify
			retry.repeated = repeated
			*s = *retry
			r = s.judge()
		}
	}
	if s.usedTimes {
		r = s.recheckWithoutTimes(r)
	}
	if err := s.in.Err(); err != nil {
		r = Result{Detail: err.Error()}
	}
	r.Name = "revisions"
	return r
}

// judge makes both passes over the recording.
func (s *sweep) judge() Result {
	s.ledger = readLedger(s.in)
	s.keys.briefAnswers = true
	for i, o := range s.in.Ops() {
		if r := s.collect(o, i); r != nil {
			return *r
		}
	}
	if s.judged == 0 {
		return Result{Detail: "no answer carries the store's revision, so there is nothing to judge by"}
	}
	for i := len(s.lowest) - 2; i >= 0; i-- {
		s.lowest[i] = min(s.lowest[i], s.lowest[i+1])
	}
	s.ledger.setCompleteness(s.in.Events(), s.finals)
	if r := s.resolveUnacked(); r != nil {
		return *r
	}
	if r := s.replay(); r != nil {
		return *r
	}
	return s.verdict()
}

// verdict returns the result of a sweep that found no violation.
func (s *sweep) verdict() Result {
	detail := fmt.Sprintf("%s in order of revision up to %d", count(s.judged, "operation"), s.newest)
	if s.pastReads > 0 {
		detail += fmt.Sprintf("; %s of an older revision", count(s.pastReads, "read"))
	}
	if s.unacked.unknown > 0 {
		detail += fmt.Sprintf("; %d of %d writes of unknown outcome took effect", s.unacked.applied, s.unacked.unknown)
	}
	switch l := s.ledger; {
	case l.reachesEnd:
		detail += fmt.Sprintf("; the store's own account, %s, agrees", count(l.changes, "change"))
	case l.changes > 0:
		detail += fmt.Sprintf("; the store's own account agrees from revision %d to %d", l.first, l.last)
	}
	if s.undecided > 0 {
		return Result{Detail: fmt.Sprintf("%s; %s can only come of writes of unknown outcome that nothing else shows",
			detail, count(s.undecided, "answer"))}
	}
	r := Result{Verdict: Valid, Detail: detail}
	if s.ledger.complete() {
		r.Kept = &Kept{Writes: s.writes}
	}
	return r
}

// collect is the first pass over an operation. It returns an Unknown result if the operation fails a validity check.
func (s *sweep) collect(o *history.Op, i int32) *Result {
	if int(i)%opsPerBlock == 0 {
		s.lowest = append(s.lowest, math.MaxInt64)
	}
	s.finals.observe(o, s.ledger.member)
	if o.Return < o.Call {
		return validityFailure("an operation returned before it was called", *o)
	}
	if isDataOp(o) {
		if r := s.collectDataOp(o, i); r != nil {
			return r
		}
	}
	lowest := &s.lowest[len(s.lowest)-1]
	placesOf(o, i, func(p place) { *lowest = min(*lowest, p.revision) })
	return nil
}

// collectDataOp is the part of collect for operations on keys.
func (s *sweep) collectDataOp(o *history.Op, i int32) *Result {
	if o.Kind == history.Write && s.ledger.changes > 0 {
		s.markTouched(o)
	}
	if o.Outcome != history.OK {
		if o.Kind == history.Write {
			if earlier := s.unacked.add(o, i); earlier != nil {
				return validityFailure("one value was written twice", earlier.Op, *o)
			}
			s.keys.markLeased(o)
		}
		return nil
	}
	s.judged++
	if o.Wrote() {
		s.writes++
	}
	s.keys.briefAnswers = s.keys.briefAnswers && !hasCreateRevision(o)
	switch t := o.Txn; {
	case o.Unobserved || o.Store == 0:
		return validityFailure("an answer lacks the store's revision", *o)
	case t != nil && hasAnswersOfOtherBranch(t):
		return violation(opName(o)+" has the answers of the branch that the store said it had not taken", *o).
			withWrongBranch("%s reported one branch, and answered for the other", nodeOf(o))
	case t != nil && len(t.Answers) != len(t.Taken()):
		return validityFailure("a transaction does not have one answer for each of its actions", *o)
	case o.Kind == history.Write && !hasConsistentRevision(o):
		return validityFailure("a write's revision is not the store's", *o)
	}
	return nil
}

// hasAnswersOfOtherBranch reports whether the number of answers fits only the branch that t was not said to take.
func hasAnswersOfOtherBranch(t *history.Txn) bool {
	other := len(t.Then) + len(t.Else) - len(t.Taken())
	return len(t.If) > 0 && len(t.Answers) == other && other != len(t.Taken())
}

// markTouched notes which keys the operation may write.
func (s *sweep) markTouched(o *history.Op) {
	if o.Txn == nil {
		s.touched[o.Key] = true
		return
	}
	for _, actions := range [][]history.Action{o.Txn.Then, o.Txn.Else} {
		for j := range actions {
			if actions[j].Do != history.Get {
				s.touched[actions[j].Key] = true
			}
		}
	}
}

// hasConsistentRevision reports whether an acknowledged write has the store's revision if it changed something, and
// revision 0 if it did not.
func hasConsistentRevision(o *history.Op) bool {
	if changedStore(o) {
		return o.Revision != 0 && o.Revision == o.Store
	}
	return o.Revision == 0
}

// changedStore reports whether an acknowledged write changed anything, according to its response.
func changedStore(o *history.Op) bool {
	if o.Txn == nil {
		return !o.Delete || o.Revision != 0
	}
	return o.Txn.Changed()
}

// resolveUnacked finds the revisions at which unacknowledged writes took effect, by looking for their values in the
// change log, watch events and responses. Responses are skipped if the change log is complete.
func (s *sweep) resolveUnacked() *Result {
	if len(s.unacked.puts) == 0 {
		return nil
	}
	for c := range s.ledger.changesIn(s.in) {
		if r := s.observeValue(c.Key, c.Value, c.Revision, nil); r != nil {
			return r
		}
	}
	for n := range s.in.Notices() {
		for _, c := range n.Changes {
			if r := s.observeValue(c.Key, c.Value, c.Revision, nil); r != nil {
				return r
			}
		}
	}
	if s.ledger.complete() {
		return nil
	}
	for _, o := range s.in.Ops() {
		for kv := range answersOf(o) {
			if r := s.observeValue(kv.Key, kv.Value, kv.Modified, o); r != nil {
				return r
			}
		}
	}
	return nil
}

// firstChange is the revision of the first change of a store that was empty.
const firstChange = 2

// answersOf yields the keys in the operation's response.
func answersOf(o *history.Op) iter.Seq[history.KV] {
	return func(yield func(history.KV) bool) {
		if o.Outcome != history.OK {
			return
		}
		if o.Kind == history.Read && o.Txn == nil {
			yield(history.KV{Key: o.Key, Value: history.Abridge(o.Value), Modified: o.Revision})
		}
		if o.Txn == nil {
			return
		}
		for _, a := range o.Txn.Answers {
			for _, kv := range a.Keys {
				if !yield(kv) {
					return
				}
			}
		}
	}
}

// A valueAt is a value and the revision at which it was written.
type valueAt struct {
	value    string
	revision int64
}

// repeatedValues returns the values of unacknowledged writes that acknowledged writes also wrote, with their revisions.
// Only scripts write a value twice, so it is called only after an apparent violation.
func (s *sweep) repeatedValues() map[valueAt]bool {
	found := map[valueAt]bool{}
	for _, o := range s.in.Ops() {
		if o.Kind != history.Write || o.Outcome != history.OK || o.Revision == 0 {
			continue
		}
		for _, v := range putsOf(o) {
			if s.unacked.puts[v] != nil {
				found[valueAt{v, o.Revision}] = true
			}
		}
	}
	return found
}

// observeValue records that the key got the value at the revision. by is the operation whose response shows that, or
// nil if the change log or a watch does.
func (s *sweep) observeValue(key, value string, revision int64, by *history.Op) *Result {
	w := s.unacked.writerOf(key, value)
	if w == nil || revision == 0 {
		return nil
	}
	if w.appliedAt == revision || s.repeated[valueAt{value, revision}] {
		return nil // already known, or an acknowledged write of the same value
	}
	evidence := []history.Op{w.Op}
	if by != nil {
		evidence = append(evidence, *by)
	}
	switch {
	case w.Outcome == history.Failed:
		return violation(fmt.Sprintf("%s failed%s, so it must never take effect, but %s was written at revision %d",
			opName(&w.Op), errorSuffix(&w.Op), value, revision), evidence...).
			withBrief("a write of key %s failed, but took effect at revision %d", key, revision)
	case w.appliedAt != 0:
		return violation(fmt.Sprintf("%s took effect at revision %d and again at revision %d",
			opName(&w.Op), w.appliedAt, revision), evidence...).
			withBrief("a write of key %s took effect twice, at revisions %d and %d", key, w.appliedAt, revision)
	}
	s.unacked.setRevision(w, revision)
	s.judged++
	s.queue.push(place{revision: revision, o: &w.Op, op: w.place, action: wholeOp, isWrite: true})
	return nil
}

// violation returns an Invalid result. Its evidence is ops in call order, without duplicates.
func violation(detail string, ops ...history.Op) *Result {
	slices.SortFunc(ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	ops = slices.CompactFunc(ops, func(a, b history.Op) bool {
		return a.Client == b.Client && a.Process == b.Process && a.Call == b.Call
	})
	return invalidResult(detail, ops...)
}

// isSingleKey reports whether the operation reads, writes or deletes one key without a transaction.
func isSingleKey(o *history.Op) bool { return o.Verb == history.Data && o.Txn == nil }

// opName formats the operation for messages, without its response.
func opName(o *history.Op) string {
	text := processName(o) + "'s " + o.What()
	if isSingleKey(o) && o.Kind == history.Write && !o.Delete {
		text += "=" + o.Value
	}
	return text
}
