package validity

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A phaseChecker checks the phases, and the numbers and names in events.
type phaseChecker struct {
	*runRecord
	*defectList
}

// phaseNames returns the phases of a run of the plan, in order. If the cluster did not settle, workers may not
// finish, and the data may not be read. The consistency checks decide whether the store is to blame.
func (c *phaseChecker) phaseNames() []history.PhaseName {
	all := history.Phases()
	final := slices.Index(all, history.PhaseFinal)
	names := slices.Clone(all[:final])
	for _, w := range c.plan.Launchers() {
		if _, finished := c.phaseStart[history.FinishPhase(w.Name)]; c.settled || (c.partial && finished) {
			names = append(names, history.FinishPhase(w.Name))
		}
	}
	if c.settled || c.partial {
		return append(names, all[final:]...)
	}
	return append(names, history.PhaseDone)
}

// checkPhases checks that every phase was entered once, in order, and that the load lasted as planned.
func (c *phaseChecker) checkPhases() {
	var got []history.PhaseName
	for _, e := range byTime(c.eventsOf(history.Phase)) {
		got = append(got, e.PhaseName())
	}
	if want := c.phaseNames(); !slices.Equal(got, want) {
		c.recordDefect(Phases, "the run went through %s; its plan has %s", joinPhases(got), joinPhases(want))
	}
	if overrun := c.phaseStart[history.PhaseDrain] - c.loadEnd; overrun < 0 || overrun > c.maxLateness() {
		c.recordDefect(Phases, "the load ended at %s, planned are %v",
			c.loadTime(c.phaseStart[history.PhaseDrain]), c.plan.Options.Duration)
	}
	lastPhase := c.done - max(c.phaseStart[history.PhaseCollect], c.phaseStart[history.PhaseSettle])
	allowed := c.plan.Bounds.Final + c.plan.LiftedTimeout() // no first wait is longer
	if len(c.eventsOf(history.Lifted)) > 0 {
		allowed += c.plan.LiftedTimeout()
	}
	if lastPhase > allowed {
		c.harnessDefect(Phases, "the run ended %v after its last phase began; it has %v",
			lastPhase, allowed)
	}
	for _, e := range c.eventsOf(history.Phase) {
		if epoch, ok := e.Epoch(); ok && (epoch.Year() < 2000 || epoch.Year() > 2200) {
			c.harnessDefect(Phases, "the run began in the year %d", epoch.Year())
		}
		if _, ok := e.Epoch(); ok != (e.Subject == "build") {
			c.harnessDefect(Phases, "the wall clock's time of the epoch belongs to phase build alone; %s has it: %v",
				e.Subject, ok)
		}
	}
	settled := len(c.eventsOf(history.Settled))
	unsettled := len(c.eventsOf(history.Unsettled))
	if settled+unsettled != 1 {
		c.harnessDefect(Phases, "the record says %d times that the cluster settled, and %d times that it did not",
			settled, unsettled)
	}
	for _, e := range c.history.Events {
		if e.At < 0 || (e.At > c.done && e.Kind != history.Captured) {
			c.harnessDefect(Phases, "event %q of %q is of %v, outside the run", e.Kind, e.Subject, e.At)
		}
	}
}

// countFields lists the event fields that hold a count, revision, hash or term. They must be non-negative integers that
// a float64 holds exactly.
var countFields = map[history.EventKind][]string{
	history.Phase:     {"ops", "changes", "passes", "notices"},
	history.Injected:  {"strike", "tries"},
	history.Healed:    {"strike"},
	history.Triggered: {"strike"},
	history.Verified:  {"strike"},
	history.Held:      {"strike"},
	history.Released:  {"strike"},
	history.Degraded:  {"strike"},
	history.Restored:  {"strike"},
	history.Leads:     {"term"},
	history.Served:    {"strike"},
	history.Settled:   {"members"},
	history.Hash:      {"hash", "revision"},
	history.Collected: {"changes", "revision"},
	history.Compacted: {"revision"},
	history.Salvaged:  {"revision", "bump"},
	history.Links:     {"packets", "lost", "cut", "overflow"},
	history.Path:      {"packets", "lost", "cut", "overflow", "duplicated", "corrupted", "reordered"},
	history.Probe:     {"sent", "lost", "fewest", "most"},
	history.Probed:    {"paths", "probed", "packets"},
	history.Driver:    {"offered"},
	history.Captured:  {"packets", "bytes", "dropped", "unwritten"},
}

// isOptionalCount reports whether the event may lack the count. Examples are the term when no node leads, the bounds of
// a path that has none, and counters that a fabric does not keep.
func isOptionalCount(e history.Event, name string) bool {
	switch e.Kind {
	case history.Phase:
		return !e.Begins(history.PhaseDone) || name == "notices" // which records of earlier releases lack
	case history.Leads:
		return e.Subject == ""
	case history.Settled: // the record may predate serving probes
		return true
	case history.Probe:
		return name == "fewest" || name == "most"
	case history.Path:
		return name == "duplicated" || name == "corrupted" || name == "reordered"
	case history.Captured:
		return name == "unwritten"
	case history.Salvaged:
		return name == "bump"
	}
	return false
}

// checkNumbers checks that counts are whole numbers and that no number is infinite or NaN.
func (c *phaseChecker) checkNumbers() {
	const maxExact = 1 << 53 // a float64 holds every integer up to this one
	for _, e := range c.history.Events {
		for _, name := range countFields[e.Kind] {
			v, present := e.Data[name]
			countsNotices := name == "notices" && e.Begins(history.PhaseDone) && len(c.history.Notices) > 0
			switch {
			case !present && isOptionalCount(e, name) && !countsNotices:
			case !present:
				c.harnessDefect(Numbers, "event %q of %q has no %s", e.Kind, e.Subject, name)
			case v < 0 || v > maxExact || v != math.Trunc(v):
				c.harnessDefect(Numbers, "event %q of %q has %s %v, which counts nothing", e.Kind, e.Subject, name, v)
			}
		}
		for name, v := range inOrder(e.Data) {
			if math.IsNaN(v) || math.IsInf(v, 0) {
				c.harnessDefect(Numbers, "event %q of %q has %s %v", e.Kind, e.Subject, name, v)
			}
		}
		c.checkPercentages(e)
	}
}

// checkPercentages checks that the percentages in a noise sample are between 0 and 100, allowing for rounding.
func (c *phaseChecker) checkPercentages(e history.Event) {
	if e.Kind != history.Noise {
		return
	}
	for name, v := range inOrder(e.Sample()) {
		if strings.HasSuffix(name, "_pct") && (v < -1 || v > 101) {
			c.harnessDefect(Numbers, "the machine's noise has %s %v", name, v)
		}
	}
}

// checkPlaces checks that events are of known kinds and name hosts, faults, paths and passes of the plan.
func (c *phaseChecker) checkPlaces() {
	injections := len(c.plan.Injections)
	for _, e := range c.history.Events {
		if what := strayField(e); what != "" {
			c.harnessDefect(Places, "event %q of %q has %s, which events of its kind do not", e.Kind, e.Subject, what)
		}
		switch e.Kind {
		case history.Up, history.Down, history.Leads, history.Metrics:
			c.checkInPhase(Places, e, history.PhaseStart, history.PhaseDone)
		case history.Driver:
			c.checkInPhase(Places, e, history.PhaseLoad, history.PhaseSettle)
		case history.Collected:
			c.checkInPhase(Places, e, history.PhaseCollect, history.PhaseDone)
		case history.Hash:
			from := history.PhaseCollect
			if c.plan.Options.HashEvery > 0 {
				from = history.PhaseLoad
			}
			c.checkInPhase(Places, e, from, history.PhaseDone)
		}
		if !c.hasValidSubject(e) {
			c.harnessDefect(Places, "event %q names %q, which the plan does not have", e.Kind, e.Subject)
		}
		if e.Region != "" && !slices.Contains(slices.Collect(maps.Values(c.plan.Setting.Regions)), e.Region) {
			c.harnessDefect(Places, "event %q names the region %q, which the plan does not have", e.Kind, e.Region)
		}
		_, given := e.Data["strike"]
		if n, ok := e.InjectionNumber(); given && (!ok || n >= injections) {
			c.harnessDefect(Places, "event %q of %q belongs to fault %v of %d",
				e.Kind, e.Subject, e.Data["strike"], injections)
		}
	}
}

// strayField describes a field of the event that does not apply to its kind. It returns "" if there is none.
func strayField(e history.Event) string {
	hasState := e.Kind == history.Held || e.Kind == history.Released
	hasOverlay := e.Kind == history.Degraded || e.Kind == history.Restored
	hasStep := e.Kind == history.Worked || e.Kind == history.KubernetesKind || e.Kind == apprecord.Kind
	switch {
	case e.End != "" && e.Kind != history.Verified:
		return "an end"
	case e.State != "" && !hasState:
		return "a state"
	case e.Pass != "" && e.Kind != history.Worked, e.Step != "" && !hasStep:
		return "a part in a pass"
	case len(e.Overlay) > 0 && !hasOverlay:
		return "an overlay"
	case e.Region != "" && e.Kind != history.Injected:
		return "a region"
	}
	return ""
}

// isNodeFault reports whether the state is a disk fault or another node fault that real nodes support.
func isNodeFault(s history.State) bool {
	return reckon.IsDiskFault(string(s)) || strings.HasPrefix(string(s), reckon.LimitsPrefix) || s == history.State(reckon.LogUnread)
}

// isFaultTarget reports whether node faults can act on the name: a member, a server in its place, or the host of an
// application or a worker.
func (c *phaseChecker) isFaultTarget(name string) bool {
	if s := c.plan.Setting; (s.HasApp || s.HasTrees) && c.isClient(name) {
		return true
	}
	standsIn := func(member string) bool { return c.plan.ActualTarget(member) == name }
	return c.isMember(name) || slices.ContainsFunc(c.plan.Setting.Nodes, standsIn)
}

// hasValidSubject reports whether the event is of a known kind and has a subject that is valid for that kind.
func (c *phaseChecker) hasValidSubject(e history.Event) bool {
	isValid, isKnown := subjectRules[e.Kind]
	return isKnown && isValid(c, e)
}

// subjectRules has, for each known kind of event, the rule that its subject must meet.
var subjectRules = map[history.EventKind]func(*phaseChecker, history.Event) bool{
	history.Up:                  namesNode,
	history.Down:                namesNode,
	history.Metrics:             namesNode,
	history.Hash:                namesNode,
	history.Collected:           namesNode,
	history.Served:              namesNode,
	history.Defragmented:        namesNode,
	history.Salvaged:            namesNode,
	history.RejoinProbeKind:     namesNode,
	flushtime.Kind:              namesNode,
	resources.UnreachedKind:     namesNode,
	answers.WatchDisorderedKind: namesNode,
	answers.WatchStalledKind:    namesNode,

	history.SnapshotOpenedKind:   namesNode,
	history.SnapshotDamagedKind:  namesNode,
	history.SnapshotUnopenedKind: namesNode,
	history.MemberStepKind:       namesNode,
	history.MemberListKind:       namesNode,
	history.InitialDataKind:      namesNode,

	history.Held:           namesHeldTarget,
	history.Released:       namesHeldTarget,
	history.Settled:        namesSettledLeader,
	history.Leads:          namesNodeOrNothing,
	history.Verified:       namesVerifiedTarget,
	history.Worked:         namesClient,
	history.Driver:         namesClient,
	history.Captured:       namesHost,
	history.HashFailedKind: namesHashedNode,
	history.Compacted:      namesCompactedNode,
	apprecord.Kind:         namesPartOfApp,

	history.Links:          namesAnything,
	history.KubernetesKind: namesAnything,
	history.Lifted:         namesAnything,

	// Other checks compare these subjects with the plan.
	history.Phase:          namesAnything,
	history.Injected:       namesAnything,
	history.Triggered:      namesAnything,
	history.Healed:         namesAnything,
	history.Path:           namesAnything,
	history.Probe:          namesAnything,
	plan.RepeatSkippedKind: namesAnything,

	history.Noise:     namesNothing,
	history.Probed:    namesNothing,
	history.Degraded:  namesNothing,
	history.Restored:  namesNothing,
	history.Unsettled: namesNothing,
	link.TrafficKind:  namesNothing,
	link.BacklogKind:  namesNothing,
}

func namesAnything(_ *phaseChecker, e history.Event) bool { return e.Subject != "" }

func namesNothing(_ *phaseChecker, e history.Event) bool { return e.Subject == "" }

func namesNode(r *phaseChecker, e history.Event) bool { return r.isMember(e.Subject) }

func namesNodeOrNothing(r *phaseChecker, e history.Event) bool {
	return e.Subject == "" || r.isMember(e.Subject)
}

func namesClient(r *phaseChecker, e history.Event) bool { return r.isClient(e.Subject) }

func namesHost(r *phaseChecker, e history.Event) bool {
	return slices.ContainsFunc(r.plan.Hosts, func(h plan.Host) bool { return h.Name == e.Subject })
}

// namesHeldTarget also requires a state that the cluster supports. A simulated one supports any.
func namesHeldTarget(r *phaseChecker, e history.Event) bool {
	isRealState := e.State == history.Dead || e.State == history.Paused || isNodeFault(e.State)
	isSimulatedState := r.plan.Simulated && e.State != ""
	isSupported := isRealState || isSimulatedState
	return isSupported && r.isFaultTarget(e.Subject)
}

func namesSettledLeader(r *phaseChecker, e history.Event) bool {
	hasNoLeader := e.Subject == "" && r.plan.Setting.Leaderless
	return hasNoLeader || r.isMember(e.Subject)
}

// namesVerifiedTarget also requires that the event says which end of the injection was verified.
func namesVerifiedTarget(r *phaseChecker, e history.Event) bool {
	isKnownEnd := e.End == history.EndInjected || e.End == history.EndHealed
	if !isKnownEnd {
		return false
	}
	isNetwork := e.Subject == "" || e.Subject == "links"
	return isNetwork || r.isFaultTarget(e.Subject) || r.isClient(e.Subject)
}

func namesHashedNode(r *phaseChecker, e history.Event) bool {
	return r.plan.Options.HashEvery > 0 && r.isMember(e.Subject)
}

func namesCompactedNode(r *phaseChecker, e history.Event) bool {
	return r.plan.Options.CompactEvery > 0 && r.isMember(e.Subject)
}

func namesPartOfApp(r *phaseChecker, e history.Event) bool {
	return r.plan.Setting.HasApp && e.Subject != ""
}

func joinPhases(phases []history.PhaseName) string {
	var names []string
	for _, phase := range phases {
		names = append(names, string(phase))
	}
	return strings.Join(names, ", ")
}
