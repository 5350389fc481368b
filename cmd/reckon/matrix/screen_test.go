package matrix

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestLineOfACell(t *testing.T) {
	down := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 400}, LoadEnd: 9}
	down.Throughput.OK = 44
	down.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: 6000, Lasted: true}}
	down.Unavailability = results.Unavailability{
		LongestGap: 6000, Lasted: true, Usual: new(500.0), TTR: []*float64{nil}, Censored: []bool{true},
	}
	for keys, want := range map[string]string{
		"repeats: 1":                              "the load ended during an outage  outage ≥ 6.00 s",
		"flags: {arrival-process: closed}":        "6.00 s  throughput 44/s",
		"figures: [{name: f, panel: throughput}]": "the load ended during an outage  throughput 44/s  outage",
	} {
		text := "{system: etcd, topology: simple, workload: uniform, fault: leader, " + keys + "}"
		f, err := matrix.Parse("m.yaml", []byte(text))
		require.NoError(t, err)
		cells, err := planCells(f, simulate.Plans{})
		require.NoError(t, err)
		dir, err := campaign.Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "")
		require.NoError(t, err)
		c := dir.Index.Cells[0]
		c.State, c.Outcome = index.Finished, index.Judge(c, down)
		if got := (&screen{dir: dir}).cellLine(c); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", keys, got, want)
		}
	}
}

// Inconclusive cells of an earlier call are run again, and counted once.
func TestCellsRunAgainAreCountedOnce(t *testing.T) {
	out, err := os.Create(filepath.Join(t.TempDir(), "screen"))
	require.NoError(t, err)
	defer out.Close()
	dir := &campaign.Dir{Index: &index.Index{}}
	for i := range 6 {
		dir.Index.Cells = append(dir.Index.Cells, &index.Cell{Cell: &matrix.Cell{Name: fmt.Sprint("cell-", i)}, State: index.Finished, Outcome: &index.Outcome{Verdict: results.StatusInconclusive}})
	}
	s := newScreen(out, dir, 1)
	defer s.Close()
	for _, c := range dir.Index.Cells {
		s.Turn(c)
		c.Outcome = &index.Outcome{Run: results.StatusValid, Verdict: results.StatusValid}
		s.Turn(c)
	}
	text, err := os.ReadFile(out.Name())
	require.NoError(t, err)
	n := strings.Count(string(text), "6/6 ")
	assert.Equal(t, 6, n, "%s", text)
	assert.Contains(t, s.totalsLine(), "6 of 6 cells  6 valid  about 0s", "%s", text)
}

func TestProgressFitsTheTerminal(t *testing.T) {
	f, cells := exampleMatrix(t)
	dir, err := campaign.Create(filepath.Join(t.TempDir(), "m"), f, cells[:1], matrix.Shard{}, "")
	require.NoError(t, err)
	c := dir.Index.Cells[0]
	var out strings.Builder
	s := newScreen(cli.Sized{Writer: &out, Columns: 80}, dir, 1)
	s.Turn(c)
	c.State = index.Finished
	c.Outcome = &index.Outcome{
		Run: results.StatusInvalid, Verdict: results.StatusInvalid,
		Reason: "Durability violated: 12 of 1,500 acknowledged writes were lost. Linearizability violated.",
	}
	s.Turn(c)
	s.Close()
	dir.Index.Settle()
	_ = Print(cli.Sized{Writer: &out, Columns: 80}, dir) // the error is the exit status
	text := regexp.MustCompile(`\x1b\[\d*[AJ]`).ReplaceAllString(out.String(), "")
	for line := range strings.SplitSeq(text, "\n") {
		if utf8.RuneCountInString(line) > 80 && !strings.Contains(line, dir.Path()) { // a path stays whole
			t.Errorf("more than 80 columns: %s", line)
		}
	}
	assert.GreaterOrEqual(t, strings.Count(text, "violated."), 2)
	assert.Contains(t, text, "1 cell, 0 finished")
}
