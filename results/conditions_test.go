package results_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/results"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// A run whose injections waited for other conditions than this version would have them wait for is judged by its
// own plan. It has no stored effects, so other words count as another effect.
func TestInjectionsThatWaitedForOtherConditions(t *testing.T) {
	const name = "once leader-change: pause a follower"
	for recorded, other := range map[string]bool{
		name:                                    false,
		"once leader-change: stop one follower": true,
		"once ops > 5: " + name:                 true,
		"pause a follower":                      true,
	} {
		path := filepath.Join(t.TempDir(), "run")
		require.NoError(t, os.CopyFS(path, os.DirFS("judge/testdata/runs/triggered")))
		replace := func(file, old, by string) {
			t.Helper()
			text, err := os.ReadFile(filepath.Join(path, file))
			if err != nil || strings.Count(string(text), old) != 1 {
				t.Fatalf("%s has %q %d times: %v", file, old, strings.Count(string(text), old), err)
			}
			changed := strings.Replace(string(text), old, by, 1)
			require.NoError(t, os.WriteFile(filepath.Join(path, file), []byte(changed), 0o666))
		}
		replace(results.PlanName, `"reckon": "unreleased"`, `"reckon": "another"`)
		replace(results.PlanName, name, recorded)
		dir, err := results.Open(path)
		require.NoError(t, err)
		_, file, err := dir.Plan()
		require.NoError(t, err)
		if got := slices.Contains(file.Others, results.OtherFaults); got != other {
			t.Errorf("%q: this version would plan other injections: %t, want %t", recorded, got, other)
		}
	}
}
