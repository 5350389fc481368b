package grid

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// In each system, some clients are down for 8 s or more, while the others are served.
var partlyDown = []struct {
	load
	faults string
}{
	{load{"a site", twoSites, 30}, "cut between=site1,site2 at=4s for=10s; cut between=site1,site2 at=13s for=5s"},
	{load{"a site to the end", twoSites, 30}, "cut between=site1,site2 at=8s for=16s"},
	{load{"a pinned client", "wan uniform --balance pinned", 30}, "leader-only target=n2 at=8s"},
	{load{"a failover", "wan uniform --balance pinned", 30}, "leader at=4s for=8s; pause target=n1 at=12s for=12s"},
	{load{"one of twelve", "simple uniform --number-clients 12", 60}, "cut between=c1,nodes at=8s for=16s"},
}

const twoSites = "wan uniform --wan-regions site1,site1,site1,site2,site2 --balance pinned --link-latency 5ms"

// Each limit gets a run of its own, because one limit can cover what another leaves out.
func TestNoLimitHidesSomeClients(t *testing.T) {
	testenv.NeedExhaustive(t, "test-grid")
	for _, system := range partlyDown {
		t.Run(system.name, func(t *testing.T) {
			t.Parallel()
			for _, m := range measure.All() {
				if !m.IsOutage() || m.Control || slices.Contains(otherSubjects, m.Name) {
					continue
				}
				s := scenario{faults: system.faults}.simulate(t, system.load, []string{m.Called() + " < 2s"})
				if s.Thresholds[0].Verdict == check.Valid {
					t.Errorf("got %+v, want it missed or unknown", s.Thresholds[0])
				}
			}
		})
	}
}

// otherSubjects are the measures of nodes, of the time after the faults, and of all clients by name.
var otherSubjects = []string{measure.NodeOutage, "rejoin", "downtime after", measure.AfterHeal, measure.Unavailability}
