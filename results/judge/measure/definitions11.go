package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

func redefinedIn11(m Measure, o Outcome) bool {
	if m.IsDowntime && lacksFailoverGap(o, m.within.span(o)) {
		return true
	}
	whole := allClients(o)
	return slices.ContainsFunc(minorityOutages(o), func(d results.Downtime) bool {
		ofAll := d.Scope == results.OfAll
		// A single outage that ended stays the longest gap.
		mayShrink := d.Lasted || len(gapOfKind(whole, d.Kind).Outages) > 1
		switch {
		case m.IsDowntime:
			return results.Overlap(m.within.span(o), d.Span()) > 0 && addsDowntime(o, d)
		case m.Name == PartOutage, m.ofListed:
			return longestClientOutage(o) < comparableLength(d) && decides(m, o, d)
		case m.Short == "reads outage", m.Short == "writes outage":
			return ofAll && m.Short == d.Kind+" outage" && mayShrink && decides(m, o, d)
		case m.Name == Unavailability:
			return ofAll && d.Kind == "" && mayShrink && decides(m, o, d)
		case m.Name == TimeToRecover, m.Short == "after heal":
			recoversFrom := func(r results.Recovery) bool { return r.Gap != nil && r.Gap[0] == d.From }
			return ofAll && d.Kind == "" && slices.ContainsFunc(o.Unavailability.Recoveries, recoversFrom)
		}
		// Operations in flight at the end of the load are unanswered only in an outage.
		countsAnswers := m.ops != nil || m.ByLimit || m.Quantity == "throughput" || m.Quantity == "operations"
		return ofAll && d.Lasted && countsAnswers
	})
}

// lacksFailoverGap reports whether the summary does not say how long clients waited for some new leader in the span.
// Older summaries have one gap for each injection.
func lacksFailoverGap(o Outcome, span [2]float64) bool {
	var known []results.Outage
	for _, f := range ShortFailover(o.Unavailability, o.Leaderships, o.Injections) {
		known = append(known, results.Outage{At: f.Span()})
	}
	return slices.ContainsFunc(ObservedFailovers(o.Leaderships, o.Injections), func(f Failover) bool {
		isMeasured := results.Overlap(span, f.Span()) > 0
		return isMeasured && !f.InOutage(o.Unavailability.Outages) && !f.InOutage(known)
	})
}

// minorityOutages returns the outages of several clients together during which most of their nodes may have answered.
func minorityOutages(o Outcome) (all []results.Downtime) {
	if len(o.Outages.Clients) < 2 || o.ClosedLoop {
		return nil
	}
	for _, group := range append([]results.Part{allClients(o)}, o.Outages.Regions...) {
		for _, kind := range []string{"", "reads", "writes"} {
			g := gapOfKind(group, kind)
			for i, at := range g.Outages {
				d := downtimeIn(at)
				d.Scope = results.OfAll
				if group.Name != "" {
					d.Scope = results.OfRegion
					d.Of = group.Name
				}
				d.Kind = kind
				d.Lasted = at[1] >= o.LoadEnd
				wasSilent := i < len(g.Answered) && g.Answered[i] == 0
				if !wasSilent && mayHaveServedOthers(o, d) {
					all = append(all, d)
				}
			}
		}
	}
	return all
}

func allClients(o Outcome) results.Part {
	return results.Part{Gap: o.Unavailability.Total(), Reads: o.Outages.Reads, Writes: o.Outages.Writes}
}

// mayHaveServedOthers reports whether the outage spared one of its clients, and several of the nodes in use.
func mayHaveServedOthers(o Outcome, d results.Downtime) bool {
	downFor := func(p results.Part) float64 {
		g := gapOfKind(p, d.Kind)
		return results.Overlap(d.Span(), g.Outages...) + results.Overlap(d.Span(), g.Possible...)
	}
	sparedNodes := 0
	for _, node := range o.Outages.Members {
		if node.Ops.Offered > 0 && downFor(node) == 0 {
			sparedNodes++
		}
	}
	return sparedNodes >= 2 && slices.ContainsFunc(o.Outages.Clients, func(c results.Part) bool {
		return (d.Scope == results.OfAll || c.Region == d.Of) && downFor(c) < results.MinPartShare*d.Length
	})
}

// gapOfKind returns the gap of the part's reads, of its writes or, for "", of both.
func gapOfKind(p results.Part, kind string) results.Gap {
	switch {
	case kind == "":
		return p.Gap
	case kind == "reads" && p.Reads != nil:
		return *p.Reads
	case kind == "writes" && p.Writes != nil:
		return *p.Writes
	}
	return results.Gap{}
}

// roundingMillis is by how much a stored length may differ from that of its span.
const roundingMillis = 0.002

// comparableLength returns the least value that the outage gives to a measure.
func comparableLength(d results.Downtime) float64 {
	if d.Lasted {
		return math.Inf(1)
	}
	return d.Length - roundingMillis
}

// decides reports whether the outage is the value of a measure of the longest outage.
func decides(m Measure, o Outcome, d results.Downtime) bool {
	v, _ := m.of(o)
	return d.Lasted || v <= d.Length+roundingMillis
}

// longestClientOutage returns the longest outage of any client, or of its reads or writes.
func longestClientOutage(o Outcome) (ms float64) {
	for _, c := range o.Outages.Clients {
		for _, g := range []*results.Gap{&c.Gap, c.Reads, c.Writes} {
			if length, _ := gap(g, o.LoadEnd); g.Outage() {
				ms = max(ms, length)
			}
		}
	}
	return ms
}

// addsDowntime reports whether the outage is listed, and does not lie within the listed outage of a client.
func addsDowntime(o Outcome, d results.Downtime) bool {
	isSame := func(listed results.Downtime) bool {
		return listed.Scope == d.Scope && listed.Of == d.Of && listed.From == d.From
	}
	covers := func(listed results.Downtime) bool {
		isNarrower := listed.Scope != results.OfAll && listed.Scope != d.Scope
		return isNarrower && results.Overlap(d.Span(), listed.Span()) >= d.Length-roundingMillis
	}
	listed := results.Findings{Outages: o.Downtimes}.ClientOutages()
	return slices.ContainsFunc(listed, isSame) && !slices.ContainsFunc(listed, covers)
}
