package verdict

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// Overload returns the warnings about a machine or a load generator that was too busy, each with its evidence.
func Overload(s *results.Summary) map[results.WarningKind]string {
	evidence := map[results.WarningKind]string{}
	switch {
	case numbers.DisturbanceCover(s.Disturbances, history.SpanSeconds{To: s.LoadEnd}):
		evidence[results.WarnStarved] = numbers.DisturbanceDescribe(s.Disturbances)
	case s.Findings.Starved(): // an earlier release judged it by the mean
		evidence[results.WarnStarved] = fmt.Sprintf("other work took %.0f %% of the CPU time",
			s.Host["other_cpu_pct"].Mean)
	case len(s.Disturbances) > 0:
		evidence[results.WarnDisturbed] = numbers.DisturbanceDescribe(s.Disturbances)
	}
	if why := overloadSigns(s); len(why) > 0 {
		evidence[results.WarnBusy] = strings.Join(why, ", ")
	}
	if generatorLagged(s) {
		evidence[results.WarnLateGenerator] = human.Length(s.Load.Lag.P99/1e3) +
			" at p99, which is part of every latency"
	}
	return evidence
}

// The mean load of the machine, in percent, at which a run gets a warning. At these levels processes wait for a
// CPU, so the machine causes part of the latency.
const (
	minStealPercent    = 10 // taken by the hypervisor
	minPressurePercent = 40 // of the time some task waited for a CPU
)

// maxLagShare is the share of the median latency that the generator's lag may reach at p99 without a warning.
const maxLagShare = 0.25

// overloadSigns returns the evidence that the machine was too busy for a good measurement.
func overloadSigns(s *results.Summary) (why []string) {
	if quota := ExhaustedQuota(s); quota != "" { // it explains the other signs
		return []string{fmt.Sprintf("%s throttled the run %.0f %% of the time", quota, s.Host["throttled_pct"].Mean)}
	}
	for _, k := range []struct {
		name, what string
		from       float64
	}{
		{"busy_pct", "the CPUs were busy %.0f %% of the time", numbers.MinDisturbanceBusyPercent},
		{"steal_pct", "the hypervisor took %.0f %% of the time", minStealPercent},
		{"psi_cpu_pct", "some task waited for a CPU %.0f %% of the time", minPressurePercent},
	} {
		if l, ok := s.Host[k.name]; ok && l.Mean >= k.from {
			why = append(why, fmt.Sprintf(k.what, l.Mean))
		}
	}
	return why
}

// ExhaustedQuota names the CPU quota that held the run back, as in "the CPU quota of 0.5 cores". It returns "" if there
// was none, or if it was ample.
func ExhaustedQuota(s *results.Summary) string {
	if s.Host["throttled_pct"].Mean < numbers.MinDisturbanceThrottledPercent {
		return ""
	}
	return fmt.Sprintf("the CPU quota of %.3g cores", s.Host[resources.QuotaKey].Mean)
}

// generatorLagged reports whether the generator's lag is a large part of the latencies.
func generatorLagged(s *results.Summary) bool {
	lag := s.Load.Lag
	usual := s.Latency.Before
	return lag != nil && usual != nil && lag.P99/1e3 > maxLagShare*usual.P50
}
