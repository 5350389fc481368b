package plot

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// lineOf returns the line of a node with these events: "TIME:VALUE" is a sample, "TIME:VALUE*" the first one of a new
// process, and "TIME:released" the end of a fault.
func lineOf(t *testing.T, m nodeMetric, text string) nodeLine {
	t.Helper()
	var events []history.Event
	started := 1.0
	for word := range strings.FieldsSeq(text) {
		at, value, _ := strings.Cut(word, ":")
		e := history.NewReleased(0, "n1", "")
		if strings.HasSuffix(value, "*") {
			started++
		}
		if value != "released" {
			sample := map[string]float64{m.key: number(t, strings.TrimSuffix(value, "*")) / m.scale}
			sample["process_start_time_seconds"] = started
			e = history.NewMetrics("n1", sample)
		}
		e.At = time.Duration(number(t, at) * float64(time.Second))
		events = append(events, e)
	}
	return m.read(events, time.Duration.Seconds)["n1"]
}

func number(t *testing.T, text string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(text, 64)
	require.NoError(t, err)
	return x
}

func TestLinesOfANodeHaveGapsWhileItIsDead(t *testing.T) {
	for _, tc := range []struct {
		name         string
		kind         plotspec.Kind
		events, want string
	}{
		{"steady", plotspec.CPU, "0:5 1:5.5 2:7", "0-1:0.5 1-2:1.5"},
		{"paused", plotspec.CPU, "0:5 1:6 2:7 5.5:released 6:8", "0-1:1 1-2:1 2-6:0.25"},
		{"killed", plotspec.CPU, "0:5 1:6 2:7 5.5:released 6:1*", "0-1:1 1-2:1 5.5-6:2"},
		{"restarted unseen", plotspec.CPU, "0:1 0.5:released 2:2 4:3 12:4*", "0-2:0.5 2-4:0.5 10-12:2"},
		{"restarted at the same time", plotspec.CPU, "0:5 1:6 2:1", "0-1:1 1-2:1"},
		{"one sample", plotspec.CPU, "0:5", ""},
		{"steady", plotspec.Revision, "-1:1 0:5 1:6 2.4:7", "0-1:5 1-2.4:6 2.4-2.4:7"},
		{"observed", plotspec.Revision, "0:5 2:6 4:7", "0-2:5 2-4:6 4-4:7"},
		{"missing sample", plotspec.Memory, "0:5 1:6 3:7 4:8", "0-1:5 1-1:6 3-4:7 4-4:8"},
		{"one sample", plotspec.Memory, "0:5", ""},
		{"quick restart", plotspec.Memory, "0:5 1:6 2:1* 3:2", "0-1:5 1-1:6 2-3:1 3-3:2"},
	} {
		var got []string
		for _, step := range lineOf(t, nodeMetrics[tc.kind], tc.events) {
			got = append(got, fmt.Sprintf("%.3g-%.3g:%.3g", step.From, step.To, step.value))
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s, %s: got %q, want %s", tc.kind, tc.name, got, tc.want)
		}
	}
}

func TestARevisionThatStoodStillJumps(t *testing.T) {
	steps := lineOf(t, nodeMetrics[plotspec.Revision], "0:1 1:2 2:2 3:6 5:7 6:8")
	line := sampleLine{steps, canvas.Span{To: 8}, nthStyle(0)}
	p := plot.New()
	p.X.Min = 0
	p.X.Max = 8
	p.Y.Min = 0
	p.Y.Max = 8
	var drawn recorder.Canvas
	line.Plot(draw.NewCanvas(&drawn, 8, 8), p)
	var got []string
	for _, action := range drawn.Actions {
		if stroke, ok := action.(*recorder.Stroke); ok {
			for _, part := range stroke.Path {
				got = append(got, fmt.Sprint(part.Pos.X, ":", part.Pos.Y))
			}
			got = append(got, "end")
		}
	}
	if want := "0:1 1:2 2:2 3:2 3:6 end 5:7 6:8 end"; strings.Join(got, " ") != want {
		t.Errorf("got the corners %q, want %s", got, want)
	}
}

func TestWindowsCombineTheNodes(t *testing.T) {
	for _, tc := range []struct {
		kind  plotspec.Kind
		nodes []string
		width float64
		want  string
	}{
		{plotspec.CPU, []string{"0:0 1:1 2:2 3:3 4:4", "0:0 1:2 3.5:released 4:1*"}, 1, "3 1 1 2"},
		{plotspec.CPU, []string{"0:0 1:1 2:2"}, 1, "1 1 NaN NaN"},
		{plotspec.CPU, []string{"2:0 3:1 4:2"}, 1, "NaN NaN 1 1"},
		{plotspec.CPU, []string{"0.1:0 1.1:1 2.1:2 3.1:3", "0.9:0 1.9:1 2.9:2 3.9:3"}, 0.5, "2 2 2 2 2 2 2 2"},
		{plotspec.Memory, []string{"0:1 1:9 2:1 3:1", "0:5 1:5 2:5 3:5"}, 2, "9 5"},
		// The second node is cut off from 1 to 3 s.
		{plotspec.Revision, []string{"0:1 1:2 2:3 3:4 4:5", "0.2:1 1.2:2 2.2:2 3.2:4 4.2:5"}, 1, "1 2 2 4"},
		{plotspec.Revision, []string{"0:1 1:2 2:2 3:9"}, 0.5, "1 1 2 2 2 2 9 NaN"},
	} {
		metric := nodeMetrics[tc.kind]
		var lines []nodeLine
		for _, events := range tc.nodes {
			lines = append(lines, lineOf(t, metric, events))
		}
		var got []string
		for _, w := range metric.windowValues(lines, numbers.EvenWindows(0, 4, tc.width)) {
			got = append(got, fmt.Sprintf("%.3g", w.value))
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s of %q: got %q, want %s", tc.kind, tc.nodes, got, tc.want)
		}
	}
}

// realRuns loads runs of real etcd that earlier releases recorded. Both have a killed leader, and no revisions.
func realRuns(t *testing.T, releases ...string) []compare.Run {
	t.Helper()
	var dirs []string
	for _, release := range releases {
		dirs = append(dirs, testenv.Path("cmd/reckon/command/testdata/recorded", release, "leader"))
	}
	side, err := compare.Load(dirs)
	require.NoError(t, err)
	require.Len(t, side.Runs, len(releases))
	return side.Runs
}

// cells returns a column of a table.
func cells(table [][]string, name string) (all []string) {
	for _, row := range table[1:] {
		all = append(all, row[slices.Index(table[0], name)])
	}
	return all
}

// area returns the sum of a table's values, each multiplied by its time from from_s to end.
func area(t *testing.T, table [][]string, value, end string) (sum float64) {
	t.Helper()
	from := cells(table, "from_s")
	to := cells(table, end)
	for i, v := range cells(table, value) {
		if v != "" {
			sum += number(t, v) * (number(t, to[i]) - number(t, from[i]))
		}
	}
	return sum
}

func TestValuesOverTimeAddUpToThoseOfTheRun(t *testing.T) {
	one := realRuns(t, "a9537b3")
	repeated := slices.Concat(one, one)
	seconds := number(t, strings.TrimSuffix(valueOf(one[0], "duration"), "s"))
	whole := fmt.Sprintf("--window=%gs", seconds)
	cpu := one[0].Values["cpu time"] / 1e3
	for name, tc := range map[string]struct{ got, want float64 }{
		"CPU of each node": {area(t, sheetOf(t, one, "cpu").tables["-nodes"], "value", "at_s"), cpu},
		"total CPU":        {area(t, sheetOf(t, repeated, "cpu").tables[""], "median", "to_s"), cpu},
		"missed SLO": {
			area(t, sheetWith(t, one, "--x=time", "--panel=missed SLO", "--window=1s").tables[""], "median", "to_s"),
			one[0].Values[measure.MissedSLO] * seconds,
		},
		"mean": {
			area(t, sheetWith(t, one, "--x=time", "--panel=mean", whole).tables[""], "median", "to_s"),
			one[0].Values[plotspec.Mean] * seconds,
		},
	} {
		if !(math.Abs(tc.got/tc.want-1) < 0.02) {
			t.Errorf("%s: got the area %v, want %v", name, tc.got, tc.want)
		}
	}
}

func TestLabelsOfNodePanelsSayWhatALineIs(t *testing.T) {
	one := realRuns(t, "a9537b3")
	repeated := slices.Concat(one, one)
	for want, s := range map[string]*sheet{
		"CPU (cores)":           sheetWith(t, one, "--x=time", "--panel=cpu time"),
		"database (MB)":         sheetWith(t, one, "--x=time", "--panel=database size", "--color=node"),
		"RSS":                   sheetWith(t, one, "--panel=memory", "--y-label=RSS", "--y-limits=1:99", "--log-y"),
		"total CPU (cores)":     sheetOf(t, repeated, "CPU"),
		"largest memory (MB)":   sheetWith(t, repeated, "--x=time", "--panel=peak memory"),
		"largest database (MB)": sheetWith(t, repeated, "--x=time", "--panel=database size"),
	} {
		if got := s.chart.Panels[0].Y; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFiguresSayWhatRunsLack(t *testing.T) {
	s := sheetOf(t, realRuns(t, "a9537b3"), "revision")
	if want := []string{"revision (earlier releases did not record it)"}; !slices.Equal(s.missing, want) {
		t.Errorf("got %q, want %q", s.missing, want)
	}
	s = sheetWith(t, realRuns(t, "a9537b3"), "--panel=cpu")
	other := compare.Run{Dir: "other"}
	s.group.runs = append(s.group.runs, other)
	s.traces[other.Dir] = trace{simulated: true}
	s.addNodeMetric(plotspec.CPU)
	if want := "No CPU in 1 of 2 runs: simulated nodes report no metrics."; !slices.Contains(s.notes, want) {
		t.Errorf("got the notes %q, want %q", s.notes, want)
	}
}

func TestLargeRevisionsKeepTheirDigits(t *testing.T) {
	s := sheetOf(t, realRuns(t, "a9537b3"), "cpu")
	points := plotter.XYs{{X: 1, Y: 250_000_011}, {X: 2, Y: 250_000_019}}
	s.fitRevisions(plotspec.Revision, points)
	s.addTimePanel(s.newTimePlots(), points, math.Inf(1), "revision", nil)
	s.labelRevisions()
	axis := s.chart.Panels[len(s.chart.Panels)-1].Plot.Y
	var got []string
	for _, tick := range axis.Tick.Marker.Ticks(axis.Min, axis.Max) {
		got = append(got, tick.Label)
	}
	if want := []string{"250000010", "250000015", "250000020"}; !slices.Equal(got, want) {
		t.Errorf("got the ticks %q, want %q", got, want)
	}
}

func TestNodesWithoutClientsHaveARole(t *testing.T) {
	runs := realRuns(t, "a9537b3")
	withSlices, _, err := splitByEveryNode(runs)
	require.NoError(t, err)
	bare := []compare.Run{{Dir: runs[0].Dir, Axes: runs[0].Axes}} // it has no slices
	split, leaders, err := splitByEveryNode(bare)
	require.NoError(t, err)
	require.Len(t, split, 3)
	require.Len(t, withSlices, 3)
	got := leaders[runs[0].Dir]
	want := leaderInSlices(runs[0])
	assert.Equal(t, want, got)
	assert.NotEmpty(t, got)
}

func TestLabelsTakeValuesAsTheyWereTyped(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("etcd", nil, 0o777))
	program, _ := filepath.Abs("etcd")
	run := func(system, duration string) compare.Run {
		return compare.Run{Axes: map[string]string{
			"system": system, "topology": "simple", "workload": "uniform", "fault": "none", "--duration": duration,
		}}
	}
	l := &layout{runs: []compare.Run{run("etcd", "1m0s"), run("etcd@"+program, "2s")}}
	l.varying = varying(l.runs)
	l.Color = "system"
	l.X = "duration"
	l.Labels = map[string]string{"etcd@./etcd": "mine", "etcd": "theirs", "duration=60": "long", "etcd@./other": "x"}
	warnings := l.resolveLabels()
	got := fmt.Sprint(l.seriesLabel("system", "etcd@"+program), " ", l.seriesLabel("system", "etcd"), " ",
		l.seriesLabel("duration", "1m0s"))
	want := "mine theirs long"
	assert.Equal(t, want, got, "want %q and one warning", want)
	assert.Len(t, warnings, 1, "want %q and one warning", want)
}
