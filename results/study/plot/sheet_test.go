package plot

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// sheetOf returns the first sheet of a figure with one panel.
func sheetOf(t *testing.T, runs []compare.Run, panel string) *sheet {
	t.Helper()
	return sheetWith(t, runs, "--panel="+panel)
}

// sheetWith returns the first sheet of the figure that the flags describe.
func sheetWith(t *testing.T, runs []compare.Run, args ...string) *sheet {
	t.Helper()
	return firstSheet(t, runs, specFrom(t, args...))
}

// specFrom returns the figure that the flags describe.
func specFrom(t *testing.T, args ...string) (spec plotspec.Spec) {
	t.Helper()
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	spec.Bind(fs)
	labels := fs.StringToString("label", nil, "")
	require.NoError(t, fs.Parse(args))
	spec.Labels = *labels
	return spec
}

func firstSheet(t *testing.T, runs []compare.Run, spec plotspec.Spec) *sheet {
	t.Helper()
	l, err := newLayout(runs, spec)
	require.NoError(t, err)
	l.resolveLabels()
	s, err := l.newSheet(l.groups[0])
	require.NoError(t, err)
	return s
}

func TestTicksStandAtTheirValues(t *testing.T) {
	axis := sheetOf(t, runs(t), "ttr").chart.Panels[0].Plot.X
	want := []plot.Tick{{Value: 0.25, Label: "0.25"}, {Value: 0.5, Label: "0.5"}, {Value: 1, Label: "1"}}
	if got := axis.Tick.Marker.Ticks(axis.Min, axis.Max); !slices.Equal(got, want) {
		t.Errorf("ticks %v, want %v", got, want)
	}
	if axis.Label.Text != "election timeout (s)" {
		t.Errorf("label %q", axis.Label.Text)
	}
}

func TestWarningsReachTheFigure(t *testing.T) {
	all := runs(t)
	if notes := sheetOf(t, all, "ttr").notes; len(notes) > 0 {
		t.Errorf("runs without warnings have the notes %q", notes)
	}
	all[0].Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
	all[1].Verdict = results.StatusInvalid
	want := []string{"Invalid: 1 of 48 runs.", "Warning, disturbed: 1 of 48 runs."}
	if notes := sheetOf(t, all, "ttr").notes; !slices.Equal(notes, want) {
		t.Errorf("notes %q, want %q", notes, want)
	}
}

func TestPassesAreCountedByOutcome(t *testing.T) {
	run := func(fault string, generate, verify results.PassCount, damaged int) compare.Run {
		return compare.Run{
			Axes:     map[string]string{"fault": fault},
			Kibishii: &results.Kibishii{Generate: generate, Verify: verify, Damaged: make([]results.DamagedPath, damaged)},
		}
	}
	got := sheetOf(t, []compare.Run{
		run("leader", results.PassCount{OK: 4, Failed: 1}, results.PassCount{OK: 3, Failed: 2}, 0),
		run("leader", results.PassCount{OK: 1, Unknown: 1}, results.PassCount{OK: 1}, 0),
		run("corrupt-data", results.PassCount{OK: 2}, results.PassCount{OK: 1, Failed: 1}, 7),
		{ // the runs above are of an earlier release
			Axes:     map[string]string{"fault": "pause"},
			Kibishii: &results.Kibishii{Outcomes: results.PassOutcomes{Passed: 5, Incomplete: 4, Failed: 3, Damaged: 2}},
		},
	}, "verification").tables["-passes"]
	want := [][]string{
		{"fault", "passed", "failed", "damaged", "unfinished", "incomplete", "runs", "damaged_runs",
			"passed_per_run", "failed_per_run", "damaged_per_run", "incomplete_per_run", "passed_min", "passed_max"},
		{"corrupt-data", "3", "0", "1", "0", "0", "1", "1", "3", "0", "1", "0", "3", "3"},
		{"leader", "9", "3", "0", "1", "1", "2", "0", "4.5", "1.5", "0", "0.5", "2", "7"},
		{"pause", "5", "3", "2", "0", "4", "1", "1", "5", "3", "2", "4", "5", "5"},
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A run without an outage is drawn at its longest gap, with a mark that says so.
func TestGapsAreMarked(t *testing.T) {
	all := runs(t)
	isRing := func(k canvas.Key) bool { return strings.HasPrefix(k.Text, "no outage") }
	if slices.ContainsFunc(sheetOf(t, all, "outage").chart.Keys, isRing) {
		t.Error("outages are marked as gaps")
	}
	for i := range all {
		all[i].Findings.Gap = &results.LongestGap{}
	}
	s := sheetOf(t, all, "outage")
	y := s.chart.Panels[0].Plot.Y
	for _, tick := range y.Tick.Marker.Ticks(y.Min, y.Max) {
		if tick.Label != canvas.Number(tick.Value) {
			t.Errorf("the axis has %q at %v", tick.Label, tick.Value)
		}
	}
	assert.True(t, slices.ContainsFunc(s.chart.Keys, isRing),
		"got the keys %v and an axis up to %v, want a mark for gaps of 100 ms", s.chart.Keys, y.Max)
	assert.GreaterOrEqual(t, y.Max, 100.0, "want a mark for gaps of 100 ms")
}

func TestOneLineStandsForTheNotes(t *testing.T) {
	all := runs(t)
	for i, r := range all {
		r.Axes["--arrival-process"] = "closed"
		r.Axes[compare.VersionAxis] = results.Simulated
		all[i] = compare.Run{Dir: r.Dir, Axes: r.Axes, Values: r.Values} // its record has an open loop
	}
	all[0].Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
	s := sheetWith(t, all, "--panel=ttr", "--y-limits=600:900")
	if want := []string{"Simulated. 1 warning in the caption."}; !slices.Equal(s.chart.Notes, want) {
		t.Errorf("got the notes %q, want %q", s.chart.Notes, want)
	}
	for _, want := range []string{"closed loop hides latency", belowAxisNote, "disturbed"} {
		if !strings.Contains(s.caption(), want) {
			t.Errorf("the caption lacks %q: %s", want, s.caption())
		}
	}
}

func TestWindowHoldsEnoughOperations(t *testing.T) {
	for _, c := range []struct {
		rate, arrivals string
		throughput     float64
		panel          string
		want           time.Duration
	}{
		{"200", "", 200, "goodput", 500 * time.Millisecond},
		{"200", "", 0, "goodput", 500 * time.Millisecond},
		{"100", "", 100, "p99", time.Second},
		{"5000", "", 5000, "p99", 100 * time.Millisecond},
		{"1", "", 1, "goodput", 5 * time.Second},
		{"1000", "closed", 30, "goodput", 2 * time.Second},
		{"100", "closed", 3000, "goodput", 100 * time.Millisecond},
	} {
		run := compare.Run{
			Axes:   map[string]string{"--rate": c.rate, "--arrival-process": c.arrivals, "--duration": "30s"},
			Values: map[string]float64{"throughput": c.throughput},
		}
		s := newEmptySheet(&layout{}, &group{runs: []compare.Run{run}})
		s.columns = make([]*group, 1)
		require.NoError(t, s.Panels.Set(c.panel))
		if got := s.windowWidth(); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestLabelStandsForTheFlagsOfItsValue(t *testing.T) {
	run := func(fault, target string) compare.Run {
		return compare.Run{Axes: map[string]string{"fault": fault, "--fault-target": target}}
	}
	runs := []compare.Run{run("none", ""), run("isolate", "c2")}
	l := &layout{varying: varying(runs)}
	l.X = "fault"
	if l.labelsExplain(runs, "fault-target") {
		t.Error("the target is hidden without a label")
	}
	l.Labels = map[string]string{"isolate": "worker cut off"}
	if !l.labelsExplain(runs, "fault-target") {
		t.Error("the labelled fault gets a figure of its own")
	}
	if l.labelsExplain(append(runs, run("isolate", "n1")), "fault-target") {
		t.Error("runs with different targets share a point")
	}
}

func TestNoTicksWithoutAFiniteValue(t *testing.T) {
	all := runs(t)
	for _, r := range all {
		r.Values["p99 all"] = math.Inf(1)
	}
	axis := sheetOf(t, all, "p99 all").chart.Panels[0].Plot.Y
	if ticks := axis.Tick.Marker.Ticks(axis.Min, axis.Max); len(ticks) > 0 {
		t.Errorf("ticks %v, want none", ticks)
	}
}

func TestControlsStandApartAndCountTheirRuns(t *testing.T) {
	run := func(fault string, damaged int) compare.Run {
		r := compare.Run{Axes: map[string]string{"fault": fault}, Verdict: results.StatusValid}
		r.Kibishii = &results.Kibishii{Outcomes: results.PassOutcomes{Passed: 5, Damaged: damaged}}
		if damaged > 0 {
			r.Verdict = results.StatusInvalid
		}
		return r
	}
	all := []compare.Run{run("a", 3), run("a", 1), run("b", 2), run("b", 0), run("c", 0), run("d", 1)}
	x := sheetOf(t, all, "verification").xScale(all)
	assert.Equal(t, []string{"b", "c", "a", "d"}, x.values, "x has %v, divided at %d", x.values, x.firstInvalid)
	assert.Equal(t, 2, x.firstInvalid, "x has %v, divided at %d", x.values, x.firstInvalid)
	labels := map[string]string{"a": "in 2 of\n2 runs", "b": "in 1 of\n2 runs", "c": "", "d": "in 1 run"}
	for fault, want := range labels {
		if got := damageLabel(runsWith(all, "fault", fault)); got != want {
			t.Errorf("%s has the label %q, want %q", fault, got, want)
		}
	}
}

// A style in a legend is that of one measure, in whichever panel. A measure that is alone in its panel is solid.
func TestOneStyleHasOneMeaning(t *testing.T) {
	all := runs(t)
	for _, axes := range [][]string{
		{"--x=failure-timeout", "--color=system"}, {"--x=system", "--color=failure-timeout"},
		{"--x=failure-timeout", "--columns=system"},
	} {
		for _, panels := range [][]string{
			{"ttr"}, {"p50 before,p50 during", "p99 before"}, {"p99 before", "p50 before,p50 during"},
			{"p50 before,p99 before", "p99 during,p50 before", "ttr"},
		} {
			args := slices.Clone(axes)
			for _, p := range panels {
				args = append(args, "--panel="+p)
			}
			s := sheetWith(t, all, args...)
			meanings := map[style]string{}
			for colour, value := range s.valuesOr(s.Color) {
				for _, p := range s.Panels {
					for _, m := range p.Measures {
						look := s.style(colour, m, p.Measures)
						meaning := value + " " + m.Name
						if len(p.Measures) == 1 {
							if look.dash != 0 {
								t.Errorf("%q: %s is dashed", args, meaning)
							}
							continue
						}
						if !look.line {
							look.dash = 0
						}
						if other, seen := meanings[look]; seen && other != meaning {
							t.Errorf("%q: %s looks like %s", args, meaning, other)
						}
						meanings[look] = meaning
					}
				}
			}
		}
	}
}

func TestSettingsStayWithTheirPanelIfAnotherIsMissing(t *testing.T) {
	s := sheetWith(t, runs(t), "--panel=lost writes,stale reads", "--panel=verification", "--panel=ttr",
		"--columns=system", "--y-label=A", "--y-label=B", "--y-label=C", "--y-limits=", "--y-limits=",
		"--y-limits=600:900", "--no-legend")
	p := s.chart.Panels[len(s.chart.Panels)-1]
	assert.Equal(t, "C", p.Y, "want C up to 900 with a note and no keys")
	assert.Equal(t, 900.0, p.Plot.Y.Max, "want C up to 900 with a note and no keys")
	assert.Contains(t, s.explanations, belowAxisNote, "want C up to 900 with a note and no keys")
	assert.Empty(t, s.chart.Keys, "want C up to 900 with a note and no keys")
}

func TestTableHasTheRangeAndTheRuns(t *testing.T) {
	var all []compare.Run
	for i, p99 := range []float64{3, 1, math.Inf(1), 7} {
		all = append(all, compare.Run{
			Axes:   map[string]string{"--rate": []string{"1", "2"}[i/3], "system": []string{"a", "b"}[i/3]},
			Values: map[string]float64{"p99": p99},
		})
	}
	all[0].Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
	table := sheetWith(t, all, "--panel=p99", "--columns=system").tables[""]
	for i, want := range []string{
		"rate,measure,unit,n,never,median,low,high,system,min,max,values,warning,omits_unanswered,unanswered_percent," +
			"numbers,whole_run,reading",
		"1,p99,ms,3,1,3,,,a,1,inf,1 3 inf,true,false,,1 3 inf,false,3",
		"2,p99,ms,1,0,7,,,b,7,7,7,false,false,,7,false,7",
	} {
		if got := strings.Join(table[i], ","); got != want {
			t.Errorf("row %d: got %s, want %s", i, got, want)
		}
	}
}

func TestCaptionHasTheCommonSetup(t *testing.T) {
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "a", 2, func(i int) resultstest.ComparedRun {
		setup := &results.Setup{Nodes: 3 + 2*i, LinkLatency: &[2]float64{20, 20}, Impairments: "loss 1%"}
		setup.LeaderRegion = []string{"tokyo", "frankfurt"}[i]
		setup.Flags = &map[string]string{"write-ratio": "0.05", "congestion-control": []string{"bbr", "cubic"}[i]}
		return resultstest.ComparedRun{
			Flags: map[string]string{"number-nodes": []string{"3", "5"}[i]}, TTR: []float64{1},
			Edit: func(s *results.Summary) { s.Setup = setup },
		}
	})})
	require.NoError(t, err)
	got := sheetOf(t, side.Runs, "ttr").caption()
	assert.Contains(t, got, "20.0 ms one way, loss 1%",
		"want the links in the setup, and the nodes among the arguments")
	assert.Contains(t, got, "number-nodes 3, 5", "want the links in the setup, and the nodes among the arguments")
	assert.NotContains(t, got, "3 nodes", "want the links in the setup, and the nodes among the arguments")
	for part, want := range map[string]bool{
		"write-ratio 0.05": true, "congestion-control bbr, cubic": true, "clients use all nodes": true,
		"\nSetup of number-nodes 3: leader in tokyo.\n": true, "loss 1%, leader in": false,
	} {
		if strings.Contains(got, part) != want {
			t.Errorf("got %q, want %q in it: %v", got, part, want)
		}
	}
}
