package plot

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestSheetWithoutOperationsKeepsItsSLO(t *testing.T) {
	dir := resultstest.ComparedSide(t, t.TempDir(), "m", 8, func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{
			System: []string{"a", "b"}[i%2], Fault: "leader",
			Flags: map[string]string{"rate": []string{"10", "20"}[i/2%2], "link-latency": []string{"5ms", "9ms"}[i/4]},
			Edit: func(s *results.Summary) {
				s.Degradation = &results.Degradation{Limit: []float64{1000, 3000}[i/4]}
			},
		}
	})
	side, err := compare.Load([]string{dir})
	require.NoError(t, err)
	spec := plotspec.WithPanels("slo", "missed SLO")
	spec.X = "rate"
	spec.Color = "system"
	l, err := newLayout(side.Runs, spec)
	require.NoError(t, err)
	for i, want := range []string{"1000", "3000"} {
		s, err := l.newSheet(l.groups[i])
		require.NoError(t, err)
		require.NotNil(t, s.tables[""], "sheet %d: want an SLO of %s ms", i, want)
		require.Contains(t, cells(s.tables[""], "median"), want, "sheet %d: want an SLO of %s ms", i, want)
		keepsOwn := i == 1
		if got := strings.Join(s.notes, " "); strings.Contains(got, "have 1.00 s") != keepsOwn {
			t.Errorf("sheet %d: got the notes %q, want the other sheet's SLO in them: %t", i, got, keepsOwn)
		}
	}
}
