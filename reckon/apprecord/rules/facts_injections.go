package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// An Injection is a fault on one request.
type Injection struct {
	apprecord.Request
	Fault     apprecord.RequestFault
	Instance  string
	At, Until time.Duration // Until is the latest possible end, while the request is held
	AtStart   bool          // it belongs to the first round
	Confirmed bool          // a trace or a snapshot has shown its effect

	isReread bool // see expectRereads
}

// A round is a time in which a fault is injected once into each kind of request.
type round struct {
	armed    int // by how many faults of the plan
	injected []RequestKind
}

func (t *Tracker) followRounds(in Input) {
	r := t.Rounds[in.Fault]
	switch in.Kind {
	case apprecord.RoundBegan:
		r = round{armed: r.armed + 1}
	case apprecord.RoundEnded:
		r.armed = max(0, r.armed-1)
	case apprecord.RequestInjected:
		r.injected = append(r.injected, in.Request.Kind)
		t.addInjection(in)
	}
	t.Rounds[in.Fault] = r
}

// ShouldInject reports whether the request is the first of its kind in a round of the fault.
func (t *Tracker) ShouldInject(f apprecord.RequestFault, r apprecord.Request) bool {
	current := t.Rounds[f]
	if current.armed == 0 || t.StartFailed || len(current.injected) >= maxKinds || !f.AppliesTo(r.Kind) {
		return false
	}
	kind := t.KindOf(r.Kind)
	isSame := func(other RequestKind) bool { return t.KindOf(other) == kind }
	isIgnored := slices.ContainsFunc(r.Keys, func(keys Range) bool { return t.Config.IgnoresKey(keys.Key) })
	isLate := !t.baseline.noted && len(t.Injections) > 0 && t.Now > t.Injections[0].At+maxFirstRound
	return !isIgnored && !isLate && !slices.ContainsFunc(current.injected, isSame) &&
		isSame(cmp.Or(t.Config.OnlyKind, r.Kind))
}

// SparesWrite reports whether a drill lets the request through, although ShouldInject. That is the first write of a key
// whose read has just failed: to drop it too would hide that the program took the error for a missing key.
//
// It is spared in one round, and dropped in the other. A write of the survey may come only at the start, so it is
// dropped first. Any other is the program's reaction to the error, and is spared first.
func (t *Tracker) SparesWrite(instance string, r apprecord.Request) bool {
	if !t.Config.Expected.InjectsAtStart() || !r.Kind.IsKeyWrite() {
		return false
	}
	wasDropped := func(k RequestKind, among []*Injection) bool {
		return slices.ContainsFunc(among, func(in *Injection) bool { return t.KindOf(in.Kind) == t.KindOf(k) })
	}
	isSurveyed := slices.ContainsFunc(t.Config.Expected.Requests,
		func(k RequestKind) bool { return t.KindOf(k) == t.KindOf(r.Kind) })
	for i, read := range slices.Backward(t.Injections) {
		isRead := func(keys Range) bool { return len(read.Keys) > 0 && read.Keys[0].Contains(keys.Key) }
		if !read.Kind.IsRead() || read.Instance != instance || !slices.ContainsFunc(r.Keys, isRead) {
			continue
		}
		// A regular read, such as that of a probe, does not show that the failed one was repeated.
		isPoll := func(p apprecord.Routine) bool { return t.KindOf(p.Kind) == t.KindOf(read.Kind) }
		followed := func(k RequestKind) bool { return t.Senders(k)[instance].Last() >= read.At }
		isNext := !followed(r.Kind) && (!followed(read.Kind) || slices.ContainsFunc(t.Config.Expected.Routines, isPoll))
		return isNext && (wasDropped(r.Kind, t.Injections) || !(isSurveyed || wasDropped(read.Kind, t.Injections[:i])))
	}
	return false
}

func (t *Tracker) addInjection(in Input) {
	added := &Injection{
		Request: in.Request, Fault: in.Fault, Instance: in.Instance, At: in.At, Until: in.At + in.Timeout,
		AtStart: !t.baseline.noted, Confirmed: in.Fault == apprecord.WatchGap,
	}
	t.Injections = append(t.Injections, added)
	if in.Fault == apprecord.WatchGap {
		t.expectGapChange(added, in.Entry)
	} else {
		t.locks.noteInjection(added)
	}
}

// IsStartInjected reports whether a fault affected a request while the application started.
func (t *Tracker) IsStartInjected() bool { return len(t.Injections) > 0 && t.Injections[0].AtStart }

// InjectedUntil returns when the last affected request is over, or 0.
func (t *Tracker) InjectedUntil() (until time.Duration) {
	for _, in := range t.Injections {
		until = max(until, in.Until)
	}
	return until
}

// ConfirmedKinds returns the kind of each request on which the fault's effect was observed.
func (t *Tracker) ConfirmedKinds(f apprecord.RequestFault) (kinds []RequestKind) {
	for _, in := range t.Injections {
		if in.Fault == f && in.Confirmed {
			kinds = append(kinds, t.KindOf(in.Kind))
		}
	}
	return kinds
}

// expectRereads makes the rule updates expect a change again, if the instance reads after each event and that read was
// dropped. A periodic read may follow one change by chance, so such a read must have followed the previous one too.
func (t *Tracker) expectRereads(h holding, w *expectedWatch, changes map[string]change, at time.Duration) {
	if len(changes) > 0 {
		w.changes, w.changed, w.previous = changes, burst{from: t.Now, until: at + maxPause}, w.changed
	}
	followsPrevious := func(b burst) bool { return b.until > w.previous.from && b.from < w.previous.until }
	for _, in := range t.Injections {
		followsChange := in.At > w.changed.from && in.At < w.changed.until
		if !in.ReadsValues || in.isReread || in.Instance != h.instance || !followsChange ||
			!slices.ContainsFunc(t.Senders(in.Kind)[h.instance].bursts, followsPrevious) {
			continue
		}
		for key, c := range w.changes {
			if in.Keys[0].Contains(key) {
				in.isReread = true
				c.after = in.At
				c.verb = "changed; it reads after each event, and that read failed"
				t.updates.expect(h, w.filter, map[string]change{key: c}, in.At)
			}
		}
	}
}
