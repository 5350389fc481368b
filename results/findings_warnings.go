package results

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A Doubt is a warning: a reason why a run's results may be wrong, or not caused by the store.
type Doubt string

// The warnings, the most severe first.
const (
	DoubtHarness    Doubt = "inconclusive"         // the run is inconclusive
	DoubtRecord     Doubt = "record-ends-early"    // operations may be missing from the record
	DoubtShort      Doubt = "load-ended-early"     // the load ended earlier than planned
	DoubtAppUnused  Doubt = "app-never-connected"  // no instance of the application sent a request to etcd
	DoubtAppRule    Doubt = "app-rule-broken"      // the application broke a rule that does not decide the verdict
	DoubtAppUsage   Doubt = "app-leak-or-storm"    // it leaked watchers or leases, or flooded etcd with requests
	DoubtStarved    Doubt = "starved"              // disturbances that can excuse cover most of the load
	DoubtDisturbed  Doubt = "disturbed"            // the load had disturbances, but was not starved
	DoubtBusy       Doubt = "busy-machine"         // contention on the machine adds to the latencies
	DoubtGenerator  Doubt = "late-generator"       // the load generator's lag is a large part of the latencies
	DoubtNoEffect   Doubt = "ineffective-fault"    // a fault lacked the write on which it relies
	DoubtFaultCmd   Doubt = "fault-cmd-running"    // --fault-cmd still ran when its fault was to end
	DoubtRare       Doubt = "few-operations"       // too few operations to rule out an outage
	DoubtTrouble    Doubt = "down-before-fault"    // service was down before any fault
	DoubtNoElection Doubt = "no-election"          // a healthy majority elected no leader for a long time
	DoubtNoBefore   Doubt = "no-time-before-fault" // there is no baseline from before the fault
	DoubtRepeats    Doubt = "few-repeats"          // too few runs to tell a difference from chance
)

// The warnings about what the simulator does not model.
const (
	DoubtSimulatedCongestionControl Doubt = "simulated-congestion-control" // the run's own was not simulated
	DoubtSimulatedCPU               Doubt = "simulated-without-cpu-limit"  // real CPUs would limit the load
	DoubtSimulatedLatency           Doubt = "simulated-short-latency"      // real CPUs and disks would add much
	DoubtSimulatedBacklog           Doubt = "simulated-tcp-at-its-limit"   // small errors decide what times out
	DoubtSimulatedFlushes           Doubt = "simulated-single-flush"       // a real fsync usually flushes twice
	DoubtSimulatedPause             Doubt = "simulated-paused-leader"      // a real one loses writes when it resumes
)

// warningTexts holds the text of each warning, without final punctuation, the most severe first.
var warningTexts = []struct {
	Doubt
	text string
}{
	{DoubtHarness, "inconclusive"},
	{DoubtRecord, "the record ends early"},
	{DoubtShort, "the load ended earlier than planned"},
	{DoubtAppUnused, "the application never connected to etcd"},
	{DoubtAppRule, "the application broke a rule; --app-rules makes that a failure"},
	{DoubtAppUsage, "the application leaked watchers or leases, or flooded etcd with requests"},
	{DoubtDisturbed, "the run was disturbed"},
	{DoubtGenerator, "the load generator lagged"},
	{DoubtSimulatedCongestionControl, "this congestion control was not simulated; make real runs"},
	{DoubtSimulatedCPU, "real CPUs would limit this load, but simulated ones take no time; make real runs"},
	{DoubtSimulatedBacklog, "TCP is at its limit, so real runs may leave many more or fewer operations unanswered"},
	{DoubtSimulatedPause, "a real leader may lose the writes that waited while it was paused"},
	{DoubtSimulatedFlushes, "a real fsync usually flushes twice, so it would wait twice for the slow disk"},
	{DoubtSimulatedLatency, "simulated latencies this short leave out the time of real CPUs and disks"},
	{DoubtNoEffect, "a fault may have had no effect, because no write came in time; raise --rate or --fault-for"},
	{DoubtFaultCmd, "--fault-cmd still ran when the fault ended, so it may have injected nothing"},
	{DoubtRare, "too few operations to rule out an outage"},
	{DoubtTrouble, "down before any fault"},
	{DoubtNoElection, "a healthy, connected majority had no leader for five election timeouts or more"},
	{DoubtNoBefore, "too few operations before the fault to show what is usual"},
	{DoubtRepeats, "too few repeats to tell a difference from chance"},
}

// shown returns the warning that people read. Only the rules tell the three kinds of a disturbed run apart.
func (d Doubt) shown() Doubt {
	if d == DoubtStarved || d == DoubtBusy {
		return DoubtDisturbed
	}
	return d
}

// ShownWarnings returns a run's warnings as people read them: a disturbed run has DoubtDisturbed, once.
func ShownWarnings(stored []Doubt) (shown []Doubt) {
	for _, d := range stored {
		if !slices.Contains(shown, d.shown()) {
			shown = append(shown, d.shown())
		}
	}
	return shown
}

// Text returns the warning's text: "the run was disturbed".
func (d Doubt) Text() string {
	for _, w := range warningTexts {
		if w.Doubt == d.shown() {
			return w.text
		}
	}
	return string(d)
}

// Doubts counts the runs that have each warning.
type Doubts map[Doubt]int

// Add counts the shown warnings of one more run.
func (runs Doubts) Add(of []Doubt) {
	for _, d := range ShownWarnings(of) {
		runs[d]++
	}
}

// String lists the warnings, the most severe first: "the run was disturbed (6 runs)". It returns "" if there are none.
// It omits DoubtHarness, which the verdicts already show.
func (runs Doubts) String() string {
	var items []string
	for _, d := range warningTexts {
		if n := runs[d.Doubt]; n > 0 && d.Doubt != DoubtHarness {
			items = append(items, fmt.Sprintf("%s (%s)", d.text, human.CountOf(n, "run")))
		}
	}
	return strings.Join(items, ", ")
}

// Measured reports whether the run's latencies and lengths are those of the store, as far as is known.
func (f Findings) Measured() bool {
	return !slices.ContainsFunc(f.Doubts, func(d Doubt) bool {
		return d.shown() == DoubtDisturbed || d == DoubtGenerator || d == DoubtTrouble
	})
}

// SimulatorWarnings returns the warnings about what the simulator does not model.
func (f Findings) SimulatorWarnings() []Doubt {
	return slices.DeleteFunc(slices.Clone(f.Doubts), func(d Doubt) bool {
		return !strings.HasPrefix(string(d), "simulated-")
	})
}

// Starved reports whether work outside the reckon command disturbed most of the run's load.
func (f Findings) Starved() bool { return slices.Contains(f.Doubts, DoubtStarved) }
