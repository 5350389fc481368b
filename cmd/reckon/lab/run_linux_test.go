package lab

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// The machine gets the flags that were given, and no defaults: named regions refuse --link-latency.
func TestArguments(t *testing.T) {
	p, err := plan.New(plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "none"},
		plan.Flags{"wan-regions": {"frankfurt,london,madrid"}, "seed": {"7"}})
	require.NoError(t, err)
	want := []string{
		lab.GuestProgram, "run", "etcd", "wan", "uniform", "none", "--wan-regions=frankfurt", "--wan-regions=london", "--wan-regions=madrid",
		"--keep-data", "--record-only", "--result-location=" + guestRunDir, "--seed=7",
	}
	if got := guestArgs(p, true); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Another build of the store is named before a replay.
func TestOtherStores(t *testing.T) {
	old := &reckon.Prepared{SHA256: "a", Next: &reckon.Prepared{SHA256: "b"}}
	rebuilt := &reckon.Prepared{SHA256: "a", Next: &reckon.Prepared{Path: "/home/u/etcd", SHA256: "c"}}
	if got := changedPrograms(old, rebuilt); !slices.Equal(got, []string{"/home/u/etcd"}) {
		t.Errorf("got %q", got)
	}
	if got := append(changedPrograms(old, old), changedPrograms(nil, nil)...); len(got) > 0 {
		t.Errorf("nothing was rebuilt: %q", got)
	}
}

// A run that commands changed is not said to repeat by its seed.
func TestRepeats(t *testing.T) {
	h := host{Digest: strings.Repeat("ab", 32), Files: map[string]string{"plan.json": ""}}
	const same = "the same seed, reckon, kernel and QEMU give it again"
	if got := digestLine(h, nil); got != "digest: abababababababab (1 files); "+same {
		t.Error(got)
	}
	got := digestLine(h, []string{"1.000 s: n1 kill -9 812"})
	assert.NotContains(t, got, same)
	assert.Contains(t, got, "its seed alone does not give it again")
}
