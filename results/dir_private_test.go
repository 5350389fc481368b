package results

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// leftRun makes a run that has left its data, and returns the folder of --node-dirs too. Without a violated check,
// the run has no summary.
func leftRun(t *testing.T, file PlanFile, violated string) (run *Dir, folder string) {
	run, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	links, linksErr := run.Scratch(resources.LinksDir)
	folder, folderErr := resources.CreateFolder(t.TempDir(), "n1", links)
	if violated != "" {
		err = run.WriteSummary(Summary{Checks: []check.Result{{Name: violated, Verdict: check.Invalid}}})
	}
	require.NoError(t, errors.Join(err, linksErr, folderErr, run.WritePlan(file)))
	return run, folder
}

func TestPrivateDataIsRemovedOrNamed(t *testing.T) {
	snapshot := plan.Flags{"from-snapshot": {"/backup.db"}}
	for _, c := range []struct {
		workload       string
		flags          plan.Flags
		violated       string
		private, stays bool
	}{
		{workload: "uniform", stays: true},
		{workload: "append", stays: true},
		{workload: "uniform", flags: snapshot, private: true},
		{workload: "uniform", flags: snapshot, violated: "durable", private: true},
		{workload: "app", private: true},
		{workload: "uniform,app", private: true},
		{workload: "app", violated: apprecord.RulesCheckName, private: true},
		{workload: "app", violated: "durable", private: true, stays: true},
		{workload: "app", flags: snapshot, violated: "durable", private: true},
	} {
		run, folder := leftRun(t, PlanFile{Args: plan.Args{Workload: c.workload}, Flags: c.flags}, c.violated)
		scratch := run.Path(ScratchDir)
		if IsPrivate(scratch) != c.private || IsPrivate(run.Path(PlanName)) {
			t.Errorf("%+v: private: %v", c, IsPrivate(scratch))
		}
		require.NoError(t, errors.Join(RemovePrivate(run.Path()), RemovePrivate(run.Path())))
		var notes strings.Builder
		PrintPrivate(&notes, filepath.Dir(run.Path()))
		for _, path := range []string{scratch, folder} {
			_, err := os.Stat(path)
			assert.Equal(t, c.stays, err == nil, "%+v", c)
			assert.Equal(t, c.private && c.stays, strings.Contains(notes.String(), path), "%+v", c)
		}
	}
}
