package plot

import (
	"encoding/csv"
	"errors"
	"flag"
	"image/color"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

var pictures = flag.String("pictures", "", "keep the figures in this directory, to be looked at")

func runs(t *testing.T) []compare.Run {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	var dirs []string
	for _, system := range []string{"etcd", "etcd-no-pre-vote"} {
		for timeout, ms := range map[string]float64{"250ms": 250, "1s": 1000, "500ms": 500} {
			dirs = append(dirs, resultstest.ComparedSide(t, root, system+timeout, 8, func(i int) resultstest.ComparedRun {
				r := resultstest.ComparedRun{System: system, Flags: map[string]string{"failure-timeout": timeout}, TTR: []float64{ms * (1 + rng.Float64())}, Gap: 100}
				if i == 0 && ms == 1000 {
					r.TTR = []float64{math.NaN()}
				}
				return r
			}))
		}
	}
	s, err := compare.Load(dirs)
	require.NoError(t, err)
	return s.Runs
}

// The figure's numbers are those of the runs, and its axes are found without being named.
func TestFigures(t *testing.T) {
	all := runs(t)
	out := t.TempDir()
	if *pictures != "" {
		out = *pictures
	}
	ttr, _ := measure.Find("ttr")
	paths, err := drawEach(all, plotspec.Spec{}, []measure.Measure{ttr}, out)
	require.NoError(t, err)
	require.Len(t, paths, 1)
	require.Equal(t, "ttr-by-failure-timeout.svg", filepath.Base(paths[0]))
	f, err := os.Open(strings.TrimSuffix(paths[0], "svg") + "csv")
	require.NoError(t, err)
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 7)
	require.Equal(t, []string{"failure-timeout", "system"}, rows[0][:2])
	require.Equal(t, "250ms", rows[1][0])
	require.Equal(t, "1s", rows[3][0])
	for _, row := range rows[1:] {
		var values []float64
		for _, r := range all {
			if r.Axes["system"] == row[1] && r.Axes["--failure-timeout"] == row[0] {
				values = append(values, r.Values[measure.TimeToRecover])
			}
		}
		median := decimal(stats.Median(values))
		want := []string{"8", median, decimal(slices.Min(values)), median}
		if slices.Contains(values, math.Inf(1)) { // these summaries do not say how long that run was down
			want[1] = ""
			want[3] += measure.UnclearMark
		}
		if got := []string{row[4], row[6], row[7], row[len(row)-1]}; !slices.Equal(got, want) {
			t.Errorf("%v: got the runs, median, low end and reading %q, want %q", values, got, want)
		}
	}
	for axes, want := range map[*plotspec.Spec]string{{X: "rate"}: `the runs do not vary in "rate"; they do in failure-timeout, system`, {Color: "sistem"}: `did you mean "system"`, {X: "system", Color: "system"}: "is both"} {
		_, err := drawEach(all, *axes, []measure.Measure{ttr}, out)
		assert.ErrorContains(t, err, want, "%+v", axes)
	}
	if _, err := drawEach(all[:1], plotspec.Spec{}, []measure.Measure{ttr}, out); !errors.Is(err, ErrNothing) {
		t.Errorf("one run: %v", err)
	}
}

// Runs with different versions of a system share no point, whatever is drawn, also where other systems are beside it.
func TestVersionsAreNotMixed(t *testing.T) {
	root := t.TempDir()
	ms := 100.0
	var dirs []string
	add := func(system, version string) {
		for _, timeout := range []string{"250ms", "1s"} {
			for _, rate := range []string{"100", "200"} {
				ms++
				flags := map[string]string{"failure-timeout": timeout, "rate": rate}
				dirs = append(dirs, resultstest.ComparedSide(t, root, system+version+timeout+rate, 3, func(int) resultstest.ComparedRun {
					return resultstest.ComparedRun{System: system, Version: "etcd " + version, Flags: flags, TTR: []float64{ms}}
				}))
			}
		}
	}
	add("etcd", "3.6.5")
	add("etcd", "3.7.3")
	ttr, _ := measure.Find("ttr")
	for figures := 2; figures <= 3; figures++ { // once of etcd alone
		s, err := compare.Load(dirs)
		require.NoError(t, err)
		paths, err := drawEach(s.Runs, plotspec.Spec{X: "failure-timeout", Color: "rate"}, []measure.Measure{ttr}, t.TempDir())
		require.NoError(t, err, "%d figures, want %d", len(paths), figures)
		require.Len(t, paths, figures, "%d figures, want %d", len(paths), figures)
		for _, path := range paths {
			text, err := os.ReadFile(strings.TrimSuffix(path, "svg") + "csv")
			require.NoError(t, err)
			rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
			require.NoError(t, err, path)
			require.Len(t, rows, 5, path)
			for _, row := range rows[1:] {
				if n, median := row[4], row[6]; n != "3" || strings.Contains(median, ".") { // all runs of a version took as long
					t.Errorf("%s mixes versions: %v", filepath.Base(path), row)
				}
			}
		}
		add("etcd-no-pre-vote", "3.7.3")
	}
}

// The interval holds the true median in at least 95 of 100 samples, whatever their distribution.
func TestIntervalsHoldTheMedian(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	for n := 1; n < 40; n++ {
		if k := stats.MedianRank(n); (k > 0) != (n >= intervalRuns) {
			t.Fatalf("%d values: %d", n, k)
		}
		if n < 6 {
			continue
		}
		held := 0
		const samples = 4000
		for range samples {
			var x []float64
			for range n {
				x = append(x, rng.ExpFloat64())
			}
			if p := newPoint("", exact(x...)); p.low <= math.Ln2 && math.Ln2 <= p.high {
				held++
			}
		}
		if share := float64(held) / samples; share < 0.95-5*math.Sqrt(0.95*0.05/samples) {
			t.Errorf("%d values: the interval holds the median in %.1f %%", n, 100*share)
		}
	}
}

// No line leads through a value of x at which service did not recover in at least half of the runs.
func TestLinesEndWhereServiceDidNotRecover(t *testing.T) {
	for _, c := range []struct {
		medians []float64
		lines   int // from one value of x to the next
	}{{[]float64{1, 2, 3}, 2}, {[]float64{1, math.Inf(1), 3}, 0}, {[]float64{1, 2, math.Inf(1), 3}, 1}} {
		d := dots{color: colours[0], line: true,
			x: xScale{values: []string{"1", "2", "3", "4"}}}
		for i, m := range c.medians {
			d.points = append(d.points, newPoint(d.x.values[i], exact(m)))
		}
		var drawn recorder.Canvas
		p := plot.New()
		p.X.Min = 0
		p.X.Max = 4
		p.Y.Min = 0
		p.Y.Max = 4
		d.Plot(draw.NewCanvas(&drawn, 300, 300), p)
		lines := 0
		for _, a := range drawn.Actions {
			stroke, ok := a.(*recorder.Stroke)
			for i := 1; ok && i < len(stroke.Path); i++ {
				if stroke.Path[i].Type == vg.LineComp && stroke.Path[i].Pos.X != stroke.Path[i-1].Pos.X {
					lines++
				}
			}
		}
		if lines != c.lines {
			t.Errorf("medians %v: %d lines between them, want %d", c.medians, lines, c.lines)
		}
	}
}

// A median is hollow where the machine was busy in one of its runs.
func TestPointsWithWarningsAreHollow(t *testing.T) {
	all := runs(t)
	all[0].Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
	ttr, _ := measure.Find("ttr")
	const x = "--failure-timeout"
	f := newFigure(&group{runs: all}, x, "", ttr, map[string][]string{x: {"250ms", "500ms", "1s"}})
	for _, p := range f.series[0].points {
		if p.hasWarning != (p.x == all[0].Axes[x]) {
			t.Errorf("%s has a warning: %v", p.x, p.hasWarning)
		}
		var drawn recorder.Canvas
		style{color: colours[0]}.mark(draw.NewCanvas(&drawn, 100, 100), vg.Point{X: 50, Y: 50}, p.hasWarning)
		ring := slices.ContainsFunc(drawn.Actions, func(a recorder.Action) bool {
			set, is := a.(*recorder.SetColor)
			return is && set.Color == color.White
		})
		if ring != p.hasWarning {
			t.Errorf("%s is drawn as a ring: %v", p.x, ring)
		}
	}
}

// Strips must lie above the highest value, which the axis leaves a tenth of the panel for.
func TestStripsOverTimeHideNothing(t *testing.T) {
	p := plot.New()
	p.X.Min = 0
	p.X.Max = 100
	p.Y.Min = 0
	p.Y.Max = 1
	var drawn recorder.Canvas
	for row := range mostColours {
		line := timeLine{style: style{color: colours[row]}, omits: []canvas.Span{{From: 20, To: 30}}, row: row}
		line.Plot(draw.NewCanvas(&drawn, 100, stackedHeight), p)
	}
	rows := map[vg.Length]bool{}
	for _, a := range drawn.Actions {
		if fill, ok := a.(*recorder.Fill); ok && fill.Path[0].Pos.Y > stackedHeight/1.12 {
			rows[fill.Path[0].Pos.Y] = true
		}
	}
	if len(rows) != mostColours {
		t.Errorf("got strips at %v, want a row for each colour at the top", rows)
	}
}

// No table has a formula. Only values that scripts look for keep their sign, unless the user asks for safe cells.
func TestSafeCells(t *testing.T) {
	values := []string{"--fast", "-5s", "=1+1", "@SUM(1)", "-1+1", "+A1"}
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "a", len(values), func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{Flags: map[string]string{"leader": values[i]}, TTR: []float64{1000}}
	})})
	require.NoError(t, err)
	for _, safe := range []bool{false, true} {
		path, err := sheetOf(t, side.Runs, "ttr").write(t.TempDir(), safe)
		require.NoError(t, err)
		table, err := os.ReadFile(strings.TrimSuffix(path, "svg") + "csv")
		require.NoError(t, err)
		for i, v := range values {
			if want := safe || i > 1; strings.Contains(string(table), "\n'"+v+",") != want {
				t.Errorf("safe cells %v: want an apostrophe before %s: %v, in\n%s", safe, v, want, table)
			}
		}
	}
}

// drawEach draws a figure of each measure, and returns the paths of the SVG files.
func drawEach(runs []compare.Run, s plotspec.Spec, measures []measure.Measure, out string) ([]string, error) {
	drawn, err := DrawFigures(runs, EachMeasure(s, measures), out)
	return drawn.Paths, err
}

func exact(values ...float64) (all []measure.Reading) {
	for _, v := range values {
		all = append(all, measure.Measure{}.ReadingOf(v))
	}
	return all
}
