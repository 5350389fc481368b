package command

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Data of nodes are kept as evidence, and not where the harness spoiled the run.
func TestWhatIsEvidence(t *testing.T) {
	broken := []check.Result{{Name: "durable", Verdict: check.Invalid}}
	appDown := []check.Result{{Name: "app-recovers", Verdict: check.Invalid}}
	undecided := []check.Result{{Name: "durable", Verdict: check.Unknown}}
	for _, c := range []struct {
		s    results.Summary
		want bool
	}{
		{results.Summary{Verdict: results.StatusValid}, false},
		{results.Summary{Verdict: results.StatusInvalid, Checks: broken}, true},
		{results.Summary{Verdict: results.StatusInvalid, Checks: appDown, App: &results.App{}}, false},
		{results.Summary{Verdict: results.StatusInvalid, Checks: append(appDown, broken...), App: &results.App{}}, true},
		{results.Summary{Verdict: results.StatusUnknown}, true},
		{results.Summary{Verdict: results.StatusUnknown, Checks: undecided, App: &results.App{}}, false},
		{results.Summary{Verdict: results.StatusInconclusive}, false},
		{results.Summary{Verdict: results.StatusInconclusive, Checks: broken}, true},
	} {
		if got := dataIsEvidence(c.s, c.s.App != nil); got != c.want {
			t.Errorf("%s, %v: %v", c.s.Verdict, c.s.Checks, got)
		}
	}
}

// A run that is left to be checked later succeeds only if it went to its end.
func TestRecordOnlySaysHowTheRunEnded(t *testing.T) {
	for _, c := range []struct {
		runErr error
		event  history.Event
		status int
	}{
		{nil, history.NewPhase("done"), 0},
		{errors.New("write ops.jsonl: no space left on device"), history.NewPhase("load"), 3},
		{nil, history.NewInconclusive("n1 did not start"), 3},
		{nil, history.NewInterrupted("by a signal"), 4},
	} {
		dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, err)
		require.NoError(t, errors.Join(dir.Event(c.event), dir.Close()))
		if status, _ := cli.ExitCode(localFlags{record: true}.finishRecordOnly(dir, c.runErr)); status != c.status {
			t.Errorf("%v, %v: exit status %d, want %d", c.runErr, c.event, status, c.status)
		}
	}
}

// The link to the latest run outlives a run that is refused.
func TestRefusedRunGivesTheLinkBack(t *testing.T) {
	for _, before := range []string{"", "first"} {
		runs := t.TempDir()
		latest := filepath.Join(runs, "latest")
		if before != "" {
			first := filepath.Join(runs, before)
			require.NoError(t, errors.Join(os.Mkdir(first, 0o777), results.PointLatest(first)))
		}
		dir, err := results.Create(filepath.Join(runs, "second"))
		require.NoError(t, err)
		back := results.KeepLatest(dir.Path())
		require.NoError(t, errors.Join(dir.WritePlan(results.PlanFile{}), results.PointLatest(dir.Path())))
		require.NoError(t, errors.Join(removeEmpty(dir), back()))
		if _, err := os.Lstat(dir.Path()); err == nil {
			t.Error("the run's directory is left")
		}
		if now, _ := os.Readlink(latest); now != before {
			t.Errorf("the link points to %q, want %q", now, before)
		}
	}
}

// The data of a run are as large as what the disk holds of them: images of disks are mostly holes.
func TestSizeOfHoles(t *testing.T) {
	dir := t.TempDir()
	image, err := os.Create(filepath.Join(dir, "n1.img"))
	require.NoError(t, err)
	defer image.Close()
	require.NoError(t, image.Truncate(8<<30))
	_, err = image.WriteAt(make([]byte, 1<<20), 1<<30)
	require.NoError(t, err)
	require.NoError(t, image.Sync())
	size := diskUsage(dir)
	assert.GreaterOrEqual(t, size, int64(1<<20), "1 MiB in 8 GiB of holes is %d bytes", size)
	assert.LessOrEqual(t, size, int64(2<<20), "1 MiB in 8 GiB of holes is %d bytes", size)
}
