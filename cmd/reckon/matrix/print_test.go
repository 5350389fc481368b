package matrix

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// The command that goes on with a matrix is printed for a shell.
func TestCommandThatGoesOn(t *testing.T) {
	t.Parallel()
	f, cells := exampleMatrix(t)
	location := filepath.Join(t.TempDir(), "two words")
	dir, err := campaign.Create(location, f, cells, matrix.Shard{}, "")
	require.NoError(t, err)
	dir.Index.Unfinished = 1
	var out strings.Builder
	Print(&out, dir)
	if !strings.Contains(out.String(), "reckon matrix --resume '"+location+"'\n") {
		t.Errorf("it prints\n%s", out.String())
	}
}

func TestAFailedCellShowsWhatItsCheckFound(t *testing.T) {
	_, cells := exampleMatrix(t)
	x := &index.Index{Cells: index.Cells(cells[:1])}
	const line = "panic: failed to recover v3 backend from snapshot"
	crash := check.Result{Name: "crashes", Verdict: check.Invalid, Detail: "n2 exited: " + line}
	s := results.Summary{Verdict: results.StatusInvalid, Reason: "n2 crashed.", Checks: []check.Result{crash}}
	x.Cells[0].State = index.Finished
	x.Cells[0].Outcome = index.Judge(x.Cells[0], s)
	var out strings.Builder
	printCells(&out, x)
	if want := "n2 crashed. n2 exited: " + line; !strings.Contains(out.String(), want) {
		t.Errorf("got %q, want %q in it", out.String(), want)
	}
}

// Such a cell took 457 kB on demand, and 1.4 MB with its report.
func TestDiskSpace(t *testing.T) {
	const file = "{system: etcd, topology: simple, workload: uniform, fault: leader, repeats: 10, "
	for rest, want := range map[string]string{
		"flags: {duration: 6s}, reports: on-demand}":      "about 4.5 MB",
		"flags: {duration: 6s}}":                          "about 14.5 MB",
		"flags: {duration: 60s, rate: 1000}}":             "about 311.5 MB",
		"flags: {duration: 6s, arrival-process: closed}}": "more than 11.5 MB",
	} {
		f, err := matrix.Parse("m.yaml", []byte(file+rest))
		require.NoError(t, err)
		f.Simulated = !strings.Contains(rest, "closed")
		cells, err := planCells(f, simulate.Plans{})
		require.NoError(t, err)
		if got := diskSpace(cells); got != want {
			t.Errorf("%s: got %q, want %q", rest, got, want)
		}
	}
}

// exampleMatrix returns examples/matrix.yaml and its planned cells.
func exampleMatrix(t *testing.T) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	return plannedMatrix(t, testenv.Path("examples/matrix.yaml"))
}

// plannedMatrix returns the matrix in the file and its planned cells.
func plannedMatrix(t *testing.T, path string) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	f, err := matrix.Read(path)
	require.NoError(t, err)
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	return f, cells
}

func TestTableFitsItsWidthInAPipeAndOnAWideTerminal(t *testing.T) {
	table := &report.Table{Rows: make([]report.Row, 1), Measures: make([]report.Measure, 1)}
	for range 12 {
		table.Columns = append(table.Columns, report.Column{Heading: "a long heading", Entries: []report.Entry{{Text: "1"}}})
	}
	table.Rows[0].Group = &index.Group{}
	for _, columns := range []int{0, 300} {
		var out strings.Builder
		printTable(cli.Sized{Writer: &out, Columns: columns}, table)
		for line := range strings.SplitSeq(out.String(), "\n") {
			if len(line) > tableWidth {
				t.Errorf("in %d columns: got a line of %d, want at most %d", columns, len(line), tableWidth)
			}
		}
		if got := strings.Count(out.String(), "a long heading"); got != 12 {
			t.Errorf("in %d columns: got %d headings, want 12", columns, got)
		}
	}
}
