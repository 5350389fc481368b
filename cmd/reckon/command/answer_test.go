package command

import (
	"bytes"
	"html"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/site"
)

// TestOneAnswer: everything that shows a run shows the same answer, or a part of it. The run had an outage on a busy
// machine, and is given the verdicts of a restore from a snapshot: valid, and with a loss.
func TestOneAnswer(t *testing.T) {
	root := t.TempDir()
	path := filepath.Join(root, "run")
	require.NoError(t, os.CopyFS(path, os.DirFS(testenv.Path("results/judge/testdata/recorded/isolate"))))
	dir, err := results.Open(path)
	if err == nil {
		err = launch.Judge.Redraw(dir, []check.Result{
			{Name: "durable", Verdict: check.Valid, Kept: &check.Kept{Writes: 726, WithQuorum: 225}},
			{Name: "linearizable", Verdict: check.Valid, Reads: &check.Reads{Answered: 700, Stale: 113, Oldest: 3400}},
		})
	}
	require.NoError(t, err)
	s, err := dir.ReadSummary()
	require.NoError(t, err, s.Reason)
	require.NotNil(t, s.Findings.LongestOutage(), s.Reason)
	require.Equal(t, results.StatusValid, s.Verdict, s.Reason)
	const found, warning = "225 writes lost, 113 reads stale", "the run was disturbed"
	outage := human.Length(s.Findings.LongestOutage().Length)
	shown := placesOf(t, root, dir, s)
	headline := scorecard.Of(s).Headline
	whole := []string{headline, "225 of 951", "113 of 700", outage, warning}
	listed := []string{found, outage, warning}
	for place, want := range map[string][]string{
		"terminal": whole, "report": whole, "junit.xml of a run": {s.Answer}, index.JUnitFile: {s.Answer},
		"runs": listed, "serve": listed, "site": listed, index.PageFile: listed, index.SummaryFile: listed,
		"runs --json": {found, string(results.WarnBusy)}, "compare": listed,
	} {
		for _, w := range want {
			if !strings.Contains(html.UnescapeString(shown[place]), w) {
				t.Errorf("%s lacks %q", place, w)
			}
		}
	}
	row := matrixRow(t, s)
	got := []string{row["lost_writes"], row["stale_reads"], row["leader_changes"]}
	if want := []string{"225", "113", strconv.Itoa(*s.Findings.Changes)}; !reflect.DeepEqual(got, want) {
		t.Errorf("matrix.csv has %q, want %q", got, want)
	}
}

// placesOf returns, by name, everything that shows the run, which is the only one below root.
func placesOf(t *testing.T, root string, dir *results.Dir, s results.Summary) map[string]string {
	shown := map[string]string{}
	keep := func(place string) func([]byte, error) {
		return func(b []byte, err error) {
			shown[place] = string(b)
			require.NoError(t, err, place)
		}
	}
	var terminal, compared bytes.Buffer
	cli.Result(&terminal, s, false)
	keep("terminal")(terminal.Bytes(), nil)
	keep("report")(os.ReadFile(dir.Path(results.ReportFile)))
	keep("junit.xml of a run")(report.SingleJUnit(s, time.Time{}))

	cell := &index.Cell{Cell: &matrix.Cell{Name: "1", Flags: plan.Flags{}}, State: index.Finished}
	cell.Outcome = index.Judge(cell, s)
	x := &index.Index{Cells: []*index.Cell{cell}}
	x.Settle()
	for _, f := range report.Files(report.NewTable(x, nil, "")) {
		keep(f.Name)(f.Render(x))
	}

	keep("runs")(exec.Command(commandLink(t), "runs", root).Output())
	keep("runs --json")(exec.Command(commandLink(t), "runs", root, "--json").Output())
	pages, err := site.New(root)
	require.NoError(t, err)
	served := httptest.NewRecorder()
	public := filepath.Join(t.TempDir(), "public")
	pages.Handler().ServeHTTP(served, httptest.NewRequest("GET", "/", nil))
	keep("serve")(served.Body.Bytes(), pages.Export(public, false))
	keep("site")(os.ReadFile(filepath.Join(public, "index.html")))

	a, err := compare.Load([]string{root})
	require.NoError(t, err)
	require.Len(t, a.Runs, 1)
	b := compare.Side{Runs: []compare.Run{a.Runs[0]}}
	b.Runs[0].Dir = "elsewhere"
	c, err := compare.Compare(a, b, false)
	require.NoError(t, err)
	c.Text(&compared)
	keep("compare")(compared.Bytes(), nil)
	return shown
}
