package plot

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

func TestCaptionHasTheConditions(t *testing.T) {
	const timeline = `[{"fault":"slow-disk","at":"5s"},{"fault":"leader","at":"20s"}]`
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "m", 2, func(i int) resultstest.ComparedRun {
		flags := map[string]string{"rate": []string{"10", "20"}[i], "faults": timeline}
		return resultstest.ComparedRun{Flags: flags, P50: 40, Rate: 10, TTR: []float64{900}, Edit: func(s *results.Summary) {
			s.Setup = &results.Setup{Disk: []string{"dir", "block"}[i], Flags: &map[string]string{"faults": `[{"fa…`}}
			s.Injections = []results.Injection{
				{Fault: "leader", Detail: "missed"}, {Fault: "slow-disk", Detail: "slow disk 100ms: n1", InEffect: new(5.0)},
			}
		}}
	})})
	require.NoError(t, err)
	for panel, warnings := range map[string]int{"p50 before": 1, "throughput": 1, "ttr": 1} {
		caption := sheetOf(t, side.Runs, panel).caption()
		if got := strings.Count(caption, "also differ in the kind of disk"); got != warnings {
			t.Errorf("%s: got %d warnings, want %d:\n%s", panel, got, warnings, caption)
		}
		for _, want := range []string{"faults 'slow-disk at=5s; leader at=20s'", ": slow-disk (slow disk 100ms: n1)."} {
			if !strings.Contains(caption, want) {
				t.Errorf("%s: the caption lacks %q:\n%s", panel, want, caption)
			}
		}
	}
}
