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
func (c *recount) findings() {
	f := c.s.Findings
	if len(c.load) > 0 {
		c.away(f)
		c.circumstances(f)
		c.afterLoad(f.End)
		c.withWaits(f.WithWaits)
		c.lockWait()
	}
	c.stoppedMembers(f)
	c.lateMember()
	c.countAllowedAnomalies(f)
	for _, d := range f.Outages {
		c.checkTimeWithoutOps(d)
		c.checkTimeWithoutWrites(d)
		c.oneCause(d)
	}
	if f.Stale != nil {
		n, early, by := c.staleReads()
		if c.same("stale reads", f.Stale.N, n); c.info.LocalReads && n > 0 {
			c.same("stale reads before any fault", f.Stale.Before, early)
			if !by[f.Stale.Member] {
				c.wrong = append(c.wrong, "no stale read went through "+f.Stale.Member)
			}
		}
		c.countForgottenKeys(f)
	}
	if f.Lost != nil && f.Lost.Allowed != results.QuorumLost {
		c.same("lost writes", f.Lost.N, c.countLostWrites())
	}
	if f.Lost != nil {
		c.same("lost revocations", f.Lost.Revocations, c.lostRevocations())
	}
	if f.Lost != nil && f.Lost.At != nil {
		c.acknowledgedBy(*f.Lost)
	}
	if f.Lost != nil && !f.Lost.Partly {
		c.same("the writes that were followed", f.Lost.Of, c.countKeyWrites())
	}
	if f.Changes != nil {
		c.same("leader changes", *f.Changes, c.s.Leaders.Changes)
	}
	done, reported := false, map[string]bool{}
	for _, e := range c.h.Events {
		done = done || e.Begins("done")
		reported[e.Subject] = reported[e.Subject] || e.Kind == history.Driver
	}
	partial := slices.ContainsFunc(c.load, func(o *history.Op) bool { return !reported[o.Client] })
	hasWarning := slices.Contains(f.WarningKinds, results.WarnInconclusive) ||
		slices.Contains(f.WarningKinds, results.WarnShortRecord)
	early := partial || !done && len(f.Violated) > 0
	if early != hasWarning && c.s.Verdict != results.StatusInconclusive {
		c.wrong = append(c.wrong,
			fmt.Sprintf("the record ends early: %v, and the warnings are %q", early, f.WarningKinds))
	}
}

// lockWait recounts the longest wait for a lock.
func (c *recount) lockWait() {
	waits := []time.Duration{0}
	for _, o := range c.load {
		if waits = append(waits, o.Waited); !strings.Contains(o.Error, "not acquired") {
			waits[len(waits)-1] -= o.Paused
		}
	}
	c.checkRoundedSum("the longest wait for a lock", c.s.Outages.LockWait, millis(slices.Max(waits)))
}

// withWaits recounts the outages of a record in which nobody is said to have waited for a lock.
func (c *recount) withWaits(said []results.Downtime) {
	if said == nil {
		return
	}
	h := *c.h
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		h.Ops[i].Waited = 0
	}
	plain := newRecount(&h, c.info)
	all := plain.certain(plain.served)
	c.same("the outages with the waits for locks", len(said), len(all))
	for _, a := range all {
		same := func(d results.Downtime) bool {
			return math.Abs(d.From-c.seconds(a.from))+math.Abs(d.To()-c.seconds(a.to)) < 1e-4
		}
		c.same(fmt.Sprintf("with them, an outage begins at %v s", c.seconds(a.from)), slices.ContainsFunc(said, same), true)
	}
}

// countForgottenKeys recounts the reads for which members found nothing of keys that they had held.
func (c *recount) countForgottenKeys(f results.Findings) {
	if f.Stale.N == 0 || !c.info.LocalReads {
		return
	}
	byKey, reads, said := map[string][]history.Op{}, map[string]int{}, map[string]int{}
	for _, o := range c.h.Ops {
		byKey[o.Key] = append(byKey[o.Key], o)
	}
	for _, o := range c.load {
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
	c.same("the reads of forgotten keys", fmt.Sprint(said), fmt.Sprint(reads))
}

// afterLoad recounts the answers next to the end of the load, and when the cluster settled.
func (c *recount) afterLoad(said *results.LoadEnd) {
	if said == nil {
		return
	}
	answers := []time.Duration{c.start, never}
	for _, o := range c.load {
		if wasAnswered(o) && !c.isLocalRead(o) {
			answers = append(answers, o.Return)
		}
	}
	slices.Sort(answers)
	next, _ := slices.BinarySearch(answers, c.end)
	if said.Silent > 0 {
		c.checkRoundedSum("the silence at the end", said.Silent, millis(c.end-answers[next-1]))
	}
	if said.Answered > 0 {
		c.checkRoundedSum("the first answer after the load", 1e3*said.Answered, 1e3*c.seconds(answers[next]))
	}
	for _, m := range said.Back {
		first := time.Duration(never)
		for i := range c.h.Ops {
			o := &c.h.Ops[i]
			kind := m.Kind == "" || (m.Kind == "reads") == (servedAs(o) == history.Read)
			showsNode := o.Via == m.Member && o.Verb != history.KeepAlive && (o.Stage == history.Load || !c.info.Fronted)
			if counts(o) && wasAnswered(o) && kind && showsNode && o.Return >= c.end {
				first = min(first, o.Return)
			}
		}
		if first == never {
			first = c.start // which is 0 s
		}
		c.checkRoundedSum("the first answer of "+m.Member+" after the load", 1e3*m.At, 1e3*c.seconds(first))
	}
	settled := 0.0
	if i := slices.IndexFunc(c.h.Events, func(e history.Event) bool { return e.Kind == history.Settled }); i >= 0 && c.h.Events[i].At > c.end {
		settled = c.seconds(c.h.Events[i].At)
	}
	c.checkRoundedSum("when the cluster settled", 1e3*said.Settled, 1e3*settled)
}

// oneCause wants an outage of all operations to have the same cause in the findings as among the numbers.
func (c *recount) oneCause(d results.Downtime) {
	for _, o := range c.s.Unavailability.Outages {
		if d.Scope == results.OfAll && d.Kind == "" && o.At[0] == d.From && o.Injection != nil && d.Injection != nil {
			c.same(fmt.Sprintf("the fault of the outage from %v s on", d.From), *d.Injection, *o.Injection)
		}
	}
}

// checkTimeWithoutOps wants so long a time in a member's outage, in which nothing was sent through it.
func (c *recount) checkTimeWithoutOps(d results.Downtime) {
	if d.Unasked == 0 {
		return
	}
	times := []float64{d.From, d.To()}
	for i := range c.h.Ops {
		o := &c.h.Ops[i]
		kind := o.Kind == history.Write || !c.s.Outages.LocalReads
		asks := o.Via == d.Of || o.Via == "" && !wasAnswered(o) && o.Stage == history.Load
		if at := c.seconds(turn(o)); counts(o) && !c.missesNode(o) && kind && asks && d.From < at && at < d.To() {
			times = append(times, at)
		}
	}
	slices.Sort(times)
	for i := range times[1:] {
		if 1e3*(times[i+1]-times[i]) >= d.Unasked-0.01 {
			return
		}
	}
	c.wrong = append(c.wrong, fmt.Sprintf("%s was asked more often than every %v ms from %v s on", d.Of, d.Unasked, d.From))
}

// checkTimeWithoutWrites wants so long a time in the outage, from its beginning or from a write, in which no write went to its member.
func (c *recount) checkTimeWithoutWrites(d results.Downtime) {
	if d.Unsent == 0 {
		return
	}
	var writes []history.Op
	for i := range c.h.Ops {
		if o := &c.h.Ops[i]; o.Via == d.Of && o.Kind == history.Write && !c.passedOn[o] {
			writes = append(writes, *o)
		}
	}
	quiet := func(from float64) bool {
		to := from + d.Unsent/1e3 - 1e-5
		return d.From <= from && to <= d.To() &&
			!slices.ContainsFunc(writes, func(o history.Op) bool { return from < c.seconds(o.Due) && c.seconds(o.Due) < to })
	}
	found := quiet(d.From) || slices.ContainsFunc(writes, func(o history.Op) bool { return quiet(c.seconds(o.Due)) })
	c.same(fmt.Sprintf("no write went to %s for %v ms from %v s on", d.Of, d.Unsent, d.From), true, found)
}

// countKeyWrites counts the acknowledged writes of keys: a transaction is one if the store gave it a revision.
func (c *recount) countKeyWrites() (n int) {
	for i := range c.h.Ops {
		o := &c.h.Ops[i]
		acked := o.Kind == history.Write && o.Outcome == history.OK && o.Stage != history.Probing
		if acked && o.Verb == history.Data && (o.Txn == nil || o.Revision > 0) {
			n++
		}
	}
	return n
}

// away holds the first outage against the longest of all clients, of any client or region, and of the reads or writes of
// these: it must not be shorter by half a second.
func (c *recount) away(f results.Findings) {
	who, worst := "", away{}
	for _, name := range append(append([]string{""}, c.parts("client")...), c.parts("region")...) {
		mine := func(o *history.Op) bool { return name == "" || c.belongs(o, name) }
		reads := func(o *history.Op) bool { return servedAs(o) == history.Read }
		writes := func(o *history.Op) bool { return !reads(o) }
		for kind, of := range map[string]func(*history.Op) bool{"": c.served, " reads": reads, " writes": writes} {
			all, _ := c.findGaps(func(o *history.Op) bool { return mine(o) && of(o) })
			for _, a := range all {
				if a.outage && a.length() > worst.length() {
					who, worst = name+kind, a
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
		c.wrong = append(c.wrong, fmt.Sprintf("the longest outage is %v ms, but%s was down for %v, from %v s on", named, who, worst.length(), c.seconds(worst.from)))
	case named > 1.1*millis(worst.length())+1:
		c.wrong = append(c.wrong, fmt.Sprintf("the longest outage is %v ms, recounted %v", named, worst.length()))
	}
	from, to := c.longestGap(c.served)
	_, floor := c.findGaps(c.served)
	if f.Gap != nil && f.Gap.Unclear == "" && to == c.end && 3*(to-from) >= floor {
		c.wrong = append(c.wrong, fmt.Sprintf("nobody was served in the last %v of the load, and that is said to be no outage", to-from))
	}
}

// stoppedMembers wants the outage of a member to belong to a fault that killed or paused it, where one acted within a
// second of its beginning, and did nothing else; but to none that acted when the member had failed already, unless
// that impaired it within a quarter of a second.
func (c *recount) stoppedMembers(f results.Findings) {
	for _, d := range f.Outages {
		if d.Kind != "" && !c.info.LocalReads { // it answered others, so it had not been stopped
			continue
		}
		var own []int
		failing := c.failing(d)
		if d.Scope == results.OfMember && d.Injection != nil && c.injections[*d.Injection] != nil {
			late := c.seconds(c.injections[*d.Injection].acted) - failing
			if late > 1e-5 && (late > 0.25 || !slices.Contains(c.s.Injections[*d.Injection].Impaired, d.Of)) {
				c.wrong = append(c.wrong, fmt.Sprintf("%s failed at %v s, before injection %d acted", d.Of, failing, *d.Injection))
			}
		}
		for _, e := range c.h.Events {
			i, _ := e.InjectionNumber()
			held := e.Kind == history.Held && e.Subject == d.Of && (e.State == history.Dead || e.State == history.Paused)
			if k := c.injections[i]; held && k != nil && i < len(c.s.Injections) && c.s.Injections[i].Action != nil {
				if after := c.seconds(k.acted) - d.From; -1 <= after && after <= 1 && d.From+after < failing-1e-5 {
					own = append(own, i)
				}
			}
		}
		named := d.Typed != nil || d.Injection != nil && slices.Contains(own, *d.Injection)
		if d.Scope == results.OfMember && len(own) > 0 && !named {
			c.wrong = append(c.wrong, fmt.Sprintf("the outage of %s from %v s on is of none of the injections %v", d.Of, d.From, own))
		}
	}
}

// failing returns when the member of the outage first failed in it, in seconds.
func (c *recount) failing(d results.Downtime) float64 {
	first, from := d.To(), d.From-1e-6
	for i := range c.h.Ops { // d.From is rounded, and an operation may be due less than that before the answer
		if o := &c.h.Ops[i]; wasAnswered(o) && o.Via == d.Of && c.seconds(o.Return) <= d.From+1e-6 {
			from = max(from, c.seconds(o.Return))
		}
	}
	for i := range c.h.Ops {
		o := &c.h.Ops[i]
		if at := c.seconds(turn(o)); inVain(o) && o.Via == d.Of && !o.Serializable && at >= from {
			first = min(first, at+o.Queued.Seconds()+0.5, c.seconds(o.Return)) // it was served before it waited
		}
	}
	for _, s := range c.sick(d.Of) {
		if s.open || c.seconds(s.to) > d.From {
			first = min(first, c.seconds(s.from))
		}
	}
	return first
}

// lateMember wants the stream with the latest event to have waited on no member for longer than on the one named.
func (c *recount) lateMember() {
	if c.s.Watch == nil || c.s.Watch.Worst.Member == "" {
		return
	}
	w := c.s.Watch.Worst
	end := w.At + w.Late/1e3
	waited, on := map[string]float64{}, ""
	for _, n := range c.h.Notices {
		if n.Stream == w.Stream && n.Kind == history.WatchOpened && n.Member != "" {
			rest := max(0, end-max(w.At, c.seconds(n.At))) // of the wait, which goes to the new member
			waited[on] -= rest
			waited[n.Member] += rest
			on = n.Member
		}
	}
	for member, s := range waited {
		if s > waited[w.Member]+0.001 {
			c.wrong = append(c.wrong, fmt.Sprintf("%s waited longer on %s than on %s", w.Stream, member, w.Member))
		}
	}
}

// evidence wants each member that is said to have answered the prober to have done so in time, and a write to be due at the
// beginning of a time without acknowledged writes.
func (c *recount) evidence(d results.Downtime) {
	if p := d.Probed; p != nil {
		first := math.Inf(1)
		for _, m := range p.Members {
			answered := false
			for _, o := range c.h.Ops {
				if o.Stage == history.Probing && o.Via == m && d.From <= c.seconds(o.Call) && c.seconds(o.Call) < d.To() {
					if at := c.seconds(o.Return); o.Outcome == history.OK && p.From-1e-5 <= at && at < d.To()-0.499 {
						answered, first = true, min(first, at)
					}
				}
			}
			c.same(fmt.Sprintf("%s answers the prober in the outage from %v s on", m, d.From), true, answered)
		}
		for _, m := range p.Failed {
			c.same(m+" leaves the prober unanswered", true, slices.ContainsFunc(c.h.Ops, func(o history.Op) bool {
				then := d.From <= c.seconds(o.Call) && c.seconds(o.Call) < d.To()
				return o.Stage == history.Probing && o.Via == m && then && o.Outcome != history.OK
			}))
		}
		c.checkRoundedSum("the prober's first answer", 1e3*p.From, 1e3*first)
	}
	if at := d.Unwritten; at != nil {
		due, acknowledged := false, false
		for _, o := range c.load {
			if end := c.seconds(o.Return); servedAs(o) == history.Write {
				due = due || math.Abs(c.seconds(o.Due)-at[0]) < 1e-5
				acknowledged = acknowledged || wasAnswered(o) && at[0] < end && end < at[1]-1e-5
			}
		}
		c.same(fmt.Sprintf("writes are due and not acknowledged from %v s on", at[0]), true, due && !acknowledged)
	}
}
