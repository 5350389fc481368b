package compare

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func loadSide(t testing.TB, paths ...string) Side {
	t.Helper()
	s, err := Load(paths)
	require.NoError(t, err)
	return s
}

func comparisonOf(t testing.TB, a, b Side) *Comparison {
	t.Helper()
	c, err := Compare(a, b, false)
	require.NoError(t, err)
	return c
}

// Every figure is there in every format, with its numbers, and the comparison names it.
func TestFiguresAreWritten(t *testing.T) {
	root := t.TempDir()
	c := comparisonOf(t, loadSide(t, resultstest.ComparedMatrix(t, root, "a", "etcd", 0)...), loadSide(t, resultstest.ComparedMatrix(t, root, "b", "etcd-no-pre-vote", 3000)...))
	out := os.Getenv("RECKON_FIGURES") // to look at them
	if out == "" {
		out = t.TempDir()
	}
	require.NoError(t, WriteFigures(c, out))
	for _, name := range []string{"ecdf-01-leader-link-latency-1ms", "box-time-to-recover", "heat-time-to-recover"} {
		if !slices.Contains(c.Figures, filepath.Join(out, name+".svg")) {
			t.Errorf("%s is not among %q", name, c.Figures)
		}
		for _, kind := range []string{"svg", "pdf", "png", "csv"} {
			b, err := os.ReadFile(filepath.Join(out, name+"."+kind))
			assert.NoError(t, err, "%s.%s", name, kind)
			assert.GreaterOrEqual(t, len(b), 100, "%s.%s", name, kind)
		}
	}
	if err := WriteFigures(c, filepath.Join(out, "nowhere")); err == nil {
		t.Error("no error where nothing could be written")
	}
}

// Many long names beneath a heat map do not overlap, and all formats can be drawn.
func TestWideHeatMap(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(8, 8))
	of := func(name, system string) Side {
		var dirs []string
		for i, fault := range []string{"leader", "partial-partition", "intermittent-full", "slow-link", "kill-n", "intermittent-partial"} {
			for _, rate := range []string{"100", "1000"} {
				dirs = append(dirs, resultstest.ComparedSide(t, root, fmt.Sprintf("%s/%d-%s", name, i, rate), 5, func(int) resultstest.ComparedRun {
					m := resultstest.ComparedLikeEtcd(rng, system, 0)
					m.Fault = fault
					m.Flags = map[string]string{"rate": rate}
					return m
				}))
			}
		}
		return loadSide(t, dirs...)
	}
	c := comparisonOf(t, of("a", "etcd"), of("b", "memory"))
	d, ok := drawHeatMap(c, measure.TimeToRecover)
	require.True(t, ok)
	require.Len(t, d.rows, 12)
	for _, kind := range []string{"svg", "pdf", "png"} {
		b, err := d.chart.Draw(kind)
		assert.NoError(t, err, kind)
		assert.NotEmpty(t, b, kind)
		if out := os.Getenv("RECKON_FIGURES"); out != "" {
			if err := os.WriteFile(filepath.Join(out, "wide-heat."+kind), b, 0o666); err != nil {
				t.Error(err)
			}
		}
	}
}

// A box shows the numbers of the table: its median is the table's, and what never ended is ranked
// last.
func TestBoxesShowTheTable(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	inf := math.Inf(1)
	for n := 1; n < 40; n++ {
		var values []float64
		for range n {
			v := 1000 * rng.ExpFloat64()
			if rng.IntN(5) == 0 {
				v = inf
			}
			values = append(values, v)
		}
		b, ok := boxOf(values)
		assert.True(t, ok)
		assert.Equal(t, stats.Median(values), b.median)
		assert.LessOrEqual(t, b.low, b.q1)
		assert.LessOrEqual(t, b.q1, b.median)
		assert.LessOrEqual(t, b.median, b.q3)
		assert.LessOrEqual(t, b.q3, b.high)
	}
	b, _ := boxOf([]float64{1, 2, 3, inf, inf, inf, inf})
	assert.Equal(t, 2.5, b.q1, "mostly never")
	assert.Equal(t, inf, b.median, "mostly never")
	assert.Equal(t, inf, b.high, "mostly never")
	assert.Equal(t, 1.0, b.low, "mostly never")
	root := t.TempDir()
	c := comparisonOf(t, loadSide(t, resultstest.ComparedSide(t, root, "a", 6, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })),
		loadSide(t, resultstest.ComparedSide(t, root, "b", 6, func(int) resultstest.ComparedRun {
			return resultstest.ComparedRun{System: "memory", TTR: []float64{math.NaN()}}
		})))
	d := boxes(c, measure.TimeToRecover)[0]
	got := strings.Join(d.rows[len(d.rows)-1], ",")
	assert.Len(t, d.rows, 2, "the side that never recovered is %q", got)
	assert.Equal(t, "B,memory,6,6,inf,inf,inf,inf,inf", got, "the side that never recovered is %q", got)
	if _, err := d.chart.Draw("svg"); err != nil {
		t.Error(err)
	}
}

// A tile without a known difference has no colour, nor has one of none.
func TestTilesOfNoDifference(t *testing.T) {
	for _, c := range []struct{ most, value, want float64 }{{10, math.NaN(), 0}, {0, 0, 0}, {10, -5, 0.5}, {0, math.Inf(-1), 1}} {
		if got := (heatMap{most: c.most}).share(c.value); got != c.want {
			t.Errorf("%v of %v has the colour's share %v, want %v", c.value, c.most, got, c.want)
		}
	}
}

// No two labels of a figure of boxes lie over each other, however long, and none has more cells
// than a column has room for.
func TestBoxesHaveRoom(t *testing.T) {
	if p := (boxPair{name: "leader", n: "n = 5, 5"}); p.head() != boxLabel {
		t.Errorf("short labels take %v", p.head())
	}
	if p := (boxPair{name: "simple, intermittent-partial, mtbf 500ms, number-nodes 3", n: "n = 5, 5 (1 unbounded)"}); p.head() != 2*boxLabel {
		t.Errorf("long labels take %v", p.head())
	}
	long := strings.Repeat("quite long ", 20)
	cut := fit(long, 100)
	assert.False(t, canvas.TextStyle(canvas.Dark).Width(cut) > 100, "cut to %q", cut)
	assert.True(t, strings.HasSuffix(cut, "…"), "cut to %q", cut)
	assert.Equal(t, "short", fit("short", 100))
	c := &Comparison{A: RunCounts{Label: long}, B: RunCounts{Label: "b"}}
	for i := range 40 {
		r := &Result{Measure: measure.TimeToRecover, Values: [2][]float64{{1, 2, float64(i)}, {4, math.Inf(1)}}}
		c.Cells = append(c.Cells, &Cell{Name: fmt.Sprint(i), Results: []*Result{r}})
	}
	rows := 0
	names := map[string]bool{}
	for _, d := range boxes(c, measure.TimeToRecover) {
		rows = rows + len(d.rows)
		names[d.chart.Name] = true
		if h := d.chart.Panels[0].Height; h > 9*72 {
			t.Errorf("%s is %v points high", d.chart.Name, h)
		}
	}
	assert.Equal(t, 80, rows)
	assert.Len(t, names, 3)
}

func TestMissingCharactersAreNamedOnce(t *testing.T) {
	root := t.TempDir()
	a := resultstest.ComparedMatrix(t, root, "a", "etcd", 0)
	b := resultstest.ComparedMatrix(t, root, "b", "etcd-no-pre-vote", 3000)
	c := comparisonOf(t, loadSide(t, a...), loadSide(t, b...))
	c.A.Label = "Δ"
	c.B.Label = "遅"
	before := len(c.Notes)
	require.NoError(t, WriteFigures(c, t.TempDir()))
	want := []string{"figures: the font lacks U+9045 '遅'; see --font"}
	if got := c.Notes[before:]; !slices.Equal(got, want) {
		t.Errorf("new notes: got %q, want %q", got, want)
	}
}
