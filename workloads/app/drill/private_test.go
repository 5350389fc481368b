package drill

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// crashedDrill writes a drill whose application printed a secret, failed its probe with one, and crashed.
func crashedDrill(t *testing.T) (dir string, x *index.Index) {
	t.Helper()
	dir = t.TempDir()
	run, err := results.Create(filepath.Join(dir, index.CellsDir, "c"))
	require.NoError(t, err)
	s := results.Summary{Verdict: results.StatusValid, App: &results.App{Observed: &results.AppObserved{Traced: true}}}
	const instance = "app on c1"
	probe := apprecord.Probe{Return: time.Second}
	err = errors.Join(
		run.WritePlan(results.PlanFile{Args: plan.Args{Workload: "app"}}), run.WriteSummary(s),
		run.Event(apprecord.NewProbe(apprecord.Probed, instance, probe, "503; "+plan.SeeLog("app-c1-probe"))),
		run.Event(apprecord.WithCrash(apprecord.NewExit(instance, "exit status 2", plan.SeeLog("app-c1")), true).
			When(time.Second)),
		run.Event(apprecord.New(apprecord.GaveUp, instance, "down").When(2*time.Second)),
		run.Event(history.NewPhase("done").When(3*time.Second)), run.Close(), run.MakeDir(results.LogsDir))
	for name, text := range map[string]string{
		"logs/app-c1.private.log": "panic: made-up-crash", "logs/app-c1.private.times": "0 900000000\n",
		"logs/app-c1-probe.private.log": "made-up-answer", results.PrivateReportFile: "",
	} {
		err = errors.Join(err, run.WriteFile(name, []byte(text)))
	}
	require.NoError(t, err)
	c := index.Cells([]*matrix.Cell{{Name: "c", Label: "cut-off", Flags: plan.Flags{"app-drill": {"survey"}}}})[0]
	c.State, c.Outcome = index.Finished, index.Judge(c, s)
	c.Outcome.Report = true
	return dir, &index.Index{Cells: []*index.Cell{c}, Verdict: results.StatusValid, FailOnWarning: true}
}

// rendered returns the drill's files by name, and what it prints as "terminal".
func rendered(t *testing.T, dir string, x *index.Index) map[string]string {
	t.Helper()
	var terminal strings.Builder
	r := Extension{}.Render(dir, x)
	r.Print(&terminal)
	all := map[string]string{"terminal": fmt.Sprintln(r.Verdict) + terminal.String()}
	for _, f := range r.Files {
		text, err := f.Render(x)
		require.NoError(t, err)
		all[f.Name] = string(text)
	}
	return all
}

func TestOnlyTheTerminalAndThePrivatePageQuoteTheApplication(t *testing.T) {
	dir, x := crashedDrill(t)
	all := rendered(t, dir, x)
	for name, text := range all {
		want := name == "terminal" || name == results.PrivateIndexFile
		for _, secret := range []string{"made-up-crash", "made-up-answer"} {
			if got := strings.Contains(text, secret); got != want {
				t.Errorf("%s has %s: got %v, want %v", name, secret, got, want)
			}
		}
	}
	if want := `href="cells/c/report.private.html#log-`; !strings.Contains(all[results.PrivateIndexFile], want) {
		t.Errorf("got the private page %s, want %s in it", all[results.PrivateIndexFile], want)
	}
}

func TestDrillKeepsItsWarningsWithoutPrivateFiles(t *testing.T) {
	dir, x := crashedDrill(t)
	before := rendered(t, dir, x)
	run := filepath.Join(dir, index.CellsDir, "c")
	err := errors.Join(os.RemoveAll(filepath.Join(run, results.LogsDir)),
		os.Remove(filepath.Join(run, results.PrivateReportFile)))
	require.NoError(t, err)
	after := rendered(t, dir, x)
	got := after["terminal"]
	assert.True(t, strings.HasPrefix(got, "invalid\nFAILED"),
		"got %s, want a drill that fails by the warning of a crash", got)
	assert.Contains(t, got, "c1 crashed", "want a drill that fails by the warning of a crash")
	for _, name := range []string{index.SummaryFile, index.JUnitFile} {
		if after[name] != before[name] {
			t.Errorf("%s: got %s, want %s", name, after[name], before[name])
		}
	}
	if _, ok := after[results.PrivateIndexFile]; ok {
		t.Error("got a private page, want none")
	}
}
