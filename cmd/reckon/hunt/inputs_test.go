package hunt

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// Earlier releases recorded neither the workloads nor the load's version of a hunt.
func TestOlderHuntsOfLeasesBeginAgain(t *testing.T) {
	for workload, wantKept := range map[string]bool{"uniform": true, "uniform,lease": false} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, seedsName), []byte("3\tvalid\n"), 0o666))
		run := results.PlanFile{Args: plan.Args{Workload: workload}, LoadVersion: reckon.LoadVersion}
		for call := range 2 {
			c, err := openHunt(dir, strings.Fields("etcd simple "+workload+" churn"), run)
			require.NoError(t, err)
			if got := c.hasRun(3); got != wantKept {
				t.Errorf("%s: keeps the older run: got %t, want %t", workload, got, wantKept)
			}
			if got, want := c.hasRun(4), call > 0; got != want {
				t.Errorf("%s, call %d: has today's run: got %t, want %t", workload, call, got, want)
			}
			require.NoError(t, c.add(outcome{number: 4, verdict: "valid"}, nil, filepath.Join(dir, "seed-4"), "", ""))
			c.close()
		}
	}
}
