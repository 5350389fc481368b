package resultstest

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/results"
)

// recovered returns the longest outage after the injection, or the one without an end, and how long it took, at least,
// from when the injection acted or was healed; where there was none, the longest gap, and its length. It is for runs
// with one injection.
func (rc *recount) recovered(k *recountedInjection) (a away, took time.Duration, outage bool) {
	all, floor := rc.findGaps(rc.served)
	since := func(a away) time.Duration {
		at, _ := rc.cause(k, a, floor)
		if a.outage && rc.inPause(k, a) {
			return k.acted
		}
		if at < a.from-floor || at > a.from+floor/2 {
			at = a.from
		}
		return at
	}
	var before away // an outage in which the injection acted
	for _, b := range all {
		if b.to <= k.acted {
			continue
		} else if b.outage && b.from < k.acted-floor/2 {
			before = b
			continue
		}
		now := b.outage
		this := b.to - since(b)
		if now && outage && b.open { // however long the others were
			a = b
			took = max(took, this)
		} else if now && !outage || now == outage && (outage && this > took || !outage && b.length() > a.length()) {
			a = b
			took = this
			outage = now
		}
	}
	if before.to > 0 && (!outage || !a.open && before.to-k.acted > took) {
		return before, before.to - k.acted, true
	}
	if !outage && !(a.open && 3*a.length() >= floor) { // an outage may have begun as the load ended
		took = a.length()
	}
	return a, took, outage
}

// inPause reports whether the injection took the leader or the majority in a pause of the load, and lasted until the outage that followed.
func (rc *recount) inPause(k *recountedInjection, a away) bool {
	last := never
	for _, o := range rc.load {
		if at := turn(o); rc.served(o) && !o.Serializable && at < a.from && (last == never || at > last) {
			last = at
		}
	}
	paused := rc.info.InFlight == 0 && last < k.acted && last <= a.from-time.Second
	return paused && (rc.s.Injections[0].TookLeader || rc.s.Injections[0].TookMajority) &&
		k.acted < a.from && a.from < k.healed
}

// cause returns when the injection acted, or was healed if the outage belongs to that. It is for runs with one
// injection.
func (rc *recount) cause(k *recountedInjection, a away, floor time.Duration) (at time.Duration, heal bool) {
	if k.healed < rc.end && a.from >= k.healed-floor/2 && a.from-k.acted > floor/2 {
		return k.healed, true
	}
	return k.acted, false
}

// cutShort reports whether the load ended in a wait that may have become an outage of the injection.
func (rc *recount) cutShort(k *recountedInjection, a away) bool {
	_, floor := rc.findGaps(rc.served)
	at, _ := rc.cause(k, a, floor)
	return a.open && 3*a.length() >= floor && a.from-at <= floor
}

// recoveries recounts how long service took to come back from the injection of a run with one.
func (rc *recount) recoveries() {
	u := rc.s.Unavailability
	for i, r := range u.Recoveries {
		if r.Took == nil {
			continue
		}
		rc.same(fmt.Sprintf("injection %d is censored", i+1), u.Censored[i], r.Kind == results.NotRecovered)
		rc.same(fmt.Sprintf("injection %d has a time to recover", i+1), u.TTR[i] != nil, !u.Censored[i])
		if u.TTR[i] != nil {
			rc.is(fmt.Sprintf("the time to recover from injection %d", i+1), *u.TTR[i], *r.Took)
		}
	}
	k := rc.injections[0]
	if len(rc.load) == 0 || len(u.Recoveries) != 1 || k == nil {
		return
	}
	a, took, outage := rc.recovered(k)
	back := u.Recoveries[0]
	if back.Took == nil {
		rc.same("nothing was felt of the injection", a.length(), time.Duration(0))
		return
	}
	rc.is("the time to recover", *back.Took, millis(took))
	switch {
	case a.open && outage, rc.cutShort(k, a):
		rc.same("the recovery", back.Kind, results.NotRecovered)
	case outage:
		rc.same("the recovery is of an outage", back.Kind != results.RecoveredNoOutage && back.Kind != results.NotRecovered, true)
	default:
		rc.same("the recovery", back.Kind, results.RecoveredNoOutage)
	}
	if back.AfterHeal != nil {
		rc.is("service after the heal", *back.AfterHeal, millis(rc.afterHeal(a, k)))
	}
}

// afterHeal returns how long after the heal service came back. An outage that began more than the length of the
// shortest one later counts by itself.
func (rc *recount) afterHeal(a away, k *recountedInjection) time.Duration {
	if _, floor := rc.findGaps(rc.served); a.from-k.healed > floor {
		return a.length()
	}
	return a.to - k.healed
}
