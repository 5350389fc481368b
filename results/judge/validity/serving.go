package validity

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// checkServing checks the serving probes. A member that is recorded as serving again must have answered at that time,
// at the recorded delay after the heal. If the cluster settled because every member served, each must have answered
// probes.
func (l *leaderChecker) checkServing() {
	answered := map[time.Duration][]string{} // by the time of a Served event: the members that answered at that time
	for _, e := range l.eventsOf(history.Served) {
		answered[e.At] = nil
	}
	finalProbes := map[string]map[history.Kind]bool{} // by member: the kinds of probe that it answered after the load
	for _, o := range l.history.Each() {
		l.checkServingKey(o)
		if o.Outcome != history.OK || (o.Stage != history.Probing && o.Stage != history.Load) {
			continue
		}
		if members, ok := answered[o.Return]; ok {
			answered[o.Return] = append(members, o.Via)
		}
		if o.Stage == history.Probing && o.Return >= l.phaseStart[history.PhaseDrain] {
			if finalProbes[o.Via] == nil {
				finalProbes[o.Via] = map[history.Kind]bool{}
			}
			finalProbes[o.Via][o.Kind] = true
		}
	}
	probed := len(finalProbes) > 0 // older records have no serving probes
	if !l.plan.Simulated {         // its probes are not recorded
		l.checkRecoveries(answered, probed)
	}
	if probed {
		l.checkFinalProbes(finalProbes)
	}
}

// checkServingKey checks that exactly the probes use the reserved key. A probe reads it through a member, or writes it
// while the cluster settles.
func (l *leaderChecker) checkServingKey(o *history.Op) {
	if o.Stage != history.Probing {
		if o.Key == history.ServingKey {
			l.recordDefect(Serving, "%s is of the reserved key, and no probe", o)
		}
		return
	}
	if o.Key != history.ServingKey || o.Via == "" {
		l.recordDefect(Serving, "%s asks whether a member serves, through %q", o, o.Via)
	}
	if o.Kind != history.Write {
		return
	}
	if o.Outcome == history.OK && l.settled && !l.badWatch && !l.inChangeLog(o) {
		l.storeDefect(Serving, o.Via+" acknowledged a write that differs from the store's history",
			"%s is not in the store's account as it was written", o)
	}
	if o.Call < l.phaseStart[history.PhaseSettle] {
		l.recordDefect(Serving, "%s is a write of the reserved key, before the cluster was to settle", o)
	}
}

// checkFinalProbes checks that every member of a settled cluster answered a read, and a write unless probes only read.
func (l *leaderChecker) checkFinalProbes(answered map[string]map[history.Kind]bool) {
	for _, e := range l.eventsOf(history.Settled) {
		if e.Members() != len(l.plan.Setting.Nodes) {
			l.harnessDefect(Serving,
				"%d members are recorded as serving when the cluster had settled, and there are %d",
				e.Members(), len(l.plan.Setting.Nodes))
		}
		for _, m := range l.plan.Setting.Nodes {
			got := answered[m]
			if !got[history.Read] || (!got[history.Write] && !reckon.SystemInfoOf(l.plan.System).Serving.ReadOnly) {
				l.harnessDefect(Serving, "%s is recorded as serving when the cluster had settled, "+
					"and no client was answered a read and a write through it alone", m)
			}
		}
	}
}

// inChangeLog reports whether the change log has the write. It returns true if there is no log to rely on.
func (l *leaderChecker) inChangeLog(o *history.Op) bool {
	if len(l.history.Changes) == 0 || SplicedLog(l.plan, l.history) {
		return true
	}
	return slices.ContainsFunc(l.history.Changes, func(c history.Change) bool {
		return c.Key == o.Key && c.Revision == o.Revision && c.Value == history.Abridge(o.Value)
	})
}

// checkRecoveries checks that every member that a fault held and released is recorded once as serving again.
func (l *leaderChecker) checkRecoveries(answered map[time.Duration][]string, probed bool) {
	type heal struct {
		injection int
		member    string
	}
	got := map[heal]int{}
	for _, e := range l.eventsOf(history.Served) {
		l.checkRecovery(e, answered)
		n, _ := e.InjectionNumber()
		got[heal{n, e.Subject}]++
	}
	byFault := func(a, b heal) int {
		return cmp.Or(cmp.Compare(a.injection, b.injection), cmp.Compare(a.member, b.member))
	}
	for _, h := range slices.SortedFunc(maps.Keys(got), byFault) {
		if got[h] > 1 {
			l.harnessDefect(Serving, "%s is recorded %d times as serving again after fault %d",
				h.member, got[h], h.injection+1)
		}
	}
	if !probed || !l.settled {
		return
	}
	for n, f := range inOrder(l.faults) {
		for _, e := range f.released {
			// A server that was held in place of a member is not probed.
			if l.isMember(e.Subject) && got[heal{n, e.Subject}] == 0 {
				l.harnessDefect(Serving, "fault %d released %s, which is not recorded as serving again", n+1, e.Subject)
			}
		}
	}
}

// healTimeSlack is how far apart an event and the heal from which it counts may be recorded.
const healTimeSlack = 10 * time.Millisecond

// checkRecovery compares a member's Served event with the responses through that member and with the fault's heal.
func (l *leaderChecker) checkRecovery(e history.Event, answered map[time.Duration][]string) {
	n, _ := e.InjectionNumber()
	if !slices.Contains(answered[e.At], e.Subject) {
		l.harnessDefect(Serving, "%s is recorded as serving again at %s, when no client was answered through it",
			e.Subject, l.loadTime(e.At))
	}
	f := l.faults[n]
	if f == nil || len(f.healed) != 1 {
		l.harnessDefect(Serving, "%s is recorded as serving again after fault %d, which was not healed", e.Subject, n+1)
		return
	}
	after, given := e.Data["after_s"]
	matches := func(h history.Event) bool {
		return math.Abs(max(0, e.At-h.At).Seconds()-after) < healTimeSlack.Seconds()
	}
	if heals := slices.Concat(f.released, f.restored, f.healed); !given || !slices.ContainsFunc(heals, matches) {
		l.harnessDefect(Serving, "%s is recorded as serving again %v after fault %d was healed, at %s; that was at %s",
			e.Subject, e.After(), n+1, l.loadTime(e.At), l.loadTime(f.healed[0].At))
	}
}
