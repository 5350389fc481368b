package simulate

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

func TestOlderWatchRunsAreJudgedByTheirStreams(t *testing.T) {
	args := plan.Args{System: "etcd", Topology: "wan", Workload: "watch", Fault: "none"}
	p, err := plan.Simulated(args, plan.Flags{"duration": {"3s"}, "seed": {"1"}})
	require.NoError(t, err)
	load := p.Workloads[0].Value.(plan.VersionedLoad)
	load.UseLoadVersion(1)
	s, err := sim.NewOn(p, sim.Machine{})
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	for version, want := range map[int]bool{1: true, reckon.LoadVersion: false} {
		load.UseLoadVersion(version)
		defects := validity.Violated(p, &s.History)
		if got := len(defects) == 0; got != want {
			t.Errorf("load version %d: got the defects %v, want none: %t", version, defects, want)
		}
	}
}
