package campaign

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

func TestANewReckonOutdatesNoRun(t *testing.T) {
	t.Chdir(t.TempDir())
	own, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("etcd", []byte("a new build"), 0o666))
	var run results.PlanFile
	run.Origin.Inputs = map[string]string{own: "a former sum", "etcd": "a former sum"}
	if got, want := changedInputs(conditions.InputSums{}, run, nil), []string{"etcd"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
