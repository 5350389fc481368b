package measure

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// redefinedIn18 covers the measures that read the list of outages, if that lacks one. An outage with a selector is
// computed from the part's own numbers, which every summary has.
func redefinedIn18(m Measure, o Outcome) bool {
	var changes func(results.Downtime) bool
	switch {
	case m.Name == Outage:
		longest, _ := listedOutage(o)
		// A new outage also takes the place of those that it covers.
		changes = func(d results.Downtime) bool { return boundOfLength(d) > longest-history.MinOutageMillis }
	case m.IsDowntime:
		changes = func(d results.Downtime) bool {
			beganEarly := m.within.index == 0 && o.FaultFrom != nil && d.From >= *o.FaultFrom-results.JustThen
			return results.Overlap(m.within.span(o), d.Span()) > 0 && !beganEarly
		}
	case m.selector.Label == results.ByFault: // an injection counts until its outages end
		changes = func(d results.Downtime) bool {
			endedBefore := func(k results.Injection) bool { return k.Healed != nil && *k.Healed < d.To() }
			return slices.ContainsFunc(o.Injections, endedBefore)
		}
	default:
		return false
	}
	return o.Downtimes != nil && slices.ContainsFunc(o.unlistedBefore18(), changes)
}

// unlistedBefore18 returns the certain outages of parts that an older summary does not list, although they are half a
// second longer than the listed ones. It allowed as much as the part's minimum outage length, and the load's pauses.
func (o Outcome) unlistedBefore18() (all []results.Downtime) {
	listed := o.feltOutages()
	longest := 0.0
	for _, d := range listed {
		longest = max(longest, d.Length)
	}
	for _, p := range o.Outages.Parts() {
		for _, d := range o.outagesIn(p.Gap) {
			wasLenient := *p.Usual > history.MinOutageMillis || len(p.Pauses) > 0
			exceedsAll := len(listed) > 0 && d.Length >= longest+history.MinOutageMillis
			covers := func(w results.Downtime) bool { return o.includes(w, p) && d.IsSameEvent(w, d.floor) }
			if exceedsAll || (wasLenient && !slices.ContainsFunc(listed, covers)) {
				all = append(all, d.Downtime)
			}
		}
	}
	return all
}

// includes reports whether the operations of the listed outage include those of the part.
func (o Outcome) includes(listed results.Downtime, p results.PartGap) bool {
	hasKind := listed.Kind == "" || listed.Kind == p.Kind || (o.Outages.LocalReads && listed.Kind+p.Kind == "writes")
	if !hasKind || listed.Scope == results.OfAll || p.Part == nil {
		return hasKind && listed.Scope == results.OfAll
	}
	isItsOnlyClient := func(c results.Part) bool { // such a region is listed as its client
		return c.Name == listed.Of && c.Region == p.Part.Name && c.Ops == p.Part.Ops
	}
	isItsOwn := listed.Of == p.Part.Name || listed.Of == p.Part.Region
	return isItsOwn || slices.ContainsFunc(o.Outages.Clients, isItsOnlyClient)
}
