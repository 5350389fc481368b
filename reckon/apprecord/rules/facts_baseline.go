package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A baseline is what the application held before the first fault, and is expected to hold after the last.
type baseline struct {
	noted    bool
	notedAt  time.Duration
	expected []expectedHolding
	absent   []string // describes what a scenario expects, but the application did not have
	watches  map[holding]*expectedWatch
	// mostMissing counts the expected holdings that were missing or replaced at once.
	mostMissing map[class]int
}

type expectedHolding struct {
	tenure
	pattern      string
	pinned       bool          // each instance of its service has the same, so no other can take it over
	missingSince time.Duration // 0 while it has a counterpart
}

type expectedWatch struct {
	filter   apprecord.Filter
	revision int64 // of the store, when it was last opened before the baseline
	hadKeys  bool  // at the baseline
	dropped  bool  // and not yet opened again
	openedAt time.Duration

	changes           map[string]change // of the last snapshot that had any
	changed, previous burst             // when reads count as caused by these changes, and by the ones before
}

// HasBaseline reports whether it is fixed what the application is expected to hold.
func (t *Tracker) HasBaseline() bool { return t.baseline.noted }

func (b *baseline) expectedWatches() []holding {
	return slices.SortedFunc(maps.Keys(b.watches), compareHoldings)
}

func (t *Tracker) addGap(rule apprecord.Rule, format string, args ...any) {
	if gap := fmt.Sprintf(format, args...); !slices.Contains(t.Gaps[rule], gap) {
		t.Gaps[rule] = append(t.Gaps[rule], gap)
	}
}

// noteBaseline fixes what the application is expected to hold, and returns it as events.
func (t *Tracker) noteBaseline() (events []history.Event) {
	b := &t.baseline
	if b.noted {
		return nil
	}
	*b = baseline{noted: true, watches: map[holding]*expectedWatch{}, mostMissing: map[class]int{}, notedAt: t.Now}
	var absent []expectedHolding
	if t.Config.Mode == apprecord.Scenario {
		b.expected, absent, _ = t.findExpected()
	} else {
		t.expectHeld()
	}
	t.pinSharedWatches()
	for _, e := range b.expected {
		step := apprecord.Registered
		if e.kind != apprecord.LeasedKey {
			step = apprecord.Watching
			b.watches[e.holding] = &expectedWatch{
				filter: t.ranges[e.holding].filter, hadKeys: len(t.latest.Keys[e.keys]) > 0, openedAt: e.since,
				revision: t.ranges[e.holding].revision,
			}
		}
		events = append(events, apprecord.NewHolding(step, apprecord.Holding{
			Instance: e.instance, Keys: e.keys.String(), TTL: e.ttl, Since: e.since,
		}))
	}
	maps.DeleteFunc(t.updates.pending, func(k watchedKey, _ change) bool { // only lasting watches are judged
		return b.watches[k.watch] == nil || !t.needsEarlyChange(k)
	})
	t.noteAbsent(absent)
	for _, name := range b.absent {
		events = append(events, apprecord.New(apprecord.Absent, apprecord.Whole, name))
	}
	t.noteGaps()
	return append(events, apprecord.NewBaseline(t.Config.Traced))
}

// expectHeld expects what the application has now. A survey leaves out the holdings that do not fit into Expectations.
// Each rule gets half of the room.
func (t *Tracker) expectHeld() {
	b := &t.baseline
	isSurvey := t.Config.Mode == apprecord.Survey
	size := map[apprecord.Rule]int{}
	total := map[apprecord.Rule]int{}
	kept := map[apprecord.Rule]int{}
	fits := map[class]bool{}
	for _, n := range t.tenures(t.isHeldBefore) {
		c := t.classOf(n.kind, n.keys.Key)
		rule := n.kind.Rule()
		if _, known := fits[c]; !known {
			size[rule] += len(apprecord.Expectation{Count: 1e5, Kind: c.kind, Pattern: c.pattern}.String())
			fits[c] = size[rule] <= apprecord.MaxExpectedBytes/2
		}
		if total[rule]++; !isSurvey || (fits[c] && kept[rule] < apprecord.MaxExpected/2) {
			b.expected = append(b.expected, expectedHolding{tenure: n, pattern: c.pattern})
			kept[rule] = kept[rule] + 1
		}
	}
	for rule, n := range total {
		if kept[rule] < n {
			t.addGap(rule, "it covers %d of %d %s", kept[rule], n, rule)
		}
	}
	if isSurvey {
		t.Routines, t.Period = t.findRoutines()
		if rare, _ := t.rareReads(t.Routines); len(rare) > 0 {
			t.addGap(apprecord.Polls, "it leaves out reads that were too rare in the survey: %s",
				strings.Join(rare[:min(len(rare), minFamily)], ", "))
		}
	}
}

// findExpected returns the holdings that fulfil a scenario's expectations, and those that the application lacks.
// uncertainty is for how long after the warm-up a better match may come: one with the survey's name, or one that is
// optional.
func (t *Tracker) findExpected() (found, absent []expectedHolding, uncertainty time.Duration) {
	var wanted []expectedHolding
	for _, x := range t.Config.Expected.Holdings {
		if !t.Config.IgnoresKey(x.Pattern) {
			w := expectedHolding{kind: x.Kind, pattern: x.Pattern}
			wanted = append(wanted, slices.Repeat([]expectedHolding{w}, x.Count)...)
		}
	}
	for i, n := range t.match(wanted, t.tenures(t.isHeldBefore)) {
		switch e := wanted[i]; {
		case n != nil:
			if e.tenure = *n; !matches(e.pattern, n.keys.Key) {
				e.pattern = t.classOf(n.kind, n.keys.Key).pattern
				uncertainty = max(uncertainty, minLasting)
			}
			found = append(found, e)
		case t.mayBeUnlisted(e.kind), t.Config.Ignores(e.kind.Rule()):
			uncertainty = drillLasting
		default:
			absent = append(absent, e)
		}
	}
	return found, absent, uncertainty
}

// noteAbsent notes the holdings and polls of the survey that the application lacks at the baseline. If requests have
// failed at its start, they are why, and it has lost these.
func (t *Tracker) noteAbsent(absent []expectedHolding) {
	b := &t.baseline
	if !t.IsStartInjected() {
		for _, e := range absent {
			b.absent = append(b.absent, class{e.kind, e.pattern}.describe())
		}
		for _, r := range t.Stopped(0, RequestKind.IsRead) {
			b.absent = append(b.absent, describeRoutine(r.Kind))
			t.Routines = slices.DeleteFunc(t.Routines, func(other apprecord.Routine) bool { return other == r })
		}
		b.absent = slices.Compact(b.absent)
		return
	}
	for i, e := range absent {
		lacking := maps.Clone(t.requests)
		for _, other := range b.expected {
			if other.kind == e.kind && matches(other.pattern, e.pattern) {
				delete(lacking, other.instance)
			}
		}
		e.holding = holding{onlyInstance(lacking), Range{Key: e.pattern}}
		e.missingSince = t.Now
		if e.kind == apprecord.RangeWatch {
			e.keys.End = apprecord.PrefixEnd(e.pattern)
		}
		if absent[i] = e; e.kind != apprecord.LeasedKey && b.watches[e.holding] == nil {
			b.watches[e.holding] = &expectedWatch{}
		}
	}
	b.expected = append(b.expected, absent...)
}

// onlyInstance returns the only key of the map, or else the whole application.
func onlyInstance(instances map[string]int) string {
	if names := slices.Collect(maps.Keys(instances)); len(names) == 1 {
		return names[0]
	}
	return apprecord.Whole
}

func (t *Tracker) pinSharedWatches() {
	type sharedWatch struct {
		service string
		keys    Range
		level   int
	}
	instances := map[string]int{}
	watchers := map[sharedWatch]int{}
	for name := range t.requests {
		instances[apprecord.Service(name)]++
	}
	for _, e := range t.baseline.expected {
		if e.kind != apprecord.LeasedKey {
			watchers[sharedWatch{apprecord.Service(e.instance), e.keys, e.level}]++
		}
	}
	for i, e := range t.baseline.expected {
		service := apprecord.Service(e.instance)
		n := watchers[sharedWatch{service, e.keys, e.level}]
		t.baseline.expected[i].pinned = e.kind != apprecord.LeasedKey && n > 1 && n == instances[service]
	}
}

// noteGaps notes what lies beyond the limits.
func (t *Tracker) noteGaps() {
	if t.HasUnlistedLeases() {
		t.addGap(apprecord.Registrations, "it covers %d of %d leases", apprecord.MaxLeases, len(t.latest.LeaseIDs))
	}
	if long := t.tenures(func(n tenure) bool { return !isAwaited(n) && n.aliveAt == 0 }); len(long) > 0 {
		t.addGap(apprecord.Registrations, "it leaves out keys whose leases were not renewed, such as %s with %.0f s",
			apprecord.ShowKey(t.classOf(long[0].kind, long[0].keys.Key).pattern), long[0].ttl.Seconds())
	}
	ranges := t.watchedRanges()
	if len(ranges) > apprecord.MaxRanges {
		t.addGap(apprecord.Updates, "it covers %d of %d ranges", apprecord.MaxRanges, len(ranges))
	}
	for _, r := range ranges {
		if total := t.latest.Totals[r]; total > 0 {
			t.addGap(apprecord.Updates, "it covers %d of %d keys of %s", apprecord.MaxRangeKeys, total, r)
		}
	}
}

func (t *Tracker) noteMissing(at time.Duration) {
	b := &t.baseline
	missing := map[class]int{}
	for i, n := range t.match(b.expected, t.tenures(anyTenure)) {
		e := &b.expected[i]
		isMissing := n == nil && !t.mayBeUnlisted(e.kind) && !t.isReleased(*e)
		if e.missingSince = cmp.Or(e.missingSince, at); !isMissing {
			e.missingSince = 0
		}
		// The lock of a worker's next job may come without a gap, but it need not last.
		isReplaced := n != nil && n.keys != e.keys && n.since > b.notedAt
		if c := (class{e.kind, e.pattern}); isMissing || isReplaced {
			missing[c]++
			b.mostMissing[c] = max(b.mostMissing[c], missing[c])
		}
	}
}

// Kept returns what the application has kept up ever since the baseline, and describes what it has not. After a run
// without faults, that is what other runs can expect.
func (t *Tracker) Kept() (x apprecord.Expectations, givenUp []string) {
	x = t.Config.Expected
	givenUp = slices.Clone(t.baseline.absent)
	x.Holdings = nil
	x.Routines = nil
	x.Period = 0
	x.Measured = x.Measured || t.Config.Mode == apprecord.Survey
	x.Watchers = max(x.Watchers, t.most.Watchers)
	x.Leases = max(x.Leases, t.most.Leases)
	for _, l := range t.latest.Leases {
		if t.Config.Mode == apprecord.Survey && t.isKeptUp(t.owners[l.ID], drillLasting) {
			x.LeaseTTL = max(x.LeaseTTL, l.TTL)
		}
	}
	if t.locks.longest > 0 {
		x.LockTime = max(x.LockTime, t.locks.longest.Truncate(time.Second)+time.Second)
	}
	counts := map[class]int{}
	for _, e := range t.baseline.expected {
		if counts[class{e.kind, e.pattern}]++; t.Config.Mode != apprecord.Scenario {
			x.WarmUp = max(x.WarmUp, (e.since - t.startup.began).Round(time.Second))
		}
	}
	for _, c := range slices.SortedFunc(maps.Keys(counts), compareClasses) {
		if n := counts[c] - t.baseline.mostMissing[c]; n > 0 {
			x.Holdings = append(x.Holdings, apprecord.Expectation{Count: n, Kind: c.kind, Pattern: c.pattern})
		}
	}
	for c := range t.baseline.mostMissing {
		givenUp = append(givenUp, c.describe())
	}
	for _, n := range t.startup.givenUp {
		givenUp = append(givenUp, t.classOf(n.kind, n.keys.Key).describe())
	}
	for _, r := range t.Routines {
		kept := t.keptRoutine(r)
		if kept.Instances > 0 {
			x.Routines = append(x.Routines, kept)
			x.Period = t.Period
		}
		if kept.Instances < r.Instances {
			givenUp = append(givenUp, describeRoutine(kept.Kind))
		}
	}
	return x, slices.Compact(slices.Sorted(slices.Values(givenUp)))
}

func describeRoutine(k RequestKind) string { return "the regular " + string(k) }

// describe returns text such as "the key svc/*" or "the watch of cfg/".
func (c class) describe() string {
	if c.kind == apprecord.LeasedKey {
		return "the key " + apprecord.ShowKey(c.pattern)
	}
	return "the watch of " + apprecord.ShowKey(c.pattern)
}

func compareClasses(a, b class) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.pattern, b.pattern))
}
