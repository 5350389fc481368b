package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// listedOutage returns the longest of the listed outages. It is unbounded if one of them had not ended when the load
// did. Without any, it is the longest gap. A slice has its own outages.
func listedOutage(o Outcome) (float64, int) {
	switch listed := o.feltOutages(); {
	case o.slice != nil:
		return sliceOutage(o)
	case o.Downtimes == nil: // the oldest summaries list none
		return partOutage(o)
	case slices.ContainsFunc(listed, func(d results.Downtime) bool { return d.Lasted }):
		return math.Inf(1), 0
	case len(listed) > 0:
		return stats.Round(listed[0].Length, 3), 0
	case o.Gap != nil:
		return o.Gap.Length, 0
	}
	return outageOfAllClients(o)
}

// feltOutages returns the certain outages that affected the operations of the outcome's slice, the longest first.
func (o Outcome) feltOutages() []results.Downtime {
	all := results.Findings{Outages: o.Downtimes}.ClientOutages()
	if o.slice == nil {
		return all
	}
	return slices.DeleteFunc(all, func(d results.Downtime) bool {
		isOfOtherKind := o.slice.Kind != "" && d.Kind != "" && d.Kind != o.slice.Kind+"s"
		isAffected := func(c results.Part) bool { return d.Scope == results.OfAll || belongsTo(c, d.Scope, d.Of) }
		return isOfOtherKind || !slices.ContainsFunc(o.ownClients(), isAffected)
	})
}

// ownClients returns the clients of the outcome's slice.
func (o Outcome) ownClients() []results.Part {
	if o.slice == nil || o.slice.Label == "" {
		return o.Outages.Clients
	}
	scope := results.OfClient
	if o.slice.Label == results.ByRegion {
		scope = results.OfRegion
	}
	isOther := func(c results.Part) bool { return !belongsTo(c, scope, o.slice.Name) }
	return slices.DeleteFunc(slices.Clone(o.Outages.Clients), isOther)
}

// belongsTo reports whether the client has that name, or is in the region of that name.
func belongsTo(client results.Part, scope results.Scope, name string) bool {
	if scope == results.OfRegion {
		return client.Region == name
	}
	return client.Name == name
}

// outageOfAllClients returns the longest outage of all clients together.
func outageOfAllClients(o Outcome) (float64, int) {
	total := o.Unavailability.Total()
	v, _ := gap(&total, o.LoadEnd)
	return ifAnyOpSent(o, v)
}

// partOutage returns the longest outage of any part, or of all together.
func partOutage(o Outcome) (float64, int) {
	v, _ := outageOfAllClients(o)
	for _, p := range o.Outages.Parts() {
		if part, _ := gap(p.Gap, o.LoadEnd); p.Outage() {
			v = max(v, part)
		}
	}
	return v, 0
}

// mostOutage returns a longest outage as it would be if the unclear part of each client's longest gap were an outage.
func mostOutage(of func(Outcome) (float64, int)) func(Outcome) float64 {
	return func(o Outcome) float64 {
		most, _ := of(o)
		for _, c := range o.ownClients() {
			most = max(most, min(c.Length, results.Overlap(c.At, o.unclear...)))
		}
		return max(most, o.unseenOutage(), o.unseenFailover(0))
	}
}

// unseenFailover returns the milliseconds of the longest failover that ended after a second of the load, and that was
// mostly unclear. At a low rate, the longest gap covers only the end of it.
func (o Outcome) unseenFailover(after float64) (ms float64) {
	if o.slice != nil && o.slice.Kind == "read" && o.Outages.LocalReads {
		return 0
	}
	for _, f := range ShortFailover(o.Unavailability, o.Leaderships, o.Injections) {
		length := stats.Round(1e3*(f.To-f.From), 3)
		if f.To > after && 2*results.Overlap(f.Span(), o.unclear...) >= length {
			ms = max(ms, length)
		}
	}
	return ms
}

// withUnseenFailovers gives an upper bound to the outages that need a leader, and have none of their own.
func withUnseenFailovers(rows []Measure) []Measure {
	for i, m := range rows {
		isRecovery := m.Name == TimeToRecover
		if m.atMost != nil || (!m.ofLoadPart && !isRecovery) {
			continue
		}
		rows[i].atMost = func(o Outcome) float64 {
			v, _ := m.of(o)
			switch {
			case m.ofReads && o.Outages.LocalReads:
				return v
			case isRecovery && o.FaultFrom != nil:
				return max(v, o.unseenFailover(*o.FaultFrom))
			}
			return max(v, o.unseenFailover(0))
		}
	}
	return rows
}

// IsGap reports whether v, a run's value of a longest outage, is only a gap, as the run had no outage that the measure
// counts.
func (m Measure) IsGap(f results.Findings, v float64) bool {
	if (!m.poolsClients() && !m.ofListed) || math.IsInf(v, 1) {
		return false
	}
	if f.LongestOutage() == nil {
		return f.Gap != nil && !f.MayHideOutage()
	}
	return !slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
		if m.ofListed && m.IsSliced() { // a wider outage may be listed in its place
			return v >= history.MinOutageMillis && math.Abs(d.Length-v) < history.MinOutageMillis
		}
		if m.ofListed {
			return stats.Round(d.Length, 3) == v
		}
		return d.Scope == results.OfAll && m.concerns(d)
	})
}
