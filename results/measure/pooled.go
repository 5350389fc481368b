package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// poolsClients reports whether the measure is a time without service of all clients together. It stays short while
// the others are served, however long some clients are down.
func (m Measure) poolsClients() bool { return m.IsOutage() && !m.ofWorstPart }

// concerns reports whether the outage affected the kind of operation that the measure describes.
func (m Measure) concerns(d results.Downtime) bool {
	return !(m.ofReads && d.Kind == "writes") && !(m.ofWrites && d.Kind == "reads")
}

// hiddenOutage returns the measure's value in milliseconds for the worst outage that it leaves out by pooling, or 0 if
// there is none. It is +Inf for an outage that had not ended when the load did.
func (m Measure) hiddenOutage(s *results.Summary) (ms float64) {
	if !m.poolsClients() {
		return 0
	}
	for _, d := range s.Findings.ClientOutages() {
		isCounted := d.Scope == results.OfAll && (d.Kind == "" || m.ofReads || m.ofWrites)
		switch {
		case isCounted || !m.concerns(d):
		case d.Lasted:
			return math.Inf(1)
		case m.kind != kindRecovery:
			ms = max(ms, d.Length)
		case d.Strike != nil && *d.Strike < len(s.Strikes) && s.Strikes[*d.Strike].Healed != nil:
			ms = max(ms, 1e3*(d.To()-*s.Strikes[*d.Strike].Healed))
		}
	}
	return ms
}

// IsPooledGap reports whether the measure counts all clients together, and the run had no such outage. Its value v is
// then their longest gap, even if some of them were down.
func (m Measure) IsPooledGap(f results.Findings, v float64) bool {
	if !m.poolsClients() || math.IsInf(v, 1) {
		return false
	}
	if f.Away() == nil {
		return f.Gap != nil && f.NoOutage() == results.NoOutageText
	}
	return !slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
		return d.Scope == results.OfAll && m.concerns(d)
	})
}
