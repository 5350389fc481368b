package summary

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// collectFindings returns the findings of a run. The steps are in the order of their dependencies.
func collectFindings(s *results.Summary, r reading) results.Findings {
	f := results.Findings{
		Outages: nonNil(numbers.Downtimes(*s)), Gap: longestGap(s, r), Exits: s.Outages.Exits,
		Members:   numbers.MembersDown(*s),
		Violated:  nonNil(verdict.CheckNames(s.Checks, check.Invalid)),
		Undecided: nonNil(verdict.CheckNames(s.Checks, check.Unknown)),
	}
	f.WorkersFailed = verdict.WorkersFailed(s, r.Reading)
	addLostWrites(&f, s, r)
	addOutageDetails(&f, s, r)
	addCheckCounts(&f, s)
	addStaleReads(&f, s, r)
	if s.Watch != nil {
		f.Events = &results.LateEvents{Latest: s.Watch.Late.All.Max, Missing: s.Watch.Missing}
	}
	f.Slow = slowMedian(s, f)
	if s.Ops.Offered > 0 {
		f.Unfelt = numbers.LeaderlessWithoutOutage(*s)
	}
	f.Short = shortGaps(s, f)
	addLockWaits(&f, s, r)
	for _, d := range s.Defragmentations {
		if f.Defragmented == nil || d.Took > f.Defragmented.Took {
			f.Defragmented = &d
		}
	}
	if len(s.Leaders.List) > 0 {
		f.Changes = new(s.Leaders.Changes)
	}
	for i, k := range s.Injections {
		if k.Stopped {
			f.Stopped = append(f.Stopped, i)
		}
	}
	if s.Ops.Offered > 0 && (f.Gap == nil || f.Gap.Unclear != results.UnclearRare) { // else all were too rare
		f.Rare = r.Rare()
	}
	f.Served = stillServed(s, r, f)
	found := f.Outages
	f.Outages = r.DropClientOutages(slices.Clone(found))
	if f.Served != "" {
		f.Outages = dropMixedOutages(f.Outages, found)
	}
	countDroppedOutages(f.Outages, found)
	if !slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Scope == results.OfAll }) {
		f.Served = "" // it describes an outage of all clients
	}
	f.WarningKinds = warnings(s, r, f)
	f.Degraded = degradedService(s, r, f)
	f.End = loadEnd(s, r, f)
	return f
}

// addCheckCounts copies what the checks counted of reads, leases, watchers and locks.
func addCheckCounts(f *results.Findings, s *results.Summary) {
	for _, c := range s.Checks {
		if c.Reads != nil && (f.Stale == nil || c.Reads.Stale > f.Stale.N) {
			f.Stale = &results.StaleReads{N: c.Reads.Stale, Of: c.Reads.Answered, Oldest: c.Reads.Oldest}
		}
		if c.Leases != nil {
			f.Leases = endedLeases(c.Leases)
		}
		f.Watchers = cmp.Or(c.Watchers, f.Watchers)
		f.Unfenced = cmp.Or(c.Unfenced, f.Unfenced)
	}
	if verdict.HasUncountedStaleRead(s.Checks) {
		f.Stale = nil
	}
}

// minOutlivedMillis is how long keys must outlive their leases to be reported.
const minOutlivedMillis = 3000

// endedLeases converts the lease check's counts to a finding, without delays below minOutlivedMillis.
func endedLeases(c *check.Leases) *results.EndedLeases {
	l := &results.EndedLeases{
		N: c.Ended, Of: c.Kept, First: c.First, Last: c.Last, Denied: c.Denied, Leaving: c.Leaving, Lapsed: c.Lapsed,
	}
	if c.Outlived >= minOutlivedMillis {
		l.Outlived = c.Outlived
	}
	if c.Overdue >= minOutlivedMillis {
		l.Remain = c.Remain
		l.Overdue = c.Overdue
	}
	return l
}

// addStaleReads adds the anomalies that the store allows, and which nodes answered the stale reads.
func addStaleReads(f *results.Findings, s *results.Summary, r reading) {
	f.LateWrites, f.Serializable = r.Allowed()
	if f.Stale == nil || f.Stale.N == 0 {
		return
	}
	f.Serializable = nil
	if s.Outages.LocalReads {
		f.Forgotten = r.Forgotten()
		r.PlaceStale(f.Stale)
	}
}

// nonNil returns an empty slice in place of nil, so that JSON has [] and not null.
func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}
