package command

import (
	"encoding/csv"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// Every run that a matrix's table counts is in its figure with the same value, or the figure names it as left out.
func TestFiguresAgreeWithTheTable(t *testing.T) {
	t.Parallel()
	const common = "system: etcd, topology: simple, workload: uniform, reports: on-demand"
	for name, tc := range testenv.FewKeys(1, map[string]struct {
		flags, keys string
		leftOut     string // the configuration that has no value
		want        string // in the figure's table
	}{
		"from zero": {
			flags: "fault-loss: [0, 10, 100]", want: "\n0,p50 during,ms,1,",
			keys: "fault: lossy, figures: [{name: f, x: fault-loss, panel: p50 during}]",
		},
		"beside none": {
			flags: "fault-loss: [10, 50]", want: "\n,none,p50 during,",
			keys: "fault: [none, lossy], figures: [{name: f, x: fault-loss, panel: p50 during}]",
		},
		"with a target": {
			flags: "fault-target: follower, link-latency: [1ms, 5ms]", want: "\n5ms,none,",
			keys: "fault: [none, slow-disk], figures: [{name: f, x: link-latency, color: fault, panel: mean during}]",
		},
		"gaps": {
			flags: "link-latency: 5ms, failure-timeout: [100ms, 300ms]",
			keys: "fault: leader, repeats: 2, " +
				"figures: [{name: f, panel: cdf, measure: outage, color: failure-timeout}]",
		},
		"names": {
			flags: "link-latency: 5ms", leftOut: "none", want: "\nfollower dies,",
			keys: "fault: none, figures: [{name: f, x: name, panel: ttr}], " +
				"include: [{name: cut off, fault: isolate}, " +
				"{name: follower dies, fault: kill-n, flags: {fault-target: follower}}]",
		},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			file := filepath.Join(root, "m.yaml")
			out := filepath.Join(root, "out")
			text := "{" + common + ", flags: {duration: 3s, rate: 30, max-key: 5, " + tc.flags + "}, " + tc.keys + "}"
			require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
			cmd := exec.Command("reckon", "matrix", file, "--simulate", "--jobs=1", "--result-location", out)
			printed, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", printed)
			data, err := os.ReadFile(filepath.Join(out, "plots", "f.csv"))
			require.NoError(t, err, "got %v and the table\n%s\nwant %q in it", err, data, tc.want)
			require.Contains(t, string(data), tc.want, "got %v and the table\n%s\nwant %q in it", err, data, tc.want)
			caption, _ := os.ReadFile(filepath.Join(out, "plots", "f.caption.txt"))
			if got := strings.Contains(string(caption), "Left out: 1 run of "+tc.leftOut); got != (tc.leftOut != "") {
				t.Errorf("got the caption\n%s\nwant it to leave out %q", caption, tc.leftOut)
			}
			if got, want := figureValues(t, string(data)), tableValues(t, out, tc.leftOut); !slices.Equal(got, want) {
				t.Errorf("the figure has %v, and the table %v", got, want)
			}
		})
	}
}

// figureValues returns the values of the runs in a figure's table, in order.
func figureValues(t *testing.T, table string) (values []float64) {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	require.NoError(t, err)
	column := slices.IndexFunc(rows[0], func(h string) bool { return h == "numbers" || strings.HasSuffix(h, "outage_ms") })
	for _, row := range rows[1:] {
		for text := range strings.FieldsSeq(row[column]) {
			v, err := strconv.ParseFloat(text, 64)
			require.NoError(t, err)
			values = append(values, v)
		}
	}
	return slices.Sorted(slices.Values(values))
}

// tableValues returns the table's values of the runs for a matrix's first drawn measure, in order. Only the fault
// leftOut may have none.
func tableValues(t *testing.T, path, leftOut string) (values []float64) {
	t.Helper()
	dir, err := campaign.Open(path)
	require.NoError(t, err)
	figures := dir.File().Figures()
	m := report.NewTable(dir.Index, figures, path).ColumnOf(figures[0].Measures()[0].Called()).Measure
	for _, c := range dir.Index.Cells {
		if v := m.Reading(c).Rank(); !math.IsNaN(v) {
			values = append(values, math.Round(1e3*v)/1e3)
		} else if c.Args.Fault != leftOut {
			t.Errorf("the table has no %s for %s", m.Name, c.Name)
		}
	}
	return slices.Sorted(slices.Values(values))
}
