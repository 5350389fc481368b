package measure

import "github.com/reckon-bench/reckon/results"

// Source returns the part of the load whose longest gap is the value of the measure. Of equal parts it returns the
// widest. ok is false unless the measure is a longest outage that clients had, and has a finite value.
func (m Measure) Source(o Outcome) (part results.PartGap, ok bool) {
	if !m.ofLoadPart {
		return part, false
	}
	v, _ := m.of(o)
	all := results.PartGap{Gap: new(o.Unavailability.Total())}
	if o.Outages.LocalReads && o.Outages.Reads != nil && o.Outages.Writes != nil {
		all.Kind = "writes"
	}
	for _, p := range append([]results.PartGap{all}, o.Outages.Parts()...) {
		if p.Measured() && p.Length == v {
			return p, true
		}
	}
	return part, false
}
