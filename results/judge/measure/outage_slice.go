package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// An ownOutage is a certain outage of a part, whether or not it is listed. It has only its times.
type ownOutage struct {
	results.Downtime
	floor float64 // the part's minimum outage length
}

// sliceOutage returns the longest outage of the outcome's slice, or else its longest gap. An outage of only some of its
// clients, or of one kind, counts too, unless it is the same event as one of the whole slice.
func sliceOutage(o Outcome) (float64, int) {
	whole := opSet{}.service(o)[0]
	own := o.outagesIn(whole)
	longest := 0.0
	for _, d := range own {
		longest = max(longest, boundOfLength(d.Downtime))
	}
	for _, d := range o.narrowerOutages() {
		repeats := func(wider ownOutage) bool { return d.IsSameEvent(wider.Downtime, d.floor) }
		if ms := boundOfLength(d.Downtime); ms > longest && !slices.ContainsFunc(own, repeats) {
			longest = ms
		}
	}
	if longest == 0 {
		return o.explainedGap(whole)
	}
	return longest, 0
}

// explainedGap returns the longest gap of a slice without a certain outage, but no more than a listed outage in that
// gap. The slice may have sent nothing for the rest of it.
func (o Outcome) explainedGap(g *results.Gap) (float64, int) {
	ms, n := gap(g, o.LoadEnd)
	for _, d := range o.feltOutages() { // the longest first
		if g != nil && results.Overlap(g.At, d.Span()) > 0 {
			return min(ms, boundOfLength(d)), n
		}
	}
	return ms, n
}

// narrowerOutages returns the outages of the slice's clients and regions, and those of its reads and its writes.
func (o Outcome) narrowerOutages() (all []ownOutage) {
	parts := o.ownClients()
	if region := o.part(); o.slice.Label == results.ByRegion && region != nil {
		parts = append(parts, *region) // ownClients has made a copy
	} else if o.slice.Label == "" {
		parts = slices.Concat(parts, o.Outages.Regions)
	}
	for _, p := range parts {
		ofKind := p.Writes
		if o.slice.Kind == "read" {
			ofKind = p.Reads
		}
		switch {
		case o.slice.Kind == "":
			all = slices.Concat(all, o.outagesIn(&p.Gap), o.outagesIn(p.Reads), o.outagesIn(p.Writes))
		case ofKind.Outage():
			all = append(all, o.outagesIn(ofKind)...)
		case ofKind != nil && results.Overlap(ofKind.At, p.Outages...) >= history.MinOutageMillis:
			// The kind is too rare, but both together are certain.
			all = append(all, ownOutage{o.outageAt(ofKind, ofKind.At), *p.Usual})
		}
	}
	return all
}

// unseenOutage returns the longest outage that the slice may have had, but sent too little to show.
// It returns 0 if there is none.
func (o Outcome) unseenOutage() (ms float64) {
	whole := opSet{}.service(o)[0]
	if o.slice == nil || whole == nil || whole.Usual == nil {
		return 0
	}
	if !whole.Outage() {
		ms = whole.Length
	}
	for _, d := range o.feltOutages() {
		if d.Length < *whole.Usual && results.Overlap(d.Span(), whole.Outages...) == 0 {
			ms = max(ms, boundOfLength(d))
		}
	}
	return ms
}

// outagesIn returns the certain outages of g, which may be nil.
func (o Outcome) outagesIn(g *results.Gap) (all []ownOutage) {
	if !g.Outage() {
		return nil
	}
	if g.Outages == nil { // see cutOff
		return []ownOutage{{results.Downtime{From: g.At[0], Length: g.Length, Lasted: g.Lasted}, *g.Usual}}
	}
	for _, at := range g.Outages {
		all = append(all, ownOutage{o.outageAt(g, at), *g.Usual})
	}
	return all
}

// outageAt returns the outage of g between two seconds of the load.
func (o Outcome) outageAt(g *results.Gap, at [2]float64) results.Downtime {
	d := downtimeIn(at)
	d.Lasted = at[1] >= o.LoadEnd && (g.Lasted || g.Outages != nil) // see cutOff
	return d
}

// boundOfLength returns the outage's milliseconds, or +Inf if it had not ended when the load did.
func boundOfLength(d results.Downtime) float64 {
	if d.Lasted {
		return math.Inf(1)
	}
	return stats.Round(d.Length, 3)
}
