package resultstest

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// findings holds what a run is said to have shown against the operations: the longest outage of anybody, the stale
// reads and late events, and the warning about a record that lacks a part of the load.
func (rc *recount) findings() {
	f := rc.s.Findings
	if len(rc.load) > 0 {
		rc.away(f)
		rc.circumstances(f)
		rc.afterLoad(f.End)
		rc.withWaits(f.WithWaits)
		rc.lockWait()
	}
	rc.stoppedMembers(f)
	rc.lateMember()
	rc.countAllowedAnomalies(f)
	for _, d := range f.Outages {
		rc.checkTimeWithoutOps(d)
		rc.checkTimeWithoutWrites(d)
		rc.oneCause(d)
	}
	if f.Stale != nil {
		n, early, by := rc.staleReads()
		rc.same("stale reads", f.Stale.N, n)
		if rc.info.LocalReads && n > 0 {
			rc.same("stale reads before any fault", f.Stale.Before, early)
			if !by[f.Stale.Member] {
				rc.wrong = append(rc.wrong, "no stale read went through "+f.Stale.Member)
			}
		}
		rc.countForgottenKeys(f)
	}
	if f.Lost != nil && f.Lost.Allowed != results.QuorumLost {
		rc.same("lost writes", f.Lost.N, rc.countLostWrites())
	}
	if f.Lost != nil {
		rc.same("lost revocations", f.Lost.Revocations, rc.lostRevocations())
	}
	if f.Lost != nil && f.Lost.At != nil {
		rc.acknowledgedBy(*f.Lost)
	}
	if f.Lost != nil && !f.Lost.Partly {
		rc.same("the writes that were followed", f.Lost.Of, rc.countKeyWrites())
	}
	if f.Changes != nil {
		rc.same("leader changes", *f.Changes, rc.s.Leaders.Changes)
	}
	done := false
	reported := map[string]bool{}
	for _, e := range rc.h.Events {
		done = done || e.Begins(history.PhaseDone)
		reported[e.Subject] = reported[e.Subject] || e.Kind == history.Driver
	}
	partial := slices.ContainsFunc(rc.load, func(o *history.Op) bool { return !reported[o.Client] })
	hasWarning := slices.Contains(f.WarningKinds, results.WarnInconclusive) ||
		slices.Contains(f.WarningKinds, results.WarnShortRecord)
	early := partial || !done && len(f.Violated) > 0
	if early != hasWarning && rc.s.Verdict != results.StatusInconclusive {
		rc.wrong = append(rc.wrong,
			fmt.Sprintf("the record ends early: %v, and the warnings are %q", early, f.WarningKinds))
	}
}

// lockWait recounts the longest wait for a lock.
func (rc *recount) lockWait() {
	waits := []time.Duration{0}
	for _, o := range rc.load {
		if waits = append(waits, o.Waited); !strings.Contains(o.Error, "not acquired") {
			waits[len(waits)-1] -= o.Paused
		}
	}
	rc.checkRoundedSum("the longest wait for a lock", rc.s.Outages.LockWait, millis(slices.Max(waits)))
}

// withWaits recounts the outages of a record in which nobody is said to have waited for a lock.
func (rc *recount) withWaits(said []results.Downtime) {
	if said == nil {
		return
	}
	h := *rc.h
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		h.Ops[i].Waited = 0
	}
	plain := newRecount(&h, rc.info)
	all := plain.certain(plain.served)
	rc.same("the outages with the waits for locks", len(said), len(all))
	for _, a := range all {
		same := func(d results.Downtime) bool {
			return math.Abs(d.From-rc.seconds(a.from))+math.Abs(d.To()-rc.seconds(a.to)) < 1e-4
		}
		rc.same(fmt.Sprintf("with them, an outage begins at %v s", rc.seconds(a.from)), slices.ContainsFunc(said, same), true)
	}
}

// countForgottenKeys recounts the reads for which members found nothing of keys that they had held.
func (rc *recount) countForgottenKeys(f results.Findings) {
	if f.Stale.N == 0 || !rc.info.LocalReads {
		return
	}
	byKey := map[string][]history.Op{}
	reads := map[string]int{}
	said := map[string]int{}
	for _, o := range rc.h.Ops {
		byKey[o.Key] = append(byKey[o.Key], o)
	}
	for _, o := range rc.load {
		if o.Kind != history.Read || o.Outcome != history.OK || o.Value != "" || o.Member == "" || o.Txn != nil || o.Unobserved {
			continue
		}
		had := func(p history.Op) bool {
			return p.Member == o.Member && p.Outcome == history.OK && p.Value != "" && p.Return < o.Call
		}
		deletes := func(p history.Op) bool { return p.Delete || p.Lease != 0 }
		if slices.ContainsFunc(byKey[o.Key], had) && !slices.ContainsFunc(byKey[o.Key], deletes) {
			reads[o.Member]++
		}
	}
	for _, m := range f.Forgotten {
		said[m.Member] = m.Reads
	}
	rc.same("the reads of forgotten keys", fmt.Sprint(said), fmt.Sprint(reads))
}

// afterLoad recounts the answers next to the end of the load, and when the cluster settled.
func (rc *recount) afterLoad(said *results.LoadEnd) {
	if said == nil {
		return
	}
	answers := []time.Duration{rc.start, never}
	for _, o := range rc.load {
		if wasAnswered(o) && !rc.isLocalRead(o) {
			answers = append(answers, o.Return)
		}
	}
	slices.Sort(answers)
	next, _ := slices.BinarySearch(answers, rc.end)
	if said.Silent > 0 {
		rc.checkRoundedSum("the silence at the end", said.Silent, millis(rc.end-answers[next-1]))
	}
	if said.Answered > 0 {
		rc.checkRoundedSum("the first answer after the load", 1e3*said.Answered, 1e3*rc.seconds(answers[next]))
	}
	for _, m := range said.Back {
		first := time.Duration(never)
		for i := range rc.h.Ops {
			o := &rc.h.Ops[i]
			kind := m.Kind == "" || (m.Kind == "reads") == (servedAs(o) == history.Read)
			showsNode := o.Via == m.Member && o.Verb != history.KeepAlive && (o.Stage == history.Load || !rc.info.Fronted)
			if counts(o) && wasAnswered(o) && kind && showsNode && o.Return >= rc.end {
				first = min(first, o.Return)
			}
		}
		if first == never {
			first = rc.start // which is 0 s
		}
		rc.checkRoundedSum("the first answer of "+m.Member+" after the load", 1e3*m.At, 1e3*rc.seconds(first))
	}
	settled := 0.0
	if i := slices.IndexFunc(rc.h.Events, func(e history.Event) bool { return e.Kind == history.Settled }); i >= 0 && rc.h.Events[i].At > rc.end {
		settled = rc.seconds(rc.h.Events[i].At)
	}
	rc.checkRoundedSum("when the cluster settled", 1e3*said.Settled, 1e3*settled)
}

// oneCause wants an outage of all operations to have the same cause in the findings as among the numbers.
func (rc *recount) oneCause(d results.Downtime) {
	for _, o := range rc.s.Unavailability.Outages {
		if d.Scope == results.OfAll && d.Kind == "" && o.At[0] == d.From && o.Injection != nil && d.Injection != nil {
			rc.same(fmt.Sprintf("the fault of the outage from %v s on", d.From), *d.Injection, *o.Injection)
		}
	}
}

// checkTimeWithoutOps wants so long a time in a member's outage, in which nothing was sent through it.
func (rc *recount) checkTimeWithoutOps(d results.Downtime) {
	if d.Unasked == 0 {
		return
	}
	times := []float64{d.From, d.To()}
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		kind := o.Kind == history.Write || !rc.s.Outages.LocalReads
		asks := o.Via == d.Of || o.Via == "" && !wasAnswered(o) && o.Stage == history.Load
		if at := rc.seconds(turn(o)); counts(o) && !rc.missesNode(o) && kind && asks && d.From < at && at < d.To() {
			times = append(times, at)
		}
	}
	slices.Sort(times)
	for i := range times[1:] {
		if 1e3*(times[i+1]-times[i]) >= d.Unasked-0.01 {
			return
		}
	}
	rc.wrong = append(rc.wrong, fmt.Sprintf("%s was asked more often than every %v ms from %v s on", d.Of, d.Unasked, d.From))
}

// checkTimeWithoutWrites wants so long a time in the outage, from its beginning or from a write, in which no write went to its member.
func (rc *recount) checkTimeWithoutWrites(d results.Downtime) {
	if d.Unsent == 0 {
		return
	}
	var writes []history.Op
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; o.Via == d.Of && o.Kind == history.Write && !rc.passedOn[o] {
			writes = append(writes, *o)
		}
	}
	quiet := func(from float64) bool {
		to := from + d.Unsent/1e3 - 1e-5
		return d.From <= from && to <= d.To() &&
			!slices.ContainsFunc(writes, func(o history.Op) bool { return from < rc.seconds(o.Due) && rc.seconds(o.Due) < to })
	}
	found := quiet(d.From) || slices.ContainsFunc(writes, func(o history.Op) bool { return quiet(rc.seconds(o.Due)) })
	rc.same(fmt.Sprintf("no write went to %s for %v ms from %v s on", d.Of, d.Unsent, d.From), true, found)
}

// countKeyWrites counts the acknowledged writes of keys: a transaction is one if the store gave it a revision.
func (rc *recount) countKeyWrites() (n int) {
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		acked := o.Kind == history.Write && o.Outcome == history.OK && o.Stage != history.Probing
		if acked && o.Verb == history.Data && (o.Txn == nil || o.Revision > 0) {
			n++
		}
	}
	return n
}

// away holds the first outage against the longest of all clients, of any client or region, and of the reads or writes of
// these: it must not be shorter by half a second.
func (rc *recount) away(f results.Findings) {
	who := ""
	worst := away{}
	for _, name := range append(append([]string{""}, rc.parts("client")...), rc.parts("region")...) {
		mine := func(o *history.Op) bool { return name == "" || rc.belongs(o, name) }
		reads := func(o *history.Op) bool { return servedAs(o) == history.Read }
		writes := func(o *history.Op) bool { return !reads(o) }
		for kind, of := range map[string]func(*history.Op) bool{"": rc.served, " reads": reads, " writes": writes} {
			all, _ := rc.findGaps(func(o *history.Op) bool { return mine(o) && of(o) })
			for _, a := range all {
				if a.outage && a.length() > worst.length() {
					who = name + kind
					worst = a
				}
			}
		}
	}
	named := 0.0
	if d := f.LongestOutage(); d != nil {
		named = d.Length
	}
	switch {
	case worst.outage && (named == 0 || millis(worst.length()) > named+500):
		rc.wrong = append(rc.wrong, fmt.Sprintf("the longest outage is %v ms, but%s was down for %v, from %v s on", named, who, worst.length(), rc.seconds(worst.from)))
	case named > 1.1*millis(worst.length())+1:
		rc.wrong = append(rc.wrong, fmt.Sprintf("the longest outage is %v ms, recounted %v", named, worst.length()))
	}
	from, to := rc.longestGap(rc.served)
	_, floor := rc.findGaps(rc.served)
	if f.Gap != nil && f.Gap.Unclear == "" && to == rc.end && 3*(to-from) >= floor {
		rc.wrong = append(rc.wrong, fmt.Sprintf("nobody was served in the last %v of the load, and that is said to be no outage", to-from))
	}
}

// stoppedMembers wants the outage of a member to belong to a fault that killed or paused it, where one acted within a
// second of its beginning, and did nothing else; but to none that acted when the member had failed already, unless
// that impaired it within a quarter of a second.
func (rc *recount) stoppedMembers(f results.Findings) {
	for _, d := range f.Outages {
		if d.Kind != "" && !rc.info.LocalReads { // it answered others, so it had not been stopped
			continue
		}
		var own []int
		failing := rc.failing(d)
		if d.Scope == results.OfMember && d.Injection != nil && rc.injections[*d.Injection] != nil {
			late := rc.seconds(rc.injections[*d.Injection].acted) - failing
			if late > 1e-5 && (late > 0.25 || !slices.Contains(rc.s.Injections[*d.Injection].Impaired, d.Of)) {
				rc.wrong = append(rc.wrong, fmt.Sprintf("%s failed at %v s, before injection %d acted", d.Of, failing, *d.Injection))
			}
		}
		for _, e := range rc.h.Events {
			i, _ := e.InjectionNumber()
			held := e.Kind == history.Held && e.Subject == d.Of && (e.State == history.Dead || e.State == history.Paused)
			if k := rc.injections[i]; held && k != nil && i < len(rc.s.Injections) && rc.s.Injections[i].Action != nil {
				if after := rc.seconds(k.acted) - d.From; -1 <= after && after <= 1 && d.From+after < failing-1e-5 {
					own = append(own, i)
				}
			}
		}
		named := d.Typed != nil || d.Injection != nil && slices.Contains(own, *d.Injection)
		if d.Scope == results.OfMember && len(own) > 0 && !named {
			rc.wrong = append(rc.wrong, fmt.Sprintf("the outage of %s from %v s on is of none of the injections %v", d.Of, d.From, own))
		}
	}
}

// failing returns when the member of the outage first failed in it, in seconds.
func (rc *recount) failing(d results.Downtime) float64 {
	first := d.To()
	from := d.From - 1e-6
	for i := range rc.h.Ops { // d.From is rounded, and an operation may be due less than that before the answer
		if o := &rc.h.Ops[i]; wasAnswered(o) && o.Via == d.Of && rc.seconds(o.Return) <= d.From+1e-6 {
			from = max(from, rc.seconds(o.Return))
		}
	}
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		if at := rc.seconds(turn(o)); inVain(o) && o.Via == d.Of && !o.Serializable && at >= from {
			first = min(first, at+o.Queued.Seconds()+0.5, rc.seconds(o.Return)) // it was served before it waited
		}
	}
	for _, s := range rc.sick(d.Of) {
		if s.open || rc.seconds(s.to) > d.From {
			first = min(first, rc.seconds(s.from))
		}
	}
	return first
}

// lateMember wants the stream with the latest event to have waited on no member for longer than on the one named.
func (rc *recount) lateMember() {
	if rc.s.Watch == nil || rc.s.Watch.Worst.Member == "" {
		return
	}
	w := rc.s.Watch.Worst
	end := w.At + w.Late/1e3
	waited := map[string]float64{}
	on := ""
	for _, n := range rc.h.Notices {
		if n.Stream == w.Stream && n.Kind == history.WatchOpened && n.Member != "" {
			rest := max(0, end-max(w.At, rc.seconds(n.At))) // of the wait, which goes to the new member
			waited[on] -= rest
			waited[n.Member] += rest
			on = n.Member
		}
	}
	for member, s := range waited {
		if s > waited[w.Member]+0.001 {
			rc.wrong = append(rc.wrong, fmt.Sprintf("%s waited longer on %s than on %s", w.Stream, member, w.Member))
		}
	}
}

// evidence wants each member that is said to have answered the prober to have done so in time, and a write to be due at the
// beginning of a time without acknowledged writes.
func (rc *recount) evidence(d results.Downtime) {
	if p := d.Probed; p != nil {
		first := math.Inf(1)
		for _, m := range p.Members {
			answered := false
			for _, o := range rc.h.Ops {
				if o.Stage == history.Probing && o.Via == m && d.From <= rc.seconds(o.Call) && rc.seconds(o.Call) < d.To() {
					if at := rc.seconds(o.Return); o.Outcome == history.OK && p.From-1e-5 <= at && at < d.To()-0.499 {
						answered = true
						first = min(first, at)
					}
				}
			}
			rc.same(fmt.Sprintf("%s answers the prober in the outage from %v s on", m, d.From), true, answered)
		}
		for _, m := range p.Failed {
			rc.same(m+" leaves the prober unanswered", true, slices.ContainsFunc(rc.h.Ops, func(o history.Op) bool {
				then := d.From <= rc.seconds(o.Call) && rc.seconds(o.Call) < d.To()
				return o.Stage == history.Probing && o.Via == m && then && o.Outcome != history.OK
			}))
		}
		rc.checkRoundedSum("the prober's first answer", 1e3*p.From, 1e3*first)
	}
	if at := d.Unwritten; at != nil {
		due := false
		acknowledged := false
		for _, o := range rc.load {
			if end := rc.seconds(o.Return); servedAs(o) == history.Write {
				due = due || math.Abs(rc.seconds(o.Due)-at[0]) < 1e-5
				acknowledged = acknowledged || wasAnswered(o) && at[0] < end && end < at[1]-1e-5
			}
		}
		rc.same(fmt.Sprintf("writes are due and not acknowledged from %v s on", at[0]), true, due && !acknowledged)
	}
}
