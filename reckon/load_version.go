package reckon

import (
	"slices"
	"strings"
)

// LoadVersion counts the corrections that changed which operations a seed gives. Version 1 made the key distribution
// latest count writes instead of arrivals. Version 2 gave every watching client a stream that starts now. Version 3
// keeps the number of live leases steady.
const LoadVersion = 3

// SteadyLeasesVersion is the first load version in which the workload lease replaces each lease at once. Before, its
// leases came in waves, and a fault could miss them all.
const SteadyLeasesVersion = 3

// HasLeaseWorkload reports whether lease is among the comma-separated workloads.
func HasLeaseWorkload(workloads string) bool {
	return slices.Contains(strings.Split(workloads, ","), "lease")
}

// HadLeaseWaves reports whether a run of the workloads with that load version had other leases than it would today.
func HadLeaseWaves(workloads string, loadVersion int) bool {
	return HasLeaseWorkload(workloads) && loadVersion < SteadyLeasesVersion
}
