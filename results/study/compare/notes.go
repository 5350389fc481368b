package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
)

// noteSimulated notes which sides have simulated runs.
func (c *Comparison) noteSimulated(a, b []Run) {
	var sides []string
	for side, runs := range [][]Run{a, b} {
		if slices.ContainsFunc(runs, func(r Run) bool { return r.Axes[VersionAxis] == results.Simulated }) {
			sides = append(sides, string(rune('A'+side)))
		}
	}
	if len(sides) > 0 {
		c.Notes = append(c.Notes, "runs of "+strings.Join(sides, " and ")+" are simulated")
	}
}

// noteFindings adds notes on lost, stale or late data in the runs, and on warnings about their measurements.
func (c *Comparison) noteFindings(a, b []Run) {
	for side, runs := range [][]Run{a, b} {
		of := fmt.Sprintf("%c, of %s", 'A'+side, runCountText(len(runs)))
		warnings := results.WarningCounts{}
		var found []Run
		for _, r := range runs {
			warnings.Add(r.Findings.WarningKinds)
			c.WarningKinds = append(c.WarningKinds, r.Findings.WarningKinds...)
			for _, w := range series.AttemptWarnings(r.Dir) {
				c.Notes = append(c.Notes, fmt.Sprintf("warning for %c: %s", 'A'+side, w))
			}
			if r.Findings.Brief() != "" {
				found = append(found, r)
			}
		}
		if len(found) > 0 {
			c.Notes = append(c.Notes, fmt.Sprintf("lost, stale or late in %s: in %d, such as %s: %s",
				of, len(found), found[0].Dir, found[0].Findings.Brief()))
		}
		if say := warnings.String(); say != "" {
			c.Notes = append(c.Notes, "warning for "+of+": "+say)
		}
	}
	slices.Sort(c.WarningKinds)
	c.WarningKinds = slices.Compact(c.WarningKinds)
}

// noteVersions notes the versions of the systems where they differ but are no axis, as the systems
// differ: etcd and etcd-no-pre-vote have the same version, unless different builds of reckon
// recorded them.
func (c *Comparison) noteVersions(a, b []Run) {
	isVersion := func(x Axis) bool { return x.Name == VersionAxis }
	if slices.Contains(c.Axes, VersionAxis) || slices.ContainsFunc(c.Differ, isVersion) {
		return
	}
	note := func(of string, a, b []Run) {
		x := versions(a)
		y := versions(b)
		switch {
		case x == "" || y == "" || (x == y && !strings.Contains(x, ", ")):
		case x == y:
			c.Notes = append(c.Notes, fmt.Sprintf("the version of %s varies on both sides: %s", of, x))
		default:
			c.Notes = append(c.Notes, fmt.Sprintf("the version of %s is %s in A and %s in B", of, x, y))
		}
	}
	x := valuesOf(a, "system")
	y := valuesOf(b, "system")
	if !slices.Equal(x, y) {
		note("the system", a, b)
		return
	}
	for _, system := range x {
		of := func(r Run) bool { return r.Axes["system"] != system }
		note(system, slices.DeleteFunc(slices.Clone(a), of), slices.DeleteFunc(slices.Clone(b), of))
	}
}

// versions returns the versions of the runs' systems.
func versions(runs []Run) string {
	seen := map[string]bool{}
	for _, r := range runs {
		if v := r.Axes[VersionAxis]; v != "" {
			seen[v] = true
		}
	}
	return strings.Join(slices.SortedFunc(maps.Keys(seen), Natural), ", ")
}

// noteWhere notes what differs besides the plans: machine, kernel, links' backend, and runs with
// several faults.
func (c *Comparison) noteWhere(a, b []Run) {
	names := map[string]bool{}
	for _, r := range slices.Concat(a, b) {
		for n := range r.Where {
			names[n] = true
		}
	}
	list := func(runs []Run, name string) string {
		seen := map[string]bool{}
		for _, r := range runs {
			seen[cmp.Or(r.Where[name], "unknown")] = true
		}
		return strings.Join(slices.Sorted(maps.Keys(seen)), ", ")
	}
	for _, n := range slices.Sorted(maps.Keys(names)) {
		if x, y := list(a, n), list(b, n); x != y {
			c.Notes = append(c.Notes, fmt.Sprintf("the %s is %s in A and %s in B", n, x, y))
		}
	}
	if slices.ContainsFunc(slices.Concat(a, b), func(r Run) bool { return len(r.Recoveries) > 1 }) {
		c.Notes = append(c.Notes, "some runs have several faults: the time to recover of a run is the longest of them, "+
			"and unbounded where service did not recover from one")
	}
}
