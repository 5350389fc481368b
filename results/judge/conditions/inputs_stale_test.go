package conditions

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestStaleNamesWhatChanged(t *testing.T) {
	path := filepath.Join(t.TempDir(), "etcd")
	require.NoError(t, os.WriteFile(path, []byte("new"), 0o666))
	simulated := func(version int) results.PlanFile {
		versions := map[string]string{"system": results.Simulated, plan.SimVersionKey: strconv.Itoa(version)}
		return results.PlanFile{Versions: versions}
	}
	etcd := func(builtIn string, p *reckon.Prepared) results.PlanFile {
		return results.PlanFile{Versions: map[string]string{"system": "etcd 3", "etcd_built_in": builtIn}, Prepared: p}
	}
	file := func(name, sum string) results.PlanFile {
		return results.PlanFile{Origin: plan.Origin{Files: map[string]plan.InputFile{"f": {Name: name, SHA256: sum}}}}
	}
	load := func(workloads string, version int) results.PlanFile {
		return results.PlanFile{Args: plan.Args{Workload: workloads}, LoadVersion: version}
	}
	for name, tc := range map[string]struct {
		run  results.PlanFile
		want string
	}{
		"nothing recorded":   {},
		"same file":          {file(path, sumOf(path)), ""},
		"edited file":        {file(path, "old"), path},
		"no hash":            {file(path, ""), ""},
		"file elsewhere":     {file(path+"2", "old"), ""},
		"same simulator":     {simulated(plan.SimVersion), ""},
		"earlier simulator":  {simulated(plan.SimVersion - 1), "the simulator"},
		"steady leases":      {load("lease", 3), ""},
		"leases in waves":    {load("uniform,lease", 2), "the workload lease"},
		"no leases":          {load("uniform,lock", 2), ""},
		"same built-in":      {etcd(results.ThisVersions()["etcd_built_in"], nil), ""},
		"earlier built-in":   {etcd("3.0.0", nil), "the built-in etcd"},
		"same program":       {etcd("3.0.0", &reckon.Prepared{Path: path, SHA256: sumOf(path)}), ""},
		"rebuilt program":    {etcd("3.0.0", &reckon.Prepared{Arg: "etcd@v3.6.1", Path: path, SHA256: "old"}), path},
		"rebuilt in the lab": {etcd("3.0.0", &reckon.Prepared{Arg: "etcd@" + path, Path: "/x", SHA256: "old"}), path},
	} {
		if got := strings.Join(InputSums{}.Stale(OnlyInputs(tc.run)), ", "); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
		var warning strings.Builder
		WarnOfOtherLoad(&warning, tc.run)
		if got, want := warning.Len() > 0, name == "leases in waves"; got != want {
			t.Errorf("%s: got the warning %q, want one: %t", name, &warning, want)
		}
	}
}
