package matrix_test

import (
	"strings"
	"testing"
)

// planWarningsOf returns the warnings about a matrix with a control and a leader kill, and these thresholds.
func planWarningsOf(t *testing.T, thresholds string) string {
	t.Helper()
	f, _ := plannedFile(t, "topology: star, fault: [none, leader], thresholds: "+thresholds)
	return strings.Join(f.PlanWarnings(), "\n")
}

func TestALimitOnAPhaseThatNoRunHasWarns(t *testing.T) {
	const nothing = ` on line 1 limits nothing, as none of its runs has a fault`
	for thresholds, want := range map[string]string{
		`[{where: {fault: none}, limits: p99 during < 1ms}]`: `threshold "p99 during < 1ms"` + nothing +
			"; for the whole run, limit p99",
		`[{where: {fault: none}, limits: ttr < 1s}]`:             `threshold "ttr < 1s"` + nothing,
		`[ttr < 1s, {where: {fault: leader}, limits: ttr < 9s}]`: `threshold "ttr < 1s"` + nothing,
		`[{where: {fault: none}, limits: p99 before < 1ms}]`:     "",
		`[{where: {fault: leader}, limits: p99 during < 1ms}]`:   "",
		`[p99 after < 1ms]`: "",
	} {
		if got := planWarningsOf(t, thresholds); got != want {
			t.Errorf("%s: got %q, want %q", thresholds, got, want)
		}
	}
}

func TestALimitThatIsDroppedWarns(t *testing.T) {
	const dropped = ` on line 1 applies to no cell, as the last limit on a measure wins; `
	for thresholds, want := range map[string]string{
		`[outage < 500ms, longest outage < 30s]`: `threshold "outage < 500ms"` + dropped +
			"keep only one limit on outage of all clients",
		`[{where: {fault: leader}, limits: p99 < 1s}, p99 < 2s]`: `threshold "p99 < 1s"` + dropped +
			"move it below the others",
		`[p99 < 2s, {where: {fault: leader}, limits: p99 < 1s}]`: "",
		`[p99 < 2s, p99 > 1ms]`:                                  "",
		`[p99 < 2s, p99 < 2s]`:                                   "",
		`[missed SLO < 5%]`: `threshold "missed SLO < 5%" uses the default SLO, which grows with the run's latency, ` +
			"so a slower cluster may pass; set --slo",
	} {
		if got := planWarningsOf(t, thresholds); got != want {
			t.Errorf("%s: got %q, want %q", thresholds, got, want)
		}
	}
}
