package matrix_test

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/matrix"
)

// planWarningsOf returns the warnings about a matrix with a control and a leader kill, and these thresholds.
func planWarningsOf(t *testing.T, thresholds string) string {
	t.Helper()
	text := "{system: etcd, topology: star, workload: uniform, fault: [none, leader], thresholds: " + thresholds + "}"
	f, err := matrix.Parse("m.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	cells, err := f.Cells()
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Plan(cells); err != nil {
		t.Fatal(err)
	}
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
