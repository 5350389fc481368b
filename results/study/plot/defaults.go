package plot

import (
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// Defaults returns the figures that suit the runs, the most telling first: throughput for a closed loop, latency unless
// a fault caused an outage, recovery from faults, and the outcomes of verification passes.
func Defaults(runs []compare.Run) (all []plotspec.Spec) {
	add := func(panels ...string) { all = append(all, plotspec.WithPanels(panels...)) }
	outage := hasFaults(runs) && slices.ContainsFunc(runs, func(r compare.Run) bool { return r.Findings.LongestOutage() != nil })
	if slices.ContainsFunc(runs, isClosedLoop) {
		add("throughput")
	}
	if !outage {
		add("p50,p99", "goodput")
	}
	// Scripts expect these files whether or not the faults caused an outage this time.
	if hasFaults(runs) {
		add(measure.TimeToRecover)
		add(measure.Outage)
		add(measure.WithinSLODuring)
	}
	if countPasses(runs) != (passCounts{}) {
		add(string(plotspec.Verification))
	}
	return all
}
