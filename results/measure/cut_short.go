package measure

import "slices"

// isCutShort reports whether only the end of the load kept the run's value from growing. It then meets no upper limit.
func (m Measure) isCutShort(o Outcome) bool {
	switch {
	case m.Control:
		return false
	case m.Group == "workers":
		grows := m.Unit == "ms" || m.undecided != nil
		return grows && (o.Kibishii.StalledAtEnd || endsWithoutService(o))
	case m.Short == "reads outage" && o.Outages.LocalReads:
		return false
	}
	grows := m.ofLoadPart || slices.Contains([]string{"degraded", "app no leader", "app update delay"}, m.Name)
	return grows && endsWithoutService(o)
}

// endsWithoutService reports whether the load ended without a majority, and no answer shows that the store needs none.
// Too few operations may have been due for an outage.
func endsWithoutService(o Outcome) bool {
	_, lost := majorityLostAtEnd(o)
	return lost && slices.ContainsFunc(o.unclear, func(at [2]float64) bool { return at[1] >= o.LoadEnd })
}
