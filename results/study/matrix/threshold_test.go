package matrix_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

func fileWithThresholds(t *testing.T, thresholds string) *matrix.File {
	t.Helper()
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, topology: [star, wan], workload: uniform, "+
		"fault: [none, leader, pause], flags: {duration: 9s}, thresholds: "+thresholds+"}"))
	require.NoError(t, err)
	return f
}

// limitsOfLeaderKill plans the file. It returns the limits of the leader kill on a star with the warnings, or the error.
func limitsOfLeaderKill(f *matrix.File) string {
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	if err != nil {
		return "refused: " + err.Error()
	}
	return strings.ReplaceAll(strings.Join(cells[1].ThresholdArguments(), "; "), "--threshold=", "")
}

func TestWhichLimitsApply(t *testing.T) {
	on := func(where, limit string) string { return fmt.Sprintf("{where: {%s}, limits: %s}", where, limit) }
	leader := on("fault: leader", "p50 < 1s")
	star := on("topology: star", "p50 < 2s")
	for _, tc := range []struct{ thresholds, want, stored string }{
		{"ttr < 2s, ttr < 3 elections", "ttr < 2s; ttr < 3 elections", "ttr < 3 elections (value only)"},
		{"outage < 2s, outage < 2s", "outage < 2s", "outage of all clients < 2s"},
		{"p50 < 2s, p50 > 1ms", "p50 > 1ms; p50 < 2s", "p50 > 1ms (value only); p50 < 2s (value only)"},
		{leader + ", p50 < 9s", "p50 < 1s", "p50 < 9s (value only)"},
		{"p50 < 9ms, " + leader, "p50 < 1s", "p50 < 1s (value only)"},
		{leader + ", " + on("fault: [leader, pause]", "p50 < 9s"), "p50 < 1s", "p50 < 9s (value only)"},
		{leader + ", " + on("fault: leader", "p50 < 9s"), "p50 < 1s; p50 < 9s", "p50 < 9s (value only)"},
		{leader + ", " + star, "p50 < 1s; p50 < 2s", "p50 < 2s (value only)"},
		{star + ", " + leader, "p50 < 2s; p50 < 1s", "p50 < 1s (value only)"},
		{on("fault: leader, topology: star", "p50 < 3s") + ", " + leader + ", " + star, "p50 < 3s", "p50 < 2s (value only)"},
		{leader + ", " + on("system: etcd", "p50 < 2s"), "p50 < 1s; p50 < 2s", "p50 < 2s (value only)"},
	} {
		f := fileWithThresholds(t, "["+tc.thresholds+"]")
		if got := limitsOfLeaderKill(f); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.thresholds, got, tc.want)
		}
		f.Continue(&matrix.Basis{})
		if got := limitsOfLeaderKill(f); got != tc.stored {
			t.Errorf("%s in a finished matrix of an earlier release: got %q, want %q", tc.thresholds, got, tc.stored)
		}
		f.Continue(f.Basis().WithTodaysRules())
		if got := limitsOfLeaderKill(f); got != tc.want {
			t.Errorf("%s if such a matrix continues: got %q, want %q", tc.thresholds, got, tc.want)
		}
	}
}

func TestLimitsThatCheckNothingAreRefused(t *testing.T) {
	const nothing = " limits nothing, as none of its runs has a fault; "
	for thresholds, want := range map[string]string{
		`[{where: {fault: none}, limits: p99 during < 1ms}]`: `"p99 during < 1ms"` + nothing + "for the whole run, limit p99",
		`[{where: {fault: none}, limits: ttr < 1s}]`:         `"ttr < 1s"` + nothing + "remove it",
		`[missed SLO < 5%]`:    "needs a run with --slo",
		`[acknowledged > 0.9]`: "write 90% or 0.9%",

		`[ttr < 1s, {where: {fault: [leader, pause]}, limits: ttr < 9s}]`: "",
		`[{where: {fault: none}, limits: p99 before < 1ms}]`:              "",
		`[{where: {fault: leader}, limits: p99 during < 1ms}]`:            "",
		`[p99 after < 1ms]`: "",
	} {
		f := fileWithThresholds(t, thresholds)
		got := limitsOfLeaderKill(f)
		assert.Equal(t, want != "", strings.HasPrefix(got, "refused"), thresholds)
		assert.Contains(t, got, want, thresholds)
		f.Continue(&matrix.Basis{})
		if got := limitsOfLeaderKill(f); strings.HasPrefix(got, "refused") {
			t.Errorf("%s in a matrix of an earlier release: got %q, want it planned", thresholds, got)
		}
	}
}
