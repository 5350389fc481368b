package simulate

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

func TestOlderWatchRunsAreJudgedByTheirStreams(t *testing.T) {
	args := plan.Args{System: "etcd", Topology: "wan", Workload: "watch", Fault: "none"}
	p, err := plan.Simulated(args, plan.Flags{"duration": {"3s"}, "seed": {"1"}})
	if err != nil {
		t.Fatal(err)
	}
	load := p.Workloads[0].Value.(plan.VersionedLoad)
	load.UseLoadVersion(1)
	s, err := sim.NewOn(p, sim.Machine{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.RunPlan(); err != nil {
		t.Fatal(err)
	}
	for version, want := range map[int]bool{1: true, reckon.LoadVersion: false} {
		load.UseLoadVersion(version)
		defects := validity.Violated(p, &s.History)
		if got := len(defects) == 0; got != want {
			t.Errorf("load version %d: got the defects %v, want none: %t", version, defects, want)
		}
	}
}
