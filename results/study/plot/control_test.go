package plot

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// sweepRuns returns a run for each line such as "lossy --fault-loss=10". The nth has a p99 of n, and if it has a fault,
// 10 n during that.
func sweepRuns(lines ...string) (all []compare.Run) {
	for i, line := range lines {
		fields := strings.Fields(line)
		n := float64(i + 1)
		r := compare.Run{
			Dir: fmt.Sprint(n), Values: map[string]float64{"p99": n},
			Axes: map[string]string{"system": "etcd", "fault": fields[0], "--fault-target": ""},
		}
		for _, field := range fields[1:] {
			name, value, _ := strings.Cut(field, "=")
			r.Axes[name] = value
		}
		if fields[0] != "none" {
			r.Values["p99 during"] = 10 * n
			r.Values["time to recover"] = 100 * n
		}
		all = append(all, r)
	}
	return all
}

func specOf(t *testing.T, s plotspec.Spec, panel string) plotspec.Spec {
	t.Helper()
	require.NoError(t, s.Panels.Set(panel))
	return s
}

// describeSheets returns a line for each figure: its name, its medians and its notes.
func describeSheets(t *testing.T, runs []compare.Run, spec plotspec.Spec) string {
	t.Helper()
	l, err := newLayout(runs, spec)
	require.NoError(t, err)
	var lines []string
	for _, g := range l.groups {
		s, err := l.newSheet(g)
		require.NoError(t, err)
		table := s.tables[""]
		parts := []string{s.chart.Name + ":"}
		for _, row := range table[1:] {
			parts = append(parts, row[slices.Index(table[0], "median")])
		}
		if slices.Contains(s.explanations, wholeRunSentence) {
			parts = append(parts, wholeRunSentence)
		}
		lines = append(lines, strings.Join(append(parts, s.notes...), " "))
	}
	return strings.Join(lines, "\n")
}

func TestNoRunVanishes(t *testing.T) {
	const whole = " Without a fault, the value is that of the whole run."
	const low, high = "lossy --fault-loss=10", "lossy --fault-loss=50"
	for _, tc := range []struct {
		name, x, color, columns, panel string
		runs                           []string
		want                           string
	}{
		{"no place on x", "fault-loss", "", "", "p99", []string{low, high, "none"}, "f: 3 1 2"},
		{"no phase", "fault", "", "", "p99 during", []string{"pause", "none"}, "f: 2 10" + whole},
		{"no value", "fault", "", "", "ttr", []string{"pause", "none", "none"},
			"f: 100 Left out: 2 runs of none (no ttr)."},
		{"no value beside a sweep", "fault-loss", "system", "", "ttr", []string{low, high, "none system=b"},
			"f-lossy: 100 200 Left out: 1 run of b none (no ttr)."},
		{"no colour", "fault", "fault-loss", "", "p99", []string{low, high, "none"}, "f: 1 2 3"},
		{"no column", "fault", "", "fault-loss", "p99", []string{low, high, "none"}, "f: 1 2 3"},
		{"another fault", "fault-loss", "system", "", "p99", []string{low, high + " system=b", "pause", "none"},
			"f-lossy: 2 4 1\nf-pause: 3"},
		{"a target", "fault", "system", "", "p99", []string{"pause --fault-target=n1", "none system=b"}, "f: 2 1"},
		{"two targets", "fault", "system", "", "p99",
			[]string{"pause --fault-target=n1", "pause --fault-target=n2", "none system=b"},
			"f-fault-target-n1: 3 1\nf-fault-target-n2: 3 2"},
		{"other links", "fault", "system", "", "p99", []string{"pause --link-rate=1", "none --link-rate= system=b"},
			"f: 2\nf-link-rate-1: 1"},
		{"nothing tells them apart", "rate", "system", "", "p99", []string{"pause --rate=1", "none --rate=2 system=b"},
			"f-none: 2\nf-pause: 1"},
		{"a seventh colour", "fault", "mtbf", "", "p99",
			[]string{"a --mtbf=1", "a --mtbf=2", "a --mtbf=3", "a --mtbf=4", "a --mtbf=5", "a --mtbf=6", "none"},
			"f: 1 2 3 4 5 6 Left out: 1 run of none (no colour is left)."},
	} {
		spec := specOf(t, plotspec.Spec{Name: "f", X: tc.x, Color: tc.color, Columns: tc.columns}, tc.panel)
		if got := describeSheets(t, sweepRuns(tc.runs...), spec); got != tc.want {
			t.Errorf("%s: got\n%s\nwant\n%s", tc.name, got, tc.want)
		}
	}
}

func TestCellsWithoutARunAreNamed(t *testing.T) {
	runs := sweepRuns("a --rate=1", "a --rate=2", "b --rate=1")
	spec := specOf(t, plotspec.Spec{Name: "f", X: "rate", Where: plotspec.Where{"fault": {Any: []string{"a"}}}}, "p99")
	spec.Cells = []plotspec.Cell{
		{Dir: "1", Name: "drawn"}, {Dir: "b", Name: "not selected", Values: map[string]string{"fault": "b"}},
	}
	for name := range strings.SplitSeq("c c d e f g", " ") {
		dir := fmt.Sprint("x", len(spec.Cells))
		spec.Cells = append(spec.Cells, plotspec.Cell{Dir: dir, Name: name, Why: "not run"})
	}
	const want = "f: 1 2 Left out: 6 runs of c; d; e; f; and 1 more (not run)."
	if got := describeSheets(t, runs, spec); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamedCellsGetOneFigure(t *testing.T) {
	runs := sweepRuns("none", "pause --fault-for=1s", "isolate --fault-target=n1")
	spec := specOf(t, plotspec.Spec{}, "p99")
	spec.Cells = []plotspec.Cell{
		{Dir: "1", Name: "none"}, {Dir: "2", Name: "z", Named: true}, {Dir: "3", Name: "a", Named: true},
	}
	drawn, err := DrawFigures(runs, []plotspec.Spec{spec}, t.TempDir())
	if assert.NoError(t, err, "want only p99-by-name") {
		if assert.Len(t, drawn.Paths, 1, "want only p99-by-name") {
			assert.Equal(t, "p99-by-name.svg", filepath.Base(drawn.Paths[0]), "want only p99-by-name")
		}
	}
	spec.X = plotspec.NameAxis
	if got, want := describeSheets(t, runs, spec), "p99-by-name: 1 2 3"; got != want {
		t.Errorf("got %q, want %q, in the order of the cells", got, want)
	}
}

// strokesOf returns the straight lines in the first panel of a sheet.
func strokesOf(s *sheet) (all [][2]vg.Point) {
	var drawn recorder.Canvas
	s.chart.Panels[0].Plot.Draw(draw.NewCanvas(&drawn, 200, 200))
	var last any
	for _, a := range drawn.Actions {
		switch a := a.(type) {
		case *recorder.SetColor:
			last = a.Color
		case *recorder.Stroke:
			if len(a.Path) == 2 && (last == colours[0] || last == colours[1]) {
				all = append(all, [2]vg.Point{a.Path[0].Pos, a.Path[1].Pos})
			}
		}
	}
	return all
}

func TestControlIsAHorizontalLine(t *testing.T) {
	runs := sweepRuns("lossy --fault-loss=10", "lossy --fault-loss=50", "none")
	s := sheetWith(t, runs, "--x=fault-loss", "--panel=p99")
	isLevel := func(l [2]vg.Point) bool { return l[0].Y == l[1].Y && l[1].X-l[0].X > 100 }
	if !slices.ContainsFunc(strokesOf(s), isLevel) {
		t.Errorf("got the lines %v, want one across the panel", strokesOf(s))
	}
	if got := s.chart.Panels[0].Plot.X.Label.Text; !strings.HasSuffix(got, "(%)") {
		t.Errorf("x has the label %q, want a unit", got)
	}
}

func TestRangesOnANumericAxisStandApart(t *testing.T) {
	lines := []string{"a --rate=1", "a --rate=2", "b --rate=1", "b --rate=2"}
	places := map[vg.Length]bool{}
	for _, l := range strokesOf(sheetWith(t, sweepRuns(slices.Repeat(lines, 2)...), "--x=rate", "--panel=p99")) {
		if l[0].X == l[1].X {
			places[l[0].X] = true
		}
	}
	if len(places) != len(lines) {
		t.Errorf("got ranges at %v, want %d places", places, len(lines))
	}
}

func TestGapsHaveTheirNumbers(t *testing.T) {
	runs := sweepRuns("a", "b")
	for i := range runs {
		runs[i].Values["outage"] = 173
		runs[i].Findings.Gap = &results.LongestGap{}
	}
	table := sheetOf(t, runs, "outage").tables[""]
	got := table[1][slices.Index(table[0], "values")] + " " + table[1][slices.Index(table[0], "numbers")]
	if got != "none 173" {
		t.Errorf("values and numbers: got %q, want none and 173", got)
	}
	spec := specOf(t, plotspec.Spec{}, "outage")
	if got := ranks(readingsOf(runs, spec.Measures()[0])); !slices.Equal(got, []float64{173, 173}) {
		t.Errorf("a cdf gets %v, want the gaps", got)
	}
}

func TestFiguresWithOneNameGetTwoFiles(t *testing.T) {
	named := plotspec.Spec{Name: "f", X: "rate"}
	specs := []plotspec.Spec{specOf(t, named, "p50,p99"), specOf(t, named, "p99")}
	drawn, err := DrawFigures(sweepRuns("a --rate=1", "a --rate=2"), specs, t.TempDir())
	p := drawn.Paths
	if assert.NoError(t, err, "want another file and then f.svg") {
		if assert.Len(t, p, 2, "want another file and then f.svg") {
			assert.NotEqual(t, p[1], p[0], "want another file and then f.svg")
			assert.Equal(t, "f.svg", filepath.Base(p[1]), "want another file and then f.svg")
		}
	}
}
