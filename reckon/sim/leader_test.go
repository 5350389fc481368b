package sim_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// A pinned client's write takes a round trip to the leader, and the leader's round trip to its nearest follower.
func TestWritesTakeTheRoundTripsOfTheChosenLeader(t *testing.T) {
	t.Parallel()
	for _, region := range []string{"washington-dc", "frankfurt", "tokyo"} {
		for seed := range 2 {
			p := planOf(t, "etcd wan uniform none", plan.Flags{
				"wan-regions": {"washington-dc,frankfurt,tokyo"}, "leader": {region}, "balance": {"pinned"},
				"write-ratio": {"1"}, "rate": {"15"}, "duration": {"3s"}, "seed": {fmt.Sprint(seed + 1)},
			})
			s, err := carry(t, p)
			require.NoError(t, err)
			sum := judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, s.Verdicts(t.Context()))
			if sum.Verdict != results.StatusValid {
				t.Fatalf("--leader %s: got %s (%s), want a valid run", region, sum.Verdict, sum.Reason)
			}
			leader := p.Leader()
			roundTrip := func(host string) time.Duration {
				there := link.Path{From: host, To: leader}
				return p.Links[there].Delay + p.Links[there.Back()].Delay
			}
			commit := time.Hour
			for _, n := range p.Setting.Nodes {
				if n != leader {
					commit = min(commit, roundTrip(n))
				}
			}
			latencies := map[string][]time.Duration{}
			for _, op := range s.History.Ops {
				if op.Stage == history.Load {
					latencies[op.Client] = append(latencies[op.Client], op.Latency())
				}
			}
			for _, client := range p.Setting.Clients {
				slices.Sort(latencies[client])
				got := latencies[client][len(latencies[client])/2]
				if want := roundTrip(p.Setting.Nearest[client]) + commit; (got - want).Abs() > want/10 {
					t.Errorf("--leader %s, seed %d: median of %s: got %v, want %v", region, seed+1, client, got, want)
				}
			}
		}
	}
}

// firstLeads returns the last change of leader before the load.
func firstLeads(s *sim.Simulation) (leads history.Event) {
	start, _ := s.History.PhaseStart("load")
	for _, e := range s.History.Events {
		if e.Kind == history.Leads && e.At <= start {
			leads = e
		}
	}
	return leads
}

// Far from the others, the plan's leader can lose the first election, and then needs a transfer. Either way, the first
// failover is the one that leaves term 2.
func TestATermConditionDoesNotCountThePlacingOfTheLeader(t *testing.T) {
	t.Parallel()
	const firstTerm = 2
	transfers := map[string]int{}
	for _, latency := range []string{"1ms", "200ms"} {
		for seed := range 12 {
			p := planOf(t, "etcd wan uniform timeline", plan.Flags{
				"faults":       {"leader at=1s for=4s; isolate-follower at=0s for=100ms when=term>2 within=5s"},
				"link-latency": {latency}, "failure-timeout": {"500ms"}, "rate": {"2"}, "max-key": {"1"},
				"duration": {"6s"}, "wan-regions": {"b,a,a"}, "seed": {fmt.Sprint(seed + 1)},
			})
			s, err := carry(t, p)
			require.NoError(t, err)
			leads := firstLeads(s)
			if leads.Subject != p.FirstLeader {
				t.Errorf("%s, seed %d: got the leader %s, want %s", latency, seed+1, leads.Subject, p.FirstLeader)
			}
			if leads.Term() > firstTerm {
				transfers[latency]++
			}
			i := slices.IndexFunc(s.History.Events, func(e history.Event) bool { return e.Kind == history.Injected })
			if got := s.History.Events[i].Subject; got != "leader" {
				t.Errorf("%s, seed %d: got %s as the first fault, want leader", latency, seed+1, got)
			}
		}
	}
	assert.LessOrEqual(t, transfers["1ms"], 0, "want none on fast links, and some on slow ones")
	assert.NotZero(t, transfers["200ms"], "want none on fast links, and some on slow ones")
}

func TestTheScenarioOfARunHasItsFirstLeader(t *testing.T) {
	t.Parallel()
	for _, leader := range []string{"n1", "n2", "n3"} {
		s := scenarioOf(t, "etcd simple uniform none", plan.Flags{
			"leader": {leader}, "duration": {"1s"}, "rate": {"2"},
		})
		s.Timeline = []scenario.Entry{{Want: leader + " leads"}}
		w, err := s.World()
		if err == nil {
			err = s.Play(w)
			w.Close()
		}
		if err != nil {
			t.Errorf("--leader %s: %v", leader, err)
		}
	}
}
