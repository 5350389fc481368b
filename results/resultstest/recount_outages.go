package resultstest

import (
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// away is a time in which fewer than half of the operations that became due were acknowledged or, of a member, one
// between two answers.
type away struct {
	from, to         time.Duration
	open             bool
	outage, possibly bool
	sooner, later    time.Duration // of a member: how much further off the answers around it were
	floor            time.Duration // the shortest outage of its part; only stretchesOf sets it
}

func (a away) length() time.Duration { return a.to - a.from }

// A step is one more operation that is due, or two fewer where one was acknowledged.
type step struct {
	at time.Duration
	by int
}

// findGaps finds all such times of the wanted operations, and how long one must be to be an outage.
func (rc *recount) findGaps(wanted func(*history.Op) bool) (all []away, floor time.Duration) {
	var load, member []*history.Op
	var anywhere history.Op // the operation, as if sent through no member
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		if !counts(o) || !wanted(o) {
			continue
		}
		anywhere = *o
		anywhere.Via = ""
		if !wanted(&anywhere) {
			if !rc.missesNode(o) {
				member = append(member, o)
			}
		} else if o.Stage == history.Load && !rc.misrouted[o] {
			load = append(load, asFelt(o))
		}
	}
	if len(member) > 0 {
		return rc.findMemberGaps(member)
	}
	clients := rc.clientsOf(wanted)
	cuts := rc.servedAnswers(clients)
	all, floor = rc.findPartGaps(load, cuts)
	someWereServed := func(a away) bool { return rc.hitMinority(a, wanted) || rc.sparedSome(a, clients) }
	for i, a := range all {
		all[i].outage = a.outage && !someWereServed(a)
	}
	return joinPieces(all, load, func(between away) bool {
		for at, isCut := range cuts {
			if isCut && between.from <= at && at <= between.to {
				return true
			}
		}
		return someWereServed(between) || rc.recoveredUntilFault(between, load)
	}), floor
}

// wasAnswered reports whether the store carried the operation out, or said that its lease is gone.
func wasAnswered(o *history.Op) bool {
	return o.Outcome == history.OK || o.Lock == "" && strings.Contains(o.Error, "lease not found")
}

// counts reports whether the operation says anything of service.
func counts(o *history.Op) bool {
	hadTime := wasAnswered(o) || o.Waited <= 4*(o.Return-turn(o))
	return (o.Stage == history.Load || o.Stage == history.Probing) && !o.Serializable && hadTime
}

// asFelt returns the operation as the load counts it: the wait for a lock goes to the end, if half a second came before it,
// and less after.
func asFelt(o *history.Op) *history.Op {
	if began := o.Call + o.Queued; o.Queued > 0 && began >= o.Due+time.Second/2 && o.Return-(began+o.Waited) < began-o.Due {
		cut := *o
		cut.Return -= o.Waited
		cut.Waited = 0
		return &cut
	}
	return o
}

// turn returns when it was the store's turn.
func turn(o *history.Op) time.Duration { return o.Due + o.Waited }

// findPartGaps is felt for a part of the load. It goes by the sum of all steps so far, not by a count that begins again.
// No time lasts beyond the answers at the instants in cuts.
func (rc *recount) findPartGaps(ops []*history.Op, cuts map[time.Duration]bool) (all []away, floor time.Duration) {
	var steps []step
	first := rc.end
	for _, o := range ops {
		if turn(o) < rc.end {
			steps = append(steps, step{turn(o), 1})
		}
		if wasAnswered(o) && o.Return <= rc.end {
			if steps = append(steps, step{o.Return, -2}); o.Return > rc.start {
				first = min(first, o.Return)
			}
		}
	}
	sort.SliceStable(steps, func(i, j int) bool {
		return steps[i].at < steps[j].at || steps[i].at == steps[j].at && steps[i].by < steps[j].by
	})
	for len(steps) > 0 && steps[0].at < rc.start {
		steps = steps[1:]
	}
	if len(steps) > 0 {
		for from := rc.countingStart(first, steps[0].at); len(steps) > 0 && steps[0].at < from; {
			steps = steps[1:]
		}
	}
	floor = rc.floor(steps, first, rc.calm())
	from := 0
	for i, s := range steps {
		isLastAnswer := s.by < 0 && (i+1 == len(steps) || steps[i+1] != s)
		if (isLastAnswer && cuts[s.at]) || i+1 == len(steps) {
			all = append(all, times(steps[from:i+1], rc.end)...)
			from = i + 1
		}
	}
	for i := range all {
		if all[i].length() >= floor {
			rc.isOutage(&all[i], ops)
		}
	}
	return all, floor
}

// countingStart returns from when on times count whose first operation is due at the instant: clients may take a second to
// connect.
func (rc *recount) countingStart(first, due time.Duration) time.Duration {
	if from := min(first, rc.fault()); from < rc.end && from-due <= time.Second {
		return from
	}
	return rc.start
}

// fault returns when the first injection acted; the end where none did.
func (rc *recount) fault() time.Duration {
	at := rc.end
	for _, k := range rc.injections {
		at = min(at, k.acted)
	}
	return at
}

// calm returns until when it is seen what is usual.
func (rc *recount) calm() time.Duration { return min(rc.fault(), rc.start+(rc.end-rc.start)/3) }

// isOutage says whether a time that is long enough was an outage: enough operations were due, and they were lost or met
// silence.
func (rc *recount) isOutage(a *away, ops []*history.Op) {
	due := 0
	lost := 0
	answers := []time.Duration{a.from, a.to}
	for _, o := range ops {
		if turn(o) >= a.from && turn(o) < a.to {
			due++
			if !wasAnswered(o) {
				lost++
			}
		}
		if wasAnswered(o) && o.Return > a.from && o.Return < a.to {
			answers = append(answers, o.Return)
		}
	}
	slices.Sort(answers)
	silence := time.Duration(0)
	for i := range answers[1:] {
		silence = max(silence, answers[i+1]-answers[i])
	}
	silent := silence >= 500*time.Millisecond && silence >= rc.explainedSilence(*a, rc.info.NodesIn(rc.h)...)
	if due >= 10 || rc.info.InFlight > 0 {
		a.outage = silent || lost >= due-lost
	} else if silent || lost >= due-lost {
		a.possibly = due >= 3 && len(answers) == 2
	}
}

// idle reports whether the injection was seen to act on no member and no link.
func (rc *recount) idle(injection int) bool {
	acted := false
	seen := false
	for _, e := range rc.h.Events {
		if n, ok := e.InjectionNumber(); ok && n == injection &&
			(e.Kind == history.Held || e.Kind == history.Degraded) {
			acted = acted || e.Kind == history.Held || len(e.Overlay) > 0
			seen = true
		}
	}
	return seen && !acted
}

func times(steps []step, end time.Duration) (all []away) {
	sum := make([]int, len(steps)+1)
	for i, s := range steps {
		sum[i+1] = sum[i] + s.by
	}
	for i := 0; i < len(steps); {
		if steps[i].by < 0 {
			i++
			continue
		}
		top := i + 1 // the sum after the last new height
		for j := i + 2; j <= len(steps); j++ {
			if sum[j] > sum[top] {
				top = j
			} else if sum[j] <= sum[i] || steps[j-1].at >= steps[top].at+500*time.Millisecond {
				break
			}
		}
		a := away{from: steps[i].at, to: end, open: top == len(steps)}
		if !a.open {
			a.to = steps[top].at
		}
		all = append(all, a)
		i = top
	}
	return all
}

func (rc *recount) floor(steps []step, first, until time.Duration) time.Duration {
	var calm []step
	due := 0
	calmly := 0
	for _, s := range steps {
		if s.by > 0 {
			due++
		}
		if s.at > first && s.at <= until {
			if calm = append(calm, s); s.by > 0 {
				calmly++
			}
		}
	}
	if calmly < 20 {
		return max(500*time.Millisecond, 10*(rc.end-rc.start)/time.Duration(max(1, due)))
	}
	floor := max(500*time.Millisecond, 10*(until-first)/time.Duration(calmly))
	for _, a := range times(calm, until) {
		floor = max(floor, min(3*a.length(), 2*time.Second))
	}
	return floor
}

// servedTo finds the operations that say whether a part was served, or all ("") were: where members answer reads
// by themselves, its writes, if the load had any.
func (rc *recount) servedTo(part string) func(*history.Op) bool {
	mine := func(o *history.Op) bool { return part == "" || rc.belongs(o, part) }
	written := func(o *history.Op) bool { return o.Kind == history.Write && mine(o) }
	if !rc.info.LocalReads {
		return mine
	}
	if all, _ := rc.findGaps(written); len(all) > 0 {
		return written
	}
	return mine
}

// longest returns the longest outage or, where there is none, the longest of all.
func longest(all []away) (a away) {
	for _, b := range all {
		if b.outage && !a.outage || b.outage == a.outage && b.length() > a.length() {
			a = b
		}
	}
	return a
}

// longestGap returns the longest such time of the operations, outage or not.
func (rc *recount) longestGap(wanted func(*history.Op) bool) (from, to time.Duration) {
	all, _ := rc.findGaps(wanted)
	if len(all) == 0 { // nothing was asked for
		return rc.start, rc.start
	}
	a := longest(all)
	return a.from, a.to
}

// outages recounts the outages of all, of reads and writes, and of every part.
func (rc *recount) outages() {
	if len(rc.load) == 0 {
		return
	}
	total := rc.s.Unavailability.Total()
	rc.gap("unavailability", &total, rc.served)
	rc.late()
	kinds := func(of string, reads, writes *results.Gap, wanted func(*history.Op) bool) {
		for kind, g := range map[history.Kind]*results.Gap{history.Read: reads, history.Write: writes} {
			rc.gap(of+kind.String()+"s", g, func(o *history.Op) bool { return servedAs(o) == kind && wanted(o) })
		}
	}
	o := rc.s.Outages
	kinds("all ", o.Reads, o.Writes, everything)
	seen := map[string]bool{}
	for _, part := range slices.Concat(o.Clients, o.Members, o.Regions) {
		seen[part.Name] = true
		mine := func(o *history.Op) bool { return rc.belongs(o, part.Name) }
		rc.gap(part.Name, &part.Gap, rc.servedTo(part.Name))
		kinds(part.Name+" ", part.Reads, part.Writes, mine)
	}
	for _, o := range rc.load {
		if !seen[o.Client] || o.Via != "" && !seen[o.Via] {
			rc.same("the parts have "+o.Client+" and "+o.Via, false, true)
			return
		}
	}
}

func (rc *recount) gap(what string, g *results.Gap, wanted func(*history.Op) bool) {
	all, floor := rc.findGaps(wanted)
	if g == nil || len(all) == 0 {
		rc.same(what+" was asked for", g != nil && g.Usual != nil, len(all) > 0)
		return
	}
	a := longest(all)
	rc.is("the longest gap of "+what, g.Length, millis(a.length()))
	rc.is("the beginning of the gap of "+what, g.At[0], rc.seconds(a.from))
	rc.is("the end of the gap of "+what, g.At[1], rc.seconds(a.to))
	rc.same("the gap of "+what+" lasted", g.Lasted, a.open)
	if g.Usual == nil {
		rc.wrong = append(rc.wrong, what+" has no shortest outage")
		return
	}
	rc.is("the shortest outage of "+what, *g.Usual, millis(floor))
	var down time.Duration
	n := 0
	maybe := 0
	for _, a := range all {
		if a.outage {
			down += a.length()
			n++
		} else if a.possibly {
			maybe++
		}
	}
	rc.same("the number of possible outages of "+what, len(g.Possible), maybe)
	rc.is("the outages together of "+what, g.Down, millis(down))
	rc.same("the number of outages of "+what, len(g.Outages), n)
}

// late recounts the median latency after the last outage, while a fault lasted, where at most one answer in twenty
// took less than an outage does. Waiting for a lock is no part of it.
func (rc *recount) late() {
	d := rc.s.Degradation
	if d == nil || !rc.faulty {
		return
	}
	all, floor := rc.findGaps(rc.served)
	from := rc.injectedAt
	for _, a := range all {
		if a.outage {
			from = max(from, a.to)
		}
	}
	var ms []float64
	quick := 0
	for _, o := range rc.load {
		acknowledged := o.Outcome == history.OK && !rc.heldUp[o]
		if took := o.Return - o.Due - o.Waited; acknowledged && o.Due >= from && o.Due < min(rc.healed, rc.end) {
			if ms = append(ms, millis(took)); took < floor {
				quick++
			}
		}
	}
	late := len(ms) >= 20 && 20*quick <= len(ms)
	rc.same("answers were late", d.Late != nil, late)
	if late && d.Late != nil {
		rc.is("late_ms", *d.Late, smallest(ms, 0.5))
	}
}

// part returns the longest gap between two instants: what began before since counts from then on.
func (rc *recount) between(since, to time.Duration) (ms float64) {
	all, _ := rc.findGaps(rc.served)
	for _, a := range all {
		if a.to > since && a.from < to {
			from := a.from
			if since > rc.injectedAt {
				from = max(from, since)
			}
			ms = math.Max(ms, millis(min(a.to, to)-from))
		}
	}
	return ms
}

// servedAs returns for which kind's outages the operation counts.
func servedAs(o *history.Op) history.Kind {
	if o.Verb == history.KeepAlive {
		return history.Read
	}
	return o.Kind
}
