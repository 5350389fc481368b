package crashstates

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// The command that is printed for an image makes the same one: its seed draws it.
func TestAgain(t *testing.T) {
	var out strings.Builder
	found := printResults(&out, []result{{Number: 137, Class: torn, Failed: "it ended by itself"}}, "my runs/1", 2, &Subject{}, 0)
	want := "again: reckon crash-states 'my runs/1' --only 137 --seed 2\n"
	assert.True(t, found)
	assert.True(t, strings.HasSuffix(out.String(), want), "%t\n%s\nwant %s", found, &out, want)
}

// A store that compacts cannot account for its first writes, which is no fault of its disk.
func TestCompactedRun(t *testing.T) {
	p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"},
		plan.Flags{"number-nodes": {"1"}, "record-disks": {"true"}, "compact-every": {"1s"}})
	require.NoError(t, err)
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	defer dir.Close()
	require.NoError(t, dir.WritePlan(results.NewPlanFile(p, dir.Path())))
	_, _, _, err = loadSubject(dir)
	if assert.ErrorAs(t, err, new(usageError)) {
		assert.ErrorContains(t, err, "discarded old revisions")
	}
}
