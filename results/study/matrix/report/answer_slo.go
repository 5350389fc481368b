package report

import (
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// An SLO is the latency limit by which a table judges its runs. Like a figure, it takes the strictest of the runs' own,
// because those grow with their latency.
type SLO struct {
	strictest, laxest float64 // of the runs' own limits, in milliseconds; 0 if no run has one
	whyOwn            string  // why each run keeps its own; empty if they share the strictest
}

// Common returns the limit of all runs in milliseconds, or 0 if there is none.
func (s SLO) Common() float64 {
	if s.whyOwn != "" {
		return 0
	}
	return s.strictest
}

// replacesOwn reports whether some run is judged by another limit than its own.
func (s SLO) replacesOwn() bool { return s.whyOwn == "" && s.strictest < s.laxest }

// String returns a sentence, or "" if no run has a limit.
func (s SLO) String() string {
	switch {
	case s.strictest == 0:
		return ""
	case s.whyOwn != "":
		limits := human.Length(s.strictest) + " to " + human.Length(s.laxest)
		return "SLO: each run keeps its own, " + limits + ", because " + s.whyOwn + "."
	case s.replacesOwn():
		return "SLO: " + human.Length(s.strictest) + " for all runs, the strictest of their own."
	}
	return "SLO: " + human.Length(s.strictest) + "."
}

func dependsOnSLO(m measure.Measure) bool { return m.ByLimit && m.Name != measure.SLO }

func ownSLO(c *index.Cell) float64 { return c.Outcome.Metrics.Value(measure.SLO) }

// hasSLO reports whether the run has a limit, and measurements that figures draw.
func hasSLO(c *index.Cell) bool { return IsDrawn(c) && ownSLO(c) > 0 }

// shareSLO returns the SLO of the matrix in dir. It sets Outcome.AtCommonSLO of the runs that had another.
func shareSLO(x *index.Index, shown []Measure, dir string) (s SLO) {
	runs := slices.DeleteFunc(slices.Clone(x.Cells), func(c *index.Cell) bool { return !hasSLO(c) })
	for _, c := range runs {
		if s.strictest == 0 || ownSLO(c) < s.strictest {
			s.strictest = ownSLO(c)
		}
		s.laxest = max(s.laxest, ownSLO(c))
	}
	switch {
	case s.strictest == s.laxest:
	case slices.ContainsFunc(x.Dimensions, func(d matrix.Dimension) bool { return d.Name == "slo" }):
		s.whyOwn = "the matrix varies it"
	case dir == "" || applySLO(runs, shown, s.strictest, dir) != nil:
		s.whyOwn = "the operations of some runs could not be read"
	}
	return s
}

// applySLO computes the measures from the records of the runs whose own limit is not ms. It skips those that an
// earlier table has read.
func applySLO(runs []*index.Cell, shown []Measure, ms float64, dir string) error {
	shown = slices.DeleteFunc(slices.Clone(shown), func(m Measure) bool { return !dependsOnSLO(m.Measure) })
	limit := time.Duration(math.Round(ms * float64(time.Millisecond)))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for _, c := range runs {
		known := c.Outcome.AtCommonSLO
		isMissing := func(m Measure) bool { _, ok := known[m.Name]; return !ok }
		if ownSLO(c) == ms || (known[measure.SLO].Value == ms && !slices.ContainsFunc(shown, isMissing)) {
			continue
		}
		g.Go(func() error {
			outcome, err := archive.Within(filepath.Join(dir, index.CellsDir, c.Name), limit)
			if err != nil {
				return err
			}
			values := map[string]measure.Reading{measure.SLO: {State: measure.Exact, Value: ms, Low: ms, High: ms}}
			for _, m := range shown {
				whole, _ := plotspec.WholeRun(m.Measure, c.Args.Fault)
				values[m.Name] = m.Read(outcome)
				values[whole.Name] = whole.Read(outcome)
			}
			c.Outcome.AtCommonSLO = values
			return nil
		})
	}
	return g.Wait()
}
