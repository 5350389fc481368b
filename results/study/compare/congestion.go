package compare

import (
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
)

// alignCongestionControls returns the runs with one value on that axis, unless a user chose one. Runs of earlier
// releases lack the flag or have it as host, which must neither split a figure nor refuse a comparison.
func alignCongestionControls(runs []Run) []Run {
	const axis = "--" + link.CongestionFlag
	recorded := func(r Run) string {
		if r.plan == nil || r.plan.Flags[link.CongestionFlag] == nil {
			return r.CongestionControl()
		}
		return strings.Join(r.plan.Flags[link.CongestionFlag], " ")
	}
	if !slices.ContainsFunc(runs, func(r Run) bool { return r.Axes[axis] != runs[0].Axes[axis] }) {
		return runs
	}
	chosen := slices.ContainsFunc(runs, func(r Run) bool { return r.Conditions().Asked.CongestionControl != "" })
	runs = slices.Clone(runs)
	for i := range runs {
		r := &runs[i]
		if r.Axes = maps.Clone(r.Axes); chosen {
			r.Axes[axis] = recorded(*r)
		} else {
			delete(r.Axes, axis)
		}
	}
	return runs
}
