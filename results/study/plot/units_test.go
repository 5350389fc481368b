package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// sweepOf returns a run for each value of the flag --f.
func sweepOf(values string) (all []compare.Run) {
	for v := range strings.FieldsSeq(values) {
		all = append(all, compare.Run{
			Axes: map[string]string{"--f": v}, Values: map[string]float64{"p50": 10}, Unanswered: map[string]float64{},
		})
	}
	return all
}

func TestUnitOfX(t *testing.T) {
	for _, tc := range []struct {
		values, flag string // the values are in the order of the CSV file
		want         string
		isLog        bool
	}{
		{values: "500ms 2s 1m0s", want: "f (s): 0.5 2 60"},
		{values: "0s 7ms 500ms", want: "f (ms): 0 7 500"},
		{values: "500ms 2s", flag: "--x-limits=0:3000", want: "f (ms): 500 2000"},
		{values: "500ms 2s", flag: "--x-label=T (ms)", want: "T (ms): 500 2000"},
		{values: "1GiB 256MiB 64MiB", want: "f (MiB): 1024 256 64"},
		{values: "0B 4KiB", want: "f (KiB): 0 4"},
		{values: "2mbit 10mbit 1gbit", want: "f (Mbit/s): 2 10 1000", isLog: true},
		{values: "2mbit 10mbit", flag: "--x-label=link", want: "link (Mbit/s): 2 10"},
		{values: "1KiB auto", want: "f: 1KiB auto"},
	} {
		s := sheetWith(t, sweepOf(tc.values), "--panel=p50", tc.flag)
		x := s.chart.Panels[0].Plot.X
		got := x.Label.Text + ":"
		for _, tick := range x.Tick.Marker.Ticks(x.Min, x.Max) {
			got += " " + tick.Label
		}
		assert.Equal(t, tc.want, got, "%+v", tc)
		assert.Equal(t, tc.isLog, s.LogX, "%+v", tc)
		hasValue := func(row []string, value string) bool { return row[0] == value }
		if rows := s.tables[""][1:]; !slices.EqualFunc(rows, strings.Fields(tc.values), hasValue) {
			t.Errorf("got the rows %q, want them for %s", rows, tc.values)
		}
	}
}

func TestTimesHaveTheUnitOfTheFile(t *testing.T) {
	for typed, want := range map[string]string{"1000ms": "ms", "1s": "s", "1": "s"} {
		spec := plotspec.WithPanels("p50")
		spec.Cells = []plotspec.Cell{{Values: map[string]string{"f": typed}}}
		l, err := newLayout(sweepOf("500ms 1s"), spec)
		require.NoError(t, err)
		if l.xUnit.Name != want {
			t.Errorf("%s: got %s, want %s", typed, l.xUnit.Name, want)
		}
	}
}

func TestFigureTakesTheWidthThatItNeeds(t *testing.T) {
	const inch, refused = 72, -1
	for _, tc := range []struct {
		columns     int
		given, want plotspec.Width
	}{
		{4, 0, 0}, {6, 0, 7 * inch}, {12, 0, 8 * inch}, {6, 5 * inch, 5 * inch},
		{6, 3 * inch, refused}, {40, 0, refused},
	} {
		var all []compare.Run
		for i := range tc.columns {
			for _, r := range sweepOf("1 2") {
				r.Axes["fault"] = strings.Repeat("a", i+1)
				all = append(all, r)
			}
		}
		got := plotspec.Width(refused)
		if l, err := newLayout(all, plotspec.Spec{Columns: "fault", Width: tc.given}); err == nil {
			got = l.Width
		}
		if got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
