package conditions

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// recordRun writes the plan's origin to a new run, and returns its directory.
func recordRun(t *testing.T, p *plan.Plan) string {
	t.Helper()
	AddCommandFiles(p)
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	require.NoError(t, dir.WritePlan(results.PlanFile{Format: results.CurrentFormat, Origin: p.Origin, Prepared: p.Prepared}))
	return dir.Path()
}

func wantStale(t *testing.T, dir string, want ...string) {
	t.Helper()
	run, err := readPlan(dir)
	got := (InputSums{}).Stale(run)
	assert.NoError(t, err)
	assert.True(t, slices.Equal(got, want), "got the changes %q and %v, want %q", got, err, want)
}

func TestOnlyTheProgramOfACommandIsPublic(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("store", []byte("program"), 0o777))
	write(t, "secret", "password", ".env")
	for _, args := range [][]string{{"./store --file=password"}, {absolute("store"), absolute("password")}} {
		p := planWithStore(args...)
		RecordInputs(&p.Origin, []string{"./.env", "password"}, []string{".env"})
		RecordInputs(&p.Origin, []string{".env"}, nil)
		run, err := readPlan(recordRun(t, p))
		require.NoError(t, err)
		if got := slices.Collect(maps.Values(run.Origin.Inputs)); !slices.Equal(got, []string{sumOf("store")}) {
			t.Errorf("%q: got the public inputs %v, want only the program", args, run.Origin.Inputs)
		}
		want := plan.PrivateSums{"password": sumOf("password"), ".env": sumOf(".env")}
		if !maps.Equal(run.Origin.Withheld, want) {
			t.Errorf("%q: got the private inputs %v, want %v", args, run.Origin.Withheld, want)
		}
	}
}

func TestEditsAreNoticedWhereverTheProjectIs(t *testing.T) {
	for _, isRenamed := range []bool{true, false} {
		project := filepath.Join(t.TempDir(), "a")
		require.NoError(t, os.Mkdir(project, 0o777))
		t.Chdir(project)
		write(t, "a", "store.py")
		write(t, "b", "server")
		p := planWithStore("interpreter", absolute("store.py"))
		p.Prepared = &reckon.Prepared{Path: absolute("server"), SHA256: sumOf("server")}
		dir := recordRun(t, p)
		t.Chdir(t.TempDir())
		if isRenamed {
			require.NoError(t, os.Rename(project, project+"2"))
			project += "2"
			t.Chdir(project)
		}
		wantStale(t, dir)
		write(t, "edited", filepath.Join(project, "store.py"), filepath.Join(project, "server"))
		wantStale(t, dir, "server", "store.py")
	}
}

func TestFilesThatCannotBeCheckedAreNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "a", "large", "grown", "removed", "small")
	require.NoError(t, os.Truncate("large", maxBytes+1))
	dir := recordRun(t, planWithStore("large", "grown", "removed", "small"))
	require.NoError(t, errors.Join(os.Truncate("grown", maxBytes+1), os.Remove("removed")))
	wantNamed := func(want string) {
		t.Helper()
		var got strings.Builder
		NoteReused(&got, []string{dir, dir}, "")
		if !strings.Contains(got.String(), "checking "+want+" (") {
			t.Errorf("got %q, want the files %s", &got, want)
		}
		wantStale(t, dir)
	}
	wantNamed("grown, large, removed")
	write(t, "damaged", filepath.Join(dir, plan.PrivateFile))
	wantNamed("grown, large, removed, small")
}
