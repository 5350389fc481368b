package numbers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// An injectionLog has the fault injections of a run, as planned and as recorded.
type injectionLog struct {
	rec           *record
	injections    []results.Injection   // by fault number
	verifications map[int]*verification // by fault number
}

// verification records whether a fault's injection and its heal were observed.
type verification struct {
	injected, healed bool
	tooShort         bool // it ended before the observation could tell
}

// readInjections combines the recorded injections with the planned ones. A fault's number is its index in the plan.
func readInjections(r *record) *injectionLog {
	injections := make([]results.Injection, len(r.Info.Planned))
	for i, p := range r.Info.Planned {
		injections[i] = results.Injection{
			Fault: p.Fault, Name: p.Name, Planned: [2]float64{Seconds(p.From), Seconds(p.To)},
			Entry: p.Entry, Prepares: p.Prepares, Continues: p.Continues, AllNodes: p.AllNodes,
		}
	}
	verifications := map[int]*verification{}
	for _, e := range r.H.Events {
		switch e.Kind {
		case history.Injected, history.Triggered, history.Healed, history.Verified, history.Missed, history.Served,
			plan.RepeatSkippedKind:
		default:
			continue
		}
		if i, ok := e.InjectionNumber(); ok {
			for len(injections) <= i {
				injections = append(injections, results.Injection{})
			}
			if verifications[i] == nil {
				verifications[i] = &verification{}
			}
			addFaultEvent(r, e, &injections[i], verifications[i])
		}
	}
	for i := range injections {
		injections[i].Traits = trait.ToRecord(injections[i].Fault)
	}
	for i, v := range verifications {
		if injections[i].Control { // it has no effect to observe
			*v = verification{injected: true, healed: injections[i].Healed != nil}
		}
		injections[i].Verified = v.injected && v.healed && !v.tooShort && injections[i].Missed == ""
	}
	injected := &injectionLog{rec: r, injections: injections, verifications: verifications}
	verifySpikes(r, injected)
	return injected
}

// faultStarts returns the times at which an injection began while no other was active, in order. It ignores those that
// are shorter than any outage, or else a harmless cut could divide one.
func (l *injectionLog) faultStarts() (starts []time.Duration) {
	var active []Span
	for _, k := range l.injections {
		if !k.TookEffect() {
			continue
		}
		at := Span{From: l.rec.instantAt(*k.Acted), To: l.rec.LoadEnd}
		if k.Healed != nil {
			at.To = l.rec.instantAt(*k.Healed)
		}
		if at.To-at.From >= history.MinOutageMillis*time.Millisecond {
			active = append(active, at)
		}
	}
	slices.SortFunc(active, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	var healed time.Duration
	for i, at := range active {
		if i == 0 || at.From > healed {
			starts = append(starts, at.From)
		}
		healed = max(healed, at.To)
	}
	return starts
}

// addFaultEvent copies what one event says about an injection into s and v.
func addFaultEvent(r *record, e history.Event, s *results.Injection, v *verification) {
	switch e.Kind {
	case history.Injected:
		in := e.Injection()
		s.Fault = cmp.Or(s.Fault, in.Fault)
		s.Detail = in.Target
		s.InEffect = new(r.Since(e.At))
		s.Acted = new(r.Since(e.At - in.Took))
		s.Marked = e.Marked()
		s.Ineffective = in.Ineffective
		s.Control = in.Control
		if s.Planned == [2]float64{} {
			s.Planned = [2]float64{in.PlannedFrom.Seconds(), in.PlannedTo.Seconds()}
		}
	case history.Triggered:
		s.Triggered = new(r.Since(e.At))
		s.Seen = append(s.Seen, fmt.Sprintf("%.3f s: %s", r.Since(e.At), e.Detail))
	case history.Healed:
		s.Fault = cmp.Or(s.Fault, e.Subject)
		s.Healed = new(r.Since(e.At))
		s.StillDown = stillDown(r.H, e)
	case history.Served:
		again := results.ServedAgain{Member: e.Subject, At: r.Since(e.At), After: Seconds(e.After())}
		s.Served = slices.DeleteFunc(s.Served, func(x results.ServedAgain) bool { return x.Member == e.Subject })
		s.Served = append(s.Served, again)
	case plan.RepeatSkippedKind:
		s.Skipped = true
	case history.Missed:
		s.Fault = cmp.Or(s.Fault, e.Subject)
		s.Missed = cmp.Or(e.Detail, "no reason was given")
		s.Stopped = e.Stopped()
		if ago := e.Attempt(); ago > 0 {
			s.Tried = new(r.Since(e.At - ago))
		}
	case history.Verified:
		s.Seen = append(s.Seen, fmt.Sprintf("%.3f s: %s", r.Since(e.At), e.Detail))
		s.Reclaimed = cmp.Or(e.Reclaimed(), s.Reclaimed)
		v.injected = v.injected || e.End == history.EndInjected
		v.tooShort = v.tooShort || e.TooShort()
		v.healed = v.healed || e.End == history.EndHealed
	}
}

// restartGrace is how long after the marked end of a fault a node may take to answer again. The end is marked before
// --heal-cmd runs, and a node needs time to start and to be asked.
const restartGrace = 5 * time.Second

// stillDown returns the nodes that did not answer at the marked end of a fault, nor within restartGrace after it.
func stillDown(h *history.History, end history.Event) (nodes []string) {
	for _, node := range end.StillDown() {
		cameBack := func(e history.Event) bool {
			return e.Kind == history.Up && e.Subject == node && e.At >= end.At && e.At <= end.At+restartGrace
		}
		if !slices.ContainsFunc(h.Events, cameBack) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// addFaultTargets sets what each injection did, and to which hosts.
func addFaultTargets(r *record, injections []results.Injection, state *faultState) {
	for i, action := range faultActions(r) {
		if i >= len(injections) {
			continue
		}
		injections[i].Action = action
		if injections[i].Has(reckon.Regional) && action.Kind != results.Partitioned {
			// The region may have a single node.
			action.Region = r.Info.Regions[action.Hosts[0]]
		}
		if r.Info.Fronted && !slices.Contains(state.members, action.Hosts[0]) && action.Kind != results.Partitioned {
			// It hit the front servers, not the members that it chose.
			injections[i].Detail = string(action.Kind) + " " + strings.Join(action.Hosts, ", ")
		}
	}
	addCutRegions(r, injections)
	for i, hosts := range impairedHosts(r) {
		if i < len(injections) && len(hosts) > 0 {
			injections[i].LinksOf = hosts
		}
	}
}

// addCutRegions gives each partition the region that its fault was aimed at, which may be the larger side.
func addCutRegions(r *record, injections []results.Injection) {
	for _, e := range r.H.Events {
		i, isNumbered := e.InjectionNumber()
		if e.Kind != history.Injected || !isNumbered || !injections[i].Has(reckon.Regional) {
			continue
		}
		if action, region := injections[i].Action, e.Injection().Region; action != nil && region != "" {
			action.Region = region
			action.RegionIsFrom = r.Info.Regions[action.Hosts[0]] != region
		}
	}
}

// addFaultEffects copies the results of replayFaults to the injections.
func addFaultEffects(r *record, injections []results.Injection, state *faultState) {
	for i, effect := range state.effects {
		if i >= len(injections) {
			continue // it acted, but was never recorded as injected
		}
		s := &injections[i]
		s.Impaired = effect.faultedMembers
		s.Restarted = effect.restarted
		s.TookLeader = effect.tookLeader
		s.TookMajority = effect.tookMajority
		s.ImpairedLeader = effect.hitLeader
		s.Redundant = effect.redundant
		s.Clock = effect.clockOnly
		s.Clients = effect.hitClients
		s.Nothing = effect.emptyOverlay && !effect.acted
		if effect.leaderBackAt > 0 {
			s.LeaderBack = new(r.Since(effect.leaderBackAt))
		}
		if effect.exitedAt > 0 {
			s.Felled = new(r.Since(effect.exitedAt))
		}
	}
}

// Observed reports whether the fault with that number was observed in effect, and whether its heal was observed.
func (inj *injectionLog) Observed(injection int) (injected, healed bool) {
	if v := inj.verifications[injection]; v != nil {
		return v.injected, v.healed
	}
	return false, false
}

// FaultSpans returns when each injection began and ended, in seconds since the load started.
func (inj *injectionLog) FaultSpans() (all [][2]float64) {
	for _, s := range inj.injections {
		if s.TookEffect() {
			all = append(all, [2]float64{*s.Acted, *cmp.Or(s.Healed, new(inj.rec.Since(inj.rec.LoadEnd)))})
		}
	}
	return all
}

// FaultNames returns the fault of each of FaultSpans.
func (inj *injectionLog) FaultNames() (all []string) {
	for _, s := range inj.injections {
		if s.TookEffect() {
			all = append(all, s.Fault)
		}
	}
	return all
}

// injectionTimes returns when the injections that took effect first acted, in order. It skips those in omitted.
func (inj *injectionLog) injectionTimes(omitted map[int]bool) (all []time.Duration) {
	for i, k := range inj.injections {
		if k.TookEffect() && !omitted[i] {
			all = append(all, inj.rec.instantAt(*k.Acted))
		}
	}
	slices.Sort(all)
	return all
}

// faults is like Faults, with times since the run's epoch. A heal after the load causes no outage, so it is omitted.
func (inj *injectionLog) faults() (faults []outage.Fault, indexes []int) {
	faults, indexes = Faults(inj.injections)
	for i := range faults {
		faults[i].Acted += inj.rec.loadStart
		if faults[i].Felled > 0 {
			faults[i].Felled += inj.rec.loadStart
		}
		if healed := faults[i].Healed; healed < inj.rec.LoadEnd-inj.rec.loadStart {
			faults[i].Healed += inj.rec.loadStart
		} else {
			faults[i].Healed = outage.Never
		}
	}
	return faults, indexes
}

// wasCutOff reports whether a fault had isolated the host at that time.
func (inj *injectionLog) wasCutOff(host string, at float64) bool {
	return slices.ContainsFunc(inj.injections, func(k results.Injection) bool {
		return k.CutOff(host) && k.InForce(at)
	})
}
