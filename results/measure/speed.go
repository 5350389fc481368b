package measure

import "slices"

// countsOfTimeouts are the counts that grow if nodes or clients respond late.
var countsOfTimeouts = []string{
	PassedPasses, "lapsed leases", "incomplete passes", "restarts", "notready nodes", "evictions",
}

// DependsOnSpeed reports whether the measure is one of time or availability, which a starved machine makes worse.
// Lost data and the use of memory are not.
func (m Measure) DependsOnSpeed() bool {
	return m.Unit == "ms" || m.Unit == "%" || m.Unit == "/s" || m.Quantity == LeaderChanges ||
		slices.Contains(countsOfTimeouts, m.Name)
}
