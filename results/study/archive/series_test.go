package archive

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A trend keeps the pruned runs of an earlier release, unless its measure was redefined since.
func TestTrendsKeepOlderSummaries(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := resultstest.ComparedSide(t, t.TempDir(), "nights", 4, func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{P50: 40, Rate: 90, Started: day0.Add(time.Duration(i) * time.Hour),
			Edit: func(s *results.Summary) {
				if i < 2 {
					s.Definitions = 7
				}
			}}
	})
	for name, want := range map[string]int{"p50 before": 4, "throughput": 2} {
		m, err := measure.Find(name)
		must(t, err)
		if series := SeriesOf(open(t, root).Runs, m); len(series) != 1 || len(series[0].Points) != want {
			t.Errorf("%s: got %+v, want one series of %d points", name, series, want)
		}
	}
}
