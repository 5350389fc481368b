package plan

import "strconv"

// SimVersion rises with each release in which a seed gives other results. TestFingerprint in reckon/sim enforces that.
const SimVersion = 9

// SimVersionWithoutCUBIC is the version that has no congestion control.
const SimVersionWithoutCUBIC = 1

// AreSimVersionsComparable reports whether a gate can test the runs of one version against those of the other. Version
// 7 differs from 6 only in how a node forwards keep-alives. Versions 8 and 9 change few runs: those with changing rates,
// with locks, or with the clients' own keep-alive settings. So a gate is better off with the earlier runs than without.
func AreSimVersionsComparable(a, b int, sendsKeepAlives bool) bool {
	oldest := 6
	if sendsKeepAlives {
		oldest = 7
	}
	return a == b || (min(a, b) >= oldest && max(a, b) <= 9)
}

// SimVersionKey is the name under which plan.json has the version, among its versions.
const SimVersionKey = "simulator"

// RecordedSimVersion returns the version among those of a simulated run's plan. A plan that was never stored has none.
func RecordedSimVersion(versions map[string]string) int {
	if version, err := strconv.Atoi(versions[SimVersionKey]); err == nil {
		return version
	}
	return SimVersion
}
