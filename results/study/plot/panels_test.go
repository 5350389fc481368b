package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// twoSystems returns a recorded run as two repeats of the systems a and b at two rates. Each run of a has 3 passes, and
// each of b has 5, of which 1 failed.
func twoSystems(t *testing.T) (all []compare.Run) {
	t.Helper()
	recorded := realRuns(t, recordedRelease)[0]
	for i := range 8 {
		r := recorded
		r.Axes = maps.Clone(r.Axes)
		r.Axes["system"] = []string{"a", "b"}[i%2]
		r.Axes["--rate"] = []string{"50", "100"}[i/4]
		r.Kibishii = &results.Kibishii{Outcomes: results.PassOutcomes{Passed: 3 + i%2, Failed: i % 2}}
		all = append(all, r)
	}
	return all
}

// labelledAxes returns the label of each panel's x axis, or "" if only the panel below has it.
func labelledAxes(s *sheet) string {
	var labels []string
	for i, p := range s.chart.Panels {
		label := ""
		if p.OwnX || i+1 == len(s.chart.Panels) {
			label, _, _ = strings.Cut(p.Plot.X.Label.Text, " (")
		}
		labels = append(labels, label)
	}
	return strings.Join(labels, ",")
}

func TestPanelsOfDifferentKindsShareOneLegend(t *testing.T) {
	runs := twoSystems(t)
	for _, tc := range []struct{ axes, panels, wantX, wantTables string }{
		{
			"--x=time --columns=rate --log-x --x-limits=0:3", "p99 goodput cdf ttr verification",
			",time,latency,,system", "[ -cdf -measures -passes -totals]",
		},
		{"--x=time --columns=rate", "verification p99", "system,time", "[ -passes -totals]"},
		{"--x=rate --color=system", "cdf p99 verification", "latency,,load", "[ -cdf -passes -totals]"},
		{"--color=system --columns=rate", "ttr cdf", "system,latency", "[ -cdf]"},
		{"--color=system --columns=rate", "verification", "system", "[-passes -totals]"},
	} {
		args := strings.Fields(tc.axes)
		for p := range strings.FieldsSeq(tc.panels) {
			args = append(args, "--panel="+p)
		}
		s := sheetWith(t, runs, args...)
		if got := labelledAxes(s); got != tc.wantX {
			t.Errorf("%q: got the x axes %q, want %q", args, got, tc.wantX)
		}
		if got := fmt.Sprint(slices.Sorted(maps.Keys(s.tables))); got != tc.wantTables {
			t.Errorf("%q: got the tables %s, want %s", args, got, tc.wantTables)
		}
		for i, panel := range s.chart.Panels {
			hasKey := slices.ContainsFunc(panel.Legend, func(k canvas.Key) bool { return k.Text == "b" })
			if hasKey != (i == 0) {
				t.Errorf("%q: panel %d names the colours: got %t, want %t", args, i, hasKey, i == 0)
			}
			one := newEmptySheet(s.layout, s.group)
			one.chart = s.chart
			one.chart.Panels = s.chart.Panels[i:]
			for _, own := range colours[:2] {
				if !slices.ContainsFunc(shapesOf(one), func(drawn shape) bool { return drawn.color == own }) {
					t.Errorf("%q: panel %d lacks the colour %v", args, i, own)
				}
			}
		}
	}
}

func TestAPanelHasTheSameNumbersAloneAndBesideOthers(t *testing.T) {
	runs := twoSystems(t)
	mixed := sheetWith(t, runs, "--x=time", "--columns=rate",
		"--panel=goodput", "--panel=cdf", "--panel=ttr", "--panel=verification")
	for suffix, alone := range map[string][][]string{
		"":          sheetWith(t, runs, "--x=time", "--columns=rate", "--panel=goodput").tables[""],
		"-cdf":      sheetWith(t, runs, "--columns=rate", "--panel=cdf").tables[""],
		"-measures": sheetWith(t, runs, "--columns=rate", "--panel=ttr").tables[""],
		"-passes":   sheetWith(t, runs, "--columns=rate", "--panel=verification").tables["-passes"],
	} {
		got := mixed.tables[suffix]
		assert.GreaterOrEqual(t, len(alone), 2, "table %q", suffix)
		assert.True(t, slices.EqualFunc(got, alone, slices.Equal), "table %q: got %.5v, want %.5v", suffix, got, alone)
	}
}

func TestPassesAreCountedByColour(t *testing.T) {
	table := sheetWith(t, twoSystems(t), "--x=rate", "--color=system", "--panel=verification").tables["-passes"]
	got := fmt.Sprint(cells(table, "rate"), cells(table, "system"), cells(table, "passed"), cells(table, "failed"))
	if want := "[50 50 100 100] [a b a b] [6 8 6 8] [0 2 0 2]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnInconclusiveRunGivesOnlyItsPasses(t *testing.T) {
	runs := twoSystems(t)[:4]
	args := []string{"--x=time", "--panel=p99", "--panel=cdf", "--panel=verification"}
	want := sheetWith(t, runs, args...)
	inconclusive := runs[0]
	inconclusive.Dir = t.TempDir() // reading its operations would fail
	inconclusive.Verdict = results.StatusInconclusive
	got := sheetWith(t, append(runs, inconclusive), args...)
	for suffix, wantSame := range map[string]bool{"": true, "-cdf": true, "-passes": false} {
		if same := slices.EqualFunc(got.tables[suffix], want.tables[suffix], slices.Equal); same != wantSame {
			t.Errorf("table %q is unchanged: got %t, want %t", suffix, same, wantSame)
		}
	}
}

func TestSlicesKeepTheUsersColours(t *testing.T) {
	for clients, want := range map[string]string{"c1 c2": "client", "c1 c2 c3 c4 c5 c6 c7": ""} {
		l := &layout{Spec: specFrom(t, "--color=client", "--panel=p50")}
		l.varying = map[string][]string{"client": strings.Fields(clients)}
		l.chooseAxes([]string{"client"})
		err := l.checkAxes()
		if assert.NoError(t, err, clients) {
			assert.Equal(t, "client", l.X, clients)
			assert.Equal(t, want, l.Color, clients)
		}
	}
}
