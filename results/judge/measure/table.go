package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// all are the measures in the order in which they are shown.
var all = slices.Concat(
	group("outages", append(withUnseenFailovers(outages), downtimes()...)),
	group("SLO", withinSLO()), group("latency", latencies()),
	group("latency of all operations", latenciesOfAll()),
	group("operations", slices.Concat(rates(), operations, leaderChanges())),
	group("watches", watching), group("workers", workers()), group("nodes", slices.Concat(nodes, procedures)),
	group("Kubernetes", kubernetes),
	group("application", application), group("network", needing("emulated links", network)),
	group("bottlenecks", slices.Concat(linksAlone(), excess(), bottlenecks)),
)

// group completes the rows of one group. A row need not repeat its name as its label, nor its label as its quantity or
// its doc. Its kind gives its unit.
func group(name string, rows []Measure) []Measure {
	for i := range rows {
		m := &rows[i]
		m.Group, m.Label = name, cmp.Or(m.Label, m.Title())
		unit, quantity := m.kind.scale()
		m.Unit = unit
		m.Quantity = cmp.Or(m.Quantity, quantity, m.Label)
		m.Doc = cmp.Or(m.Doc, m.Label)
		m.Printed = cmp.Or(m.Printed, m.Label)
		m.selects = cmp.Or(m.selects, m.ops)
	}
	return rows
}

// needing marks rows that need something else than a load of operations. A threshold names it where they are missing.
func needing(what string, rows []Measure) []Measure {
	for i := range rows {
		rows[i].needs = what
	}
	return rows
}

// outages is for how long clients had no service.
var outages = []Measure{
	{
		Name: Outage, kind: kindOutage, Compared: true, of: listedOutage, atMost: mostOutage(listedOutage),
		Doc:     "longest outage of any clients, as in the headline; without one, the longest gap",
		selects: &opSet{phase: wholeLoad}, ofListed: true, ofWorstPart: true, growsUntilEnd: true,
	},
	{
		// A value per run, not per fault: the faults of one run share its cluster and its machine.
		Name: TimeToRecover, Short: "ttr", kind: kindOutage, Compared: true, of: slowest, growsUntilEnd: true,
		Doc:        "time to recover: from a fault to the end of its outage of all clients; the slowest of the run",
		needsFault: true,
	},
	{
		Name: Unavailability, Short: OutageOfAll, kind: kindOutage, Compared: true,
		Doc: "outage of all clients together, the longest of the run; without one, their longest gap", of: outageOfAllClients,
		ofLoadPart: true, growsUntilEnd: true,
	},
	{
		Name: PartOutage, Short: "part outage", kind: kindOutage, of: partOutage, ofLoadPart: true, growsUntilEnd: true,
		Doc:     "like outage, but also counts a client that recovered just after the others",
		Printed: "part outage", atMost: mostOutage(partOutage), ofWorstPart: true,
	},
	{
		Name: ClientOutage, Short: "client outage", kind: kindOutage, Compared: true, ofWorstPart: true,
		Doc: "longest outage of a client; without one, its longest gap", ofLoadPart: true, growsUntilEnd: true,
		of: func(o Outcome) (float64, int) { return longest(o.Outages.Clients, o.LoadEnd) },
	},
	{
		Name: NodeOutage, Short: "member outage", Label: "longest outage of a node", kind: kindOutage,
		Compared: true, of: nodeOutage, ofWorstPart: true,
		Doc: "longest time for which a node did not answer, even if nothing was sent to it; else its longest gap",
	},
	{
		Name: ReadsOutage, Short: "reads outage", kind: kindOutage, ofReads: true,
		Doc:        "longest outage of all clients' reads; without one, their longest gap",
		of:         func(o Outcome) (float64, int) { return gap(o.Outages.Reads, o.LoadEnd) },
		ofLoadPart: true, growsUntilEnd: true,
	},
	{
		Name: WritesOutage, Short: "writes outage", kind: kindOutage, ofWrites: true,
		Doc:        "longest outage of all clients' writes; without one, their longest gap",
		of:         func(o Outcome) (float64, int) { return gap(o.Outages.Writes, o.LoadEnd) },
		ofLoadPart: true, growsUntilEnd: true,
	},
	{
		Name: AfterHeal, Short: "after heal", kind: kindRecovery, Compared: true, of: afterHeal, needsFault: true,
		Doc: "time from the end of a fault to the end of its outage of all clients, if that lasted longer",
	},
	{
		Name: rejoin, Label: "time to rejoin", Printed: rejoin, kind: kindRecovery, of: rejoinTime, ofWorstPart: true,
		Doc:   "time from a heal until a node that was out of service serves steadily; the slowest of the run",
		needs: "a fault that puts a node out of service", never: "a node did not serve again", needsFault: true,
		untilEnd: func(o Outcome) (float64, int) { return o.Rejoin.Took, 0 },
	},
}

// leastShareChange is in percentage points. A share of bad operations is often 0, and two stray ones would raise it
// significantly.
const leastShareChange = 1

// withinSLO returns the measures of how much of the service was within the SLO.
func withinSLO() []Measure {
	all := []Measure{{
		Name: Degraded, Label: "time degraded", kind: kindDegraded, Compared: true, ByLimit: true,
		Doc: "how long the share of operations within SLO stayed below its level before the fault",
		of:  timeDegraded, Printed: "degraded", growsUntilEnd: true, needsFault: true,
	}}
	for _, p := range phases {
		all = append(all, Measure{
			Name: "good operations" + p.name, Short: "good" + p.name, Label: "within SLO" + p.label, kind: kindShare,
			Doc: "operations within the SLO" + p.label, Higher: true, ByLimit: true,
			Control: p.index == 0, Compared: p.index == 1, needsFault: p.needsFault(),
			selects: &opSet{phase: p}, of: shareWithinSLO(p),
		})
	}
	for _, p := range phases {
		all = append(all, Measure{
			Name: MissedSLO + p.name, Label: missedSLOLabel + p.label, kind: kindShare, LeastChange: leastShareChange,
			Doc: "operations" + p.label + " that were unanswered or slower than the SLO", ByLimit: true,
			Control: p.index == 0, needsFault: p.needsFault(), selects: &opSet{phase: p}, of: missedSLO(p),
		})
	}
	return append(all, Measure{
		Name: SLO, Label: "SLO", kind: kindLatency, ByLimit: true,
		Doc: "the latency limit by which the run's operations were judged",
		of: func(o Outcome) (float64, int) {
			if o.Degradation == nil {
				return math.NaN(), 0
			}
			return o.Degradation.Limit, 0
		},
	})
}

// endedLeases is the stored name of the lost leases.
const endedLeases = "ended leases"

// operations is how many operations succeeded, and what became of them.
var operations = []Measure{
	{
		Name: "acknowledged operations", Short: "acknowledged", kind: kindShare, Higher: true,
		of: acknowledgedPercent,
	},
	{Name: "lost writes", Doc: "acknowledged writes that the store lost", of: func(o Outcome) (float64, int) {
		if o.Writes == nil {
			return math.NaN(), 0
		}
		return float64(o.Writes.Lost), 0
	}},
	{
		Name: "stale reads", Doc: "reads that missed an acknowledged write, if the workload has the check linearizable",
		of: func(o Outcome) (float64, int) {
			if o.Reads == nil {
				return math.NaN(), 0
			}
			return float64(o.Reads.Stale), 0
		},
	},
	{
		Name: endedLeases, Printed: "lost leases", Doc: "leases that expired while their clients renewed them",
		needs: "the workload lease",
		of: func(o Outcome) (float64, int) {
			if o.Leases == nil || o.Ops.Offered == 0 {
				return math.NaN(), 0
			}
			return float64(o.Leases.N), 0
		},
	},
	{
		Name: "lapsed leases", kind: kindTimeoutCount, needs: "the workload lease",
		Doc: "further leases, which expired after their last keep-alives got no answer",
		of: func(o Outcome) (float64, int) {
			if o.Leases == nil || o.Leases.Lapsed == nil || o.Ops.Offered == 0 {
				return math.NaN(), 0
			}
			return float64(*o.Leases.Lapsed), 0
		},
	},
}

// network is what the emulated links did.
var network = []Measure{{
	Name: "queue drops", Doc: "packets that were dropped because the queue for a rate was full",
	of: func(o Outcome) (float64, int) { return orNaN(o.QueueDrops), 0 },
}}

// watching is how long after the acknowledgement of a write watch streams received its event.
var watching = []Measure{
	watchDelay("p50", false, watchLate(0.5, 2, func(q *results.Quantiles) float64 { return q.P50 })),
	watchDelay("p99", true, watchLate(0.99, 100, func(q *results.Quantiles) float64 { return q.P99 })),
	watchDelay("max", false, watchLate(1, 1, func(q *results.Quantiles) float64 { return q.Max })),
}

func watchDelay(statistic string, compared bool, of func(Outcome) (float64, int)) Measure {
	return Measure{
		Name: "watch " + statistic, Label: statistic + " watch delay", kind: kindLatency, Quantity: "watch delay",
		Doc:       statistic + " delay from the acknowledgement of a write to its event",
		OfWatches: true, Compared: compared, never: "events never came", of: of, ofAnswered: &opSet{phase: wholeLoad},
	}
}

// watchLate returns the measure of a quantile of how late events were. It is unbounded where that event
// never came.
func watchLate(share float64, least int, of func(*results.Quantiles) float64) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		switch {
		case o.Watch == nil || o.Watch.Late.All == nil:
			return math.NaN(), 0
		case o.Watch.Late.All.N < least:
			return math.NaN(), least
		}
		n := o.Watch.Late.All.N
		if came := n - o.Watch.Missing; math.Ceil(share*float64(n)) > float64(came) {
			return math.Inf(1), 0
		}
		return of(o.Watch.Late.All), 0
	}
}

// nodeOutage returns the longest time for which a node was down. It is always finite, because a node that stays dead is
// no outage of the service. Clients may never send anything to a dead node, so its gaps alone do not show that time.
func nodeOutage(o Outcome) (float64, int) {
	worst := results.Worst(o.Outages.Members)
	if worst == nil {
		return math.NaN(), 0
	}
	ms := worst.Length
	for _, node := range o.Outages.Members {
		for _, at := range node.Unable {
			ms = max(ms, results.Overlap([2]float64{0, o.LoadEnd}, at))
		}
	}
	return ms, 0
}

// longest returns the longest outage of the parts.
func longest(parts []results.Part, end float64) (ms float64, few int) {
	ms = math.NaN()
	for i := range parts {
		if v, _ := gap(&parts[i].Gap, end); !(ms >= v) {
			ms = v
		}
	}
	return ms, 0
}

// gap returns how long it is. If the longest outage, or a later one, had not ended when the load did, after end
// seconds, it is unbounded: the length is only the least that it may be.
func gap(g *results.Gap, end float64) (float64, int) {
	switch {
	case g == nil:
		return math.NaN(), 0
	case g.Unended(end):
		return math.Inf(1), 0
	}
	return g.Length, 0
}

// shareWithinSLO returns the measure of a share of operations within SLO, in percent.
func shareWithinSLO(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.Degradation == nil || in(p, o.Degradation.WithinSLO) == nil {
			return math.NaN(), 0
		}
		return 100 * in(p, o.Degradation.WithinSLO).Ratio, 0
	}
}

// missedSLO returns the complement of shareWithinSLO. It is rounded, so that a value at a limit equals that limit.
func missedSLO(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		percent, few := shareWithinSLO(p)(o)
		return math.Round(1e9*(100-percent)) / 1e9, few // NaN stays NaN
	}
}

// afterHeal returns how long after a heal service came back, at the longest, where it did so only
// then. It is unbounded where service had not come back when the load ended after the heal.
func afterHeal(o Outcome) (float64, int) {
	longest := math.NaN()
	for i, r := range o.Unavailability.Recoveries {
		if o.neverBack(r) {
			return math.Inf(1), 0
		}
		if r.Kind == results.RecoveredInFault && r.Gap != nil && i < len(o.Injections) {
			if healed := o.Injections[i].Healed; healed != nil && *healed < r.Gap[1] { // not by the heal, but after it
				r.AfterHeal = new(stats.Round(1e3*(r.Gap[1]-*healed), 3))
			}
		}
		if r.AfterHeal != nil && !(longest >= *r.AfterHeal) {
			longest = *r.AfterHeal
		}
	}
	return longest, 0
}

// rejoinTime is unbounded if a node had not served again when the run stopped waiting for it.
func rejoinTime(o Outcome) (float64, int) {
	switch {
	case o.Rejoin == nil:
		return math.NaN(), 0
	case o.Rejoin.Censored:
		return math.Inf(1), 0
	}
	return o.Rejoin.Took, 0
}

// slowest returns the longest recovery from the run's faults, as a matrix does. A median over them
// would hide the outage that one fault of three causes.
func slowest(o Outcome) (float64, int) {
	of, ms := o.Unavailability.Slowest()
	if of < 0 {
		return math.NaN(), 0
	}
	return ms, 0
}

// timeDegraded is unbounded if service was still degraded or down when the load ended.
func timeDegraded(o Outcome) (float64, int) {
	d := o.Degradation
	total := o.Unavailability.Total()
	switch {
	case d == nil:
		return math.NaN(), 0
	case d.To != nil && (*d.To >= o.LoadEnd-results.JustThen || total.DownAtEnd(o.LoadEnd)):
		return math.Inf(1), 0
	}
	return orNaN(d.Degraded), 0
}
