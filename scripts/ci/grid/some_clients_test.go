package grid

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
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

// Each limit gets a run of its own, because one warning covers all limits of a run.
func TestNoLimitHidesSomeClientsWithoutAWarning(t *testing.T) {
	needBinary(t)
	for _, system := range partlyDown {
		t.Run(system.name, func(t *testing.T) {
			t.Parallel()
			met := 0
			for _, m := range measure.All() {
				if !m.IsOutage() || m.Control || slices.Contains(otherSubjects, m.Name) {
					continue
				}
				s := scenario{faults: system.faults}.simulate(t, system.load, []string{m.Name + " < 2s"})
				if s.Thresholds[0].Verdict != check.Valid {
					continue
				}
				met++
				if !slices.Contains(s.Findings.Doubts, results.DoubtPartOutage) {
					t.Errorf("got %+v without a warning", s.Thresholds[0])
				}
			}
			if met == 0 {
				t.Error("no limit was met, want a system in which only some clients are down")
			}
		})
	}
}

// otherSubjects are the measures of nodes, and of the time after the faults.
var otherSubjects = []string{measure.NodeOutage, "rejoin", "downtime after"}
