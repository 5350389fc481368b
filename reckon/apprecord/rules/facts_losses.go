package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A Loss is what one instance lacks of one class of holdings: some of them, or changes in a watched range.
type Loss struct {
	Instance, Keys  string
	Count, Expected int
	Since           time.Duration // when the first holding went; 0 if all are there, but have not lasted
	IsWatching      bool          // the instance still has a watch of the range
	Evidence        []apprecord.Evidence
}

// maxLosses bounds the losses of one rule in one run.
const maxLosses = 200

// losses collects one Loss for each lane.
type losses map[laneKey]*Loss

func (t *Tracker) addLoss(all losses, e expectedHolding) *Loss {
	k := laneKey{e.instance, class{e.kind, e.pattern}}
	if all[k] == nil {
		all[k] = &Loss{Instance: e.instance, Keys: e.name(), Evidence: cmp.Or(t.journal.lanes[k], new(lane)).evidence()}
	}
	all[k].Count++
	return all[k]
}

func (all losses) sorted() []*Loss {
	list := slices.SortedFunc(maps.Values(all), func(a, b *Loss) int {
		return cmp.Or(cmp.Compare(a.Instance, b.Instance), cmp.Compare(a.Keys, b.Keys), cmp.Compare(a.Count, b.Count))
	})
	return list[:min(len(list), maxLosses)]
}

func (t *Tracker) isBack(n tenure) bool { return n.isHeld(t.MinHoldingTime(), t.Since()) }

// mayBeBack reports whether the tenure is back, or began in time and has yet to pass the test.
func (t *Tracker) mayBeBack(n tenure) bool {
	return t.isBack(n) || (!n.orphaned && n.since <= t.Deadline())
}

// Expects reports whether the baseline has holdings of the rule.
func (t *Tracker) Expects(rule apprecord.Rule) bool {
	return slices.ContainsFunc(t.expectedBack(), func(e expectedHolding) bool { return e.kind.Rule() == rule })
}

// Lost returns the rule's holdings that are not back. isUntested says that others may be, but have yet to last.
func (t *Tracker) Lost(rule apprecord.Rule) (_ []*Loss, isUntested bool) {
	all := losses{}
	expected := t.expectedBack()
	back := t.match(expected, t.tenures(t.isBack))
	totals := map[laneKey]int{}
	for _, e := range expected {
		totals[laneKey{e.instance, class{e.kind, e.pattern}}]++
	}
	for i, n := range t.match(expected, t.tenures(t.mayBeBack)) {
		e := expected[i]
		if e.kind.Rule() != rule || t.awaitedDeletion(e) {
			continue
		}
		if isUntested = isUntested || back[i] == nil; n == nil {
			l := t.addLoss(all, e)
			l.Expected = totals[laneKey{e.instance, class{e.kind, e.pattern}}]
			l.Since = cmp.Or(l.Since, e.missingSince)
			l.IsWatching = t.Config.Traced && t.isWatching(e.holding)
		}
	}
	return all.sorted(), isUntested
}

// awaitedDeletion reports whether the holding is the watch of one key that is gone, as a lock's waiter has it.
func (t *Tracker) awaitedDeletion(e expectedHolding) bool {
	keys, listed := t.latest.Keys[e.keys]
	return e.kind == apprecord.KeyWatch && t.baseline.watches[e.holding].hadKeys && listed && len(keys) == 0
}

func (t *Tracker) isWatching(h holding) bool {
	r := t.ranges[h]
	return r != nil && len(r.levels) > 0 && t.mayBeBack(r.levels[0].tenure)
}

// MissedChanges leaves out the ranges that an instance no longer watches. They may have moved to a new leader, and
// otherwise they are Lost.
func (t *Tracker) MissedChanges() []*Loss {
	all := losses{}
	watches := map[holding]expectedHolding{}
	for _, e := range t.baseline.expected {
		if e.kind != apprecord.LeasedKey {
			watches[e.holding] = e
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(t.updates.pending), func(a, b watchedKey) int {
		return cmp.Or(compareHoldings(a.watch, b.watch), cmp.Compare(a.key, b.key))
	}) {
		e := watches[k.watch]
		c := t.updates.pending[k]
		if !t.baseline.noted {
			e = expectedHolding{holding: k.watch, pattern: k.watch.keys.Key}
		}
		if t.isReleased(expectedHolding{holding: k.watch, kind: watchKind(k.watch.keys)}) {
			continue
		}
		if !t.isWatching(k.watch) || (!t.baseline.noted && !t.needsEarlyChange(k)) {
			continue
		}
		if l := t.addLoss(all, e); l.Count <= firstNotes {
			text := fmt.Sprint(apprecord.ShowKey(k.key), " ", cmp.Or(c.verb, "changed"))
			l.Evidence = append(l.Evidence, apprecord.Evidence{At: c.at, Text: text})
		}
	}
	return all.sorted()
}

// Changes returns how many changes have reached their instances, how many have not, and the longest delay.
func (t *Tracker) Changes() (delivered, pending int, delay time.Duration) {
	return t.updates.delivered, len(t.updates.pending), t.updates.longestDelay
}

// Leadership is who leads a service.
type Leadership struct {
	Leaders []string
	Since   time.Duration // when it last had exactly one, or else when it was first probed
	probes  lane
}

// Evidence returns the first and the last changes.
func (l Leadership) Evidence() []apprecord.Evidence { return l.probes.evidence() }

func (t *Tracker) setLeaders(service string, leaders []string, at time.Duration) {
	l, known := t.Leaders[service]
	if known && slices.Equal(l.Leaders, leaders) {
		return
	}
	if !known || len(l.Leaders) == 1 {
		l.Since = at
	}
	l.Leaders = leaders
	l.probes.add(at, "--app-leader shows "+cmp.Or(strings.Join(leaders, " and "), "no instance")+" in the lead")
	t.Leaders[service] = l
}
