package simulate

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

func TestSimulatorWarnings(t *testing.T) {
	for _, c := range testenv.Few(3, []struct {
		fault string
		flags []string
		want  results.WarningKind
	}{
		{"leader", []string{"duration=9s"}, ""},
		{"none", []string{"link-loss=2"}, ""},
		{"none", []string{"congestion-control=host"}, ""},
		{"none", []string{"rate=800"}, ""},
		{"none", []string{"rate=800", "number-nodes=5"}, results.WarnSimulatedCPU},
		{"load-spike", []string{"spike-rate=2000"}, results.WarnSimulatedCPU},
		{"none", []string{"payload-size=200000", "max-key=2", "link-latency=5ms"}, results.WarnSimulatedCPU},
		{"none", []string{"link-latency=1ms"}, ""},
		{"none", []string{"link-latency=200us"}, results.WarnSimulatedLatency},
		{"none", []string{"link-loss=2", "payload-size=8000", "write-ratio=1"}, results.WarnSimulatedBacklog},
		{"none", []string{"link-rate=1mbit", "payload-size=2000", "write-ratio=1"}, ""}, // all are answered
		{"none", []string{"link-rate=1mbit", "payload-size=3000", "write-ratio=1"}, results.WarnSimulatedBacklog},
		{"none", []string{"link-rate=1mbit", "payload-size=20000", "write-ratio=1"}, results.WarnSimulatedBacklog},
		{"pause", []string{"duration=9s"}, results.WarnSimulatedPause},
		{"pause", []string{"fault-for=200ms"}, ""},
		{"pause", []string{"duration=9s", "fault-target=follower"}, ""},
	}) {
		_, _, s := simulated(t, "etcd simple uniform "+c.fault, 1, append([]string{"duration=3s"}, c.flags...)...)
		var want []results.WarningKind
		if c.want != "" {
			want = append(want, c.want)
		}
		if got := s.Findings.SimulatorWarnings(); !slices.Equal(got, want) {
			t.Errorf("%s %v: got the warnings %v, want %v", c.fault, c.flags, got, want)
		}
	}
}

// Releases without --congestion-control simulated none.
func TestOldSimulatedRunsLackTheirCongestionControl(t *testing.T) {
	for loss, want := range map[string]bool{"0": false, "2": true} {
		h, info, _ := simulated(t, "etcd simple uniform none", 1, "duration=1s", "link-loss="+loss)
		info.CongestionControl = conditions.NoCongestionControl
		got := summary.Of(h, info, nil).Findings.SimulatorWarnings()
		if slices.Contains(got, results.WarnSimulatedCongestionControl) != want {
			t.Errorf("with a loss of %s%%: got the warnings %v", loss, got)
		}
	}
}

// The simulations of tune and twin, and of earlier releases, use CUBIC in place of any other congestion control.
func TestSimulatedRunsLackOtherCongestionControls(t *testing.T) {
	h, info, _ := simulated(t, "etcd simple uniform none", 1, "duration=1s")
	info.OtherCongestionControl = true
	want := []results.WarningKind{results.WarnSimulatedCongestionControl}
	if got := summary.Of(h, info, nil).Findings.SimulatorWarnings(); !slices.Equal(got, want) {
		t.Errorf("got the warnings %v, want %v", got, want)
	}
}

// Placing the leader before the load is no election.
func TestPlacedLeaderIsNoChange(t *testing.T) {
	for seed := range 6 {
		_, _, s := simulated(t, "etcd simple uniform none", seed+1, "leader=n1", "link-latency=2ms", "duration=1s")
		if s.Leaders.Changes != 0 {
			t.Errorf("seed %d: got %d leader changes, want 0", seed+1, s.Leaders.Changes)
		}
	}
}

// As in a real run, large values are preloaded a few at a time, so they fit through a slow link.
func TestPreloadFitsSlowLinks(t *testing.T) {
	_, _, s := simulated(t, "etcd simple uniform none", 1,
		"host-rate=10mbit", "payload-size=100000", "rate=2", "duration=1s")
	if s.Verdict != results.StatusValid {
		t.Errorf("got %s, want a valid run", s.Reason)
	}
}
