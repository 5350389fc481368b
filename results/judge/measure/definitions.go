package measure

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/results"
)

// redefined reports, for each version of the definitions, whether it may have changed a measure of a run that was
// summarised with the version before. A version that is not listed may have changed everything.
var redefined = map[int]func(Measure, Outcome) bool{
	6: redefinedIn6, 7: redefinedIn7, 8: redefinedIn8, 9: redefinedIn9, 10: redefinedIn10, 11: redefinedIn11,
	12: redefinedIn12, 13: redefinedIn13, 14: redefinedIn14, 15: redefinedIn15, 16: redefinedIn16,
	17: redefinedIn17, 18: redefinedIn18, 19: redefinedIn19,
}

// redefinedIn17 covers the measures that took a keep-alive for a node's service. Version 17 also shortened some outages
// of all clients. An earlier value of those is an upper bound, and a gate is better off with it than without a history.
func redefinedIn17(m Measure, o Outcome) bool {
	// An injection counts until its nodes serve again, and a node's slice depends on whether it served at the end.
	byNodes := []results.SliceLabel{results.ByFault, results.ByNode, results.ByRole}
	return o.hasKeepAlives && (m.Name == NodeOutage || m.Name == rejoin || slices.Contains(byNodes, m.selector.Label))
}

func redefinedIn10(m Measure, o Outcome) bool {
	switch m.Whole().Name {
	case rejoin, "tcp backlog", "slowest disk", "fsync p99":
		return len(o.Injections) > 0
	case "busiest link":
		isShort := func(p phase) bool { return 0 < p.seconds(o) && p.seconds(o) < minPhaseSeconds }
		return len(o.Injections) > 1 || slices.ContainsFunc(phases, isShort)
	}
	if m.Quantity != "throughput" || m.selects == nil || o.FaultFrom == nil || o.FaultTo == nil {
		return false
	}
	shortest := minPhaseSeconds
	if o.Throughput.Peak != nil && o.Latency.All != nil {
		shortest = max(shortest, o.Latency.All.Max/1e3)
	}
	length := m.selects.phase.seconds(o)
	return m.selects.phase != wholeLoad && 0 < length && length < shortest
}

func redefinedIn9(m Measure, o Outcome) bool {
	switch m.Whole().Name {
	case "throughput during", "goodput during", "tcp backlog", rejoin:
		return len(o.Injections) > 0
	case "busiest link":
		return len(o.Injections) > 1
	case "slowest disk": // the samples at the ends of a phase count less
		return true
	}
	return false
}

func redefinedIn8(m Measure, o Outcome) bool {
	switch {
	case mayHaveSimulatedHandover(o) && (m.Quantity == LeaderChanges || len(o.Injections) > 0):
		return true
	case m.Name == "throughput":
		return mayHaveHadBacklog(o)
	case m.Quantity == "throughput":
		return true
	case m.Name == NodeOutage:
		return mayLackNodeOutage(o)
	}
	return false
}

// mayHaveSimulatedHandover reports whether a simulated run has more leader changes than its faults forced. Placing the
// first leader counted as a change, and the fault behind a handover began only when that was over.
func mayHaveSimulatedHandover(o Outcome) bool {
	forced := 0
	for _, k := range o.Injections {
		if k.TookLeader && (k.Action == nil || k.Action.Kind != results.Terminated) {
			forced++
		}
	}
	return o.Setup != nil && o.Setup.Version == results.Simulated && o.Leaders.Changes > forced
}

// mayHaveHadBacklog reports whether the latencies may have been far above the usual one when the warm-up or the load
// ended. A backlog spreads them, and leaves operations unanswered once it reaches the timeout.
func mayHaveHadBacklog(o Outcome) bool {
	steady := func(q *results.Quantiles, a *results.AnswerStats) bool {
		return q != nil && a != nil && a.Unanswered == 0 && q.P99 <= q.P50*4/3+25
	}
	before := steady(o.Latency.Before, o.Answers.Before)
	if o.FaultFrom == nil {
		return !before
	}
	return !steady(o.Latency.After, o.Answers.After) || (o.Warmup > 0 && !before)
}

// mayLackNodeOutage reports whether a fault may have hit a node that the summary does not list, or a node's longest
// outage may be one that was too short to count.
func mayLackNodeOutage(o Outcome) bool {
	unlisted := o.Setup == nil || len(o.Outages.Members) < o.Setup.Nodes
	longest, _ := nodeOutage(o)
	short := longest < 1e3*results.JustThen
	wasUnable := func(node results.Part) bool {
		return results.Overlap([2]float64{0, o.LoadEnd}, node.Unable...) > 0
	}
	return (unlisted && len(o.Injections) > 0) || (short && slices.ContainsFunc(o.Outages.Members, wasUnable))
}

func redefinedIn7(m Measure, o Outcome) bool {
	savedSnapshot := func(k results.Injection) bool { return k.Has(reckon.Restores) }
	healedAfterLoad := func(k results.Injection) bool { return k.Healed != nil && *k.Healed >= o.LoadEnd }
	switch {
	case slices.ContainsFunc(o.Injections, savedSnapshot): // the phases begin later
		return true
	case m.Group == "outages":
		return mayHaveWaitedForLinks(o)
	case m.ops == nil && !m.ByLimit && m.Quantity != "throughput" && m.Quantity != "operations":
		return false
	case m.ByLimit && mayHaveWaitedForLinks(o): // an outage before the fault changes the default SLO
		return true
	case (m.Control && o.FaultFrom != nil) || !endedDown(o):
		return false
	case !slices.ContainsFunc(o.Injections, healedAfterLoad):
		return true
	}
	return mayHaveWaitedForLinks(o) || (m.OmitsUnanswered && mayHaveLatenciesOfUnanswered(o))
}

// loadGaps returns the gaps of all clients together, and of every part of the load. Some may be nil.
func loadGaps(o Outcome) []*results.Gap {
	all := []*results.Gap{new(o.Unavailability.Total())}
	for _, p := range o.Outages.Parts() {
		all = append(all, p.Gap)
	}
	return all
}

// endedDown reports whether the load ended without a majority, or in an outage of any part or node.
func endedDown(o Outcome) bool {
	gaps := loadGaps(o)
	for _, node := range o.Outages.Members {
		gaps = append(gaps, &node.Gap, node.Reads, node.Writes)
	}
	_, noMajority := majorityLostAtEnd(o)
	return noMajority || slices.ContainsFunc(gaps, func(g *results.Gap) bool { return g.DownAtEnd(o.LoadEnd) })
}

// mayHaveLatenciesOfUnanswered reports whether more operations may have a latency than were answered with success.
func mayHaveLatenciesOfUnanswered(o Outcome) bool {
	all := o.Answers.All
	counted := o.Latency.All
	if all == nil || counted == nil {
		return false
	}
	refused := o.Ops.Failed+o.Ops.Unknown > all.Unanswered // "lease not found" is an answer without a latency
	return counted.N > all.Sent-all.Unanswered || (refused && all.Unanswered > 0)
}

// mayHaveWaitedForLinks reports whether the run had an outage that five round trips of its links may explain. They
// explain none in which a fault kept the nodes from serving.
func mayHaveWaitedForLinks(o Outcome) bool {
	mayAddDelay := func(k results.Injection) bool { return k.InEffect != nil && k.Action == nil && k.Impaired == nil }
	s := o.Setup
	fastLinks := s != nil && s.LinkLatency != nil && 10*(s.LinkLatency[1]+s.LinkJitter) < 1e3*results.JustThen
	if fastLinks && !slices.ContainsFunc(o.Injections, mayAddDelay) {
		return false
	}
	hasOutageWhileAble := func(g *results.Gap, nodes ...results.Part) bool {
		return g != nil && slices.ContainsFunc(slices.Concat(g.Outages, g.Possible), func(at [2]float64) bool {
			isAble := func(node results.Part) bool { return results.Overlap(at, node.Unable...) == 0 }
			return len(nodes) == 0 || slices.ContainsFunc(nodes, isAble)
		})
	}
	for _, node := range o.Outages.Members {
		if hasOutageWhileAble(&node.Gap, node) || hasOutageWhileAble(node.Reads, node) ||
			hasOutageWhileAble(node.Writes, node) {
			return true
		}
	}
	return slices.ContainsFunc(loadGaps(o), func(g *results.Gap) bool {
		return hasOutageWhileAble(g, o.Outages.Members...)
	})
}

func redefinedIn6(m Measure, o Outcome) bool {
	switch {
	case m.Group == "outages" && m.Name != NodeOutage:
		return slices.ContainsFunc(o.Outages.Members, mayHaveFailed) && !onlyKilledLeader(o)
	case m.Name == "incomplete passes", m.Name == PassedPasses, m.Quantity == "pass time":
		return o.FaultFrom != nil && !o.allHealed()
	case m.Name == "damaged files":
		return o.Kibishii != nil && len(o.Kibishii.Damaged) > 0
	}
	return false
}

// onlyKilledLeader reports whether the run's one fault killed the leader. No node serves during the election, so the
// routing of requests explains nothing of that outage.
func onlyKilledLeader(o Outcome) bool {
	if len(o.Injections) != 1 {
		return false
	}
	k := o.Injections[0]
	return k.TookLeader && k.Action != nil && k.Action.Kind == results.Killed
}

// mayHaveFailed reports whether the node had a certain or possible outage.
func mayHaveFailed(node results.Part) bool {
	return slices.ContainsFunc([]*results.Gap{&node.Gap, node.Reads, node.Writes}, func(g *results.Gap) bool {
		return g != nil && len(g.Outages)+len(g.Possible) > 0
	})
}

// UnchangedSince reports whether a summary with that version of the definitions still gives today's value.
func (m Measure) UnchangedSince(definitions int, o Outcome) bool {
	for v := results.DefinitionsVersion; v > definitions; v-- {
		if changed := redefined[v]; changed == nil || changed(m, o) {
			return false
		}
	}
	return definitions <= results.DefinitionsVersion
}

func redefinedIn14(m Measure, o Outcome) bool {
	if m.Name == rejoin {
		mayShapeLinks := func(k results.Injection) bool { return k.Action == nil && k.Impaired == nil }
		hasLocalReads := o.Outages.LocalReads && len(o.Injections) > 0
		return hasLocalReads || (len(o.Injections) > 1 && slices.ContainsFunc(o.Injections, mayShapeLinks))
	}
	return m.Name == Stall && o.Kibishii != nil && mayHideStall(o.Kibishii)
}

// mayHideStall reports whether a stall may be too short, if it was measured when any report of a worker ended it. No
// stall is longer than its pass, and it may always be short by the time between two reports.
func mayHideStall(k *results.Kibishii) bool {
	const reportInterval = 10_000 // milliseconds
	return k.Longest.All == nil || k.Standstill.All == nil || *k.Longest.All-*k.Standstill.All > reportInterval
}
