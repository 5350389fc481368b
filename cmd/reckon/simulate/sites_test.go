package simulate

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// A leader sends 1.6 Mbit/s to each of two followers in another region.
const twoFollowers = " wan-regions=core,far,far client-regions=core leader=core balance=pinned link-latency=5ms " +
	"rate=20 write-ratio=1 payload-size=10000 max-key=3 duration=6s "

const fromCoreToFar = "shape" + twoFollowers + "fault-between=core,far fault-at=1s fault-for=5s "

// ownQueues is a broken fabric, which gives each path a queue of its own in place of the shared ones.
type ownQueues struct{ link.Fabric }

func (q ownQueues) Apply(ctx context.Context, m link.Matrix) error {
	own := link.Matrix{}
	for path, s := range m {
		s.Rate = s.TopRate()
		s.Shared = link.Shared{}
		own[path] = s
	}
	return q.Fabric.Apply(ctx, own)
}

// simulateSites simulates etcd on a WAN. line has the fault and the flags.
func simulateSites(t *testing.T, line string, isBroken bool) (*history.History, results.Summary) {
	t.Helper()
	p, err := planLine("etcd wan uniform " + line)
	require.NoError(t, err)
	s, err := sim.NewOn(p, sim.Machine{})
	require.NoError(t, err)
	defer s.Close()
	if isBroken {
		s.World.Links, err = link.NewNet(t.Context(), ownQueues{s.Network}, p.Links)
		require.NoError(t, err)
	}
	require.NoError(t, s.RunPlan())
	if isBroken { // the simulator also compares the shapes of a fault, but only the bytes give a real fabric away
		isMiss := func(e history.Event) bool { return e.Kind == history.Missed }
		s.History.Events = slices.DeleteFunc(s.History.Events, isMiss)
	}
	return &s.History, judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, s.Verdicts(t.Context()))
}

// meanRateFromLeader returns the bits a second that n1 delivered to both followers from 2 to 5 s of the load.
func meanRateFromLeader(h *history.History) float64 {
	traffic := link.ReadTraffic(h)
	bits := 0.0
	for i, to := range traffic.To {
		if 2 < to && to <= 5 {
			kBps := traffic.Rates[link.Path{From: "n1", To: "n2"}][i] + traffic.Rates[link.Path{From: "n1", To: "n3"}][i]
			bits += 8000 * kBps * (to - traffic.From[i])
		}
	}
	return bits / 3
}

func TestRateBetweenRegionsIsOneVerifiedQueue(t *testing.T) {
	trace := filepath.Join(t.TempDir(), "trace.csv")
	require.NoError(t, os.WriteFile(trace, []byte("time,rate\n0s,2mbit\n2s,1990kbit\n3s,2mbit\n"), 0o666))
	for _, tc := range testenv.Few(3, []struct{ line, queue string }{
		{"none" + twoFollowers + "link-rate=2mbit", "[core]>[far]"},
		{fromCoreToFar + "fault-rate=2mbit", "[core]>[far]"},
		{"none" + twoFollowers + "region-rate=far:2mbit", "all>[far]"},
		{"none" + twoFollowers + "region-rate=core:2mbit", "[core]>all"},
		{fromCoreToFar + "fault-trace=" + trace, "[core]>[far]"},
		{"shape" + twoFollowers + "link-rate=2mbit fault-target=n1 fault-rate=1500kbit fault-at=1s", "[core]>[far]"},
	}) {
		t.Run(tc.queue, func(t *testing.T) {
			h, s := simulateSites(t, tc.line, false)
			if s.Verdict != results.StatusValid {
				t.Errorf("%s: got %s (%s), want a valid run", tc.line, s.Verdict, s.Reason)
			}
			if got := meanRateFromLeader(h); math.Abs(got/2e6-1) > 0.02 {
				t.Errorf("%s: got %.0f bit/s, want 2 Mbit/s", tc.line, got)
			}
			if got := s.Bottlenecks.Link.Name; got != tc.queue {
				t.Errorf("%s: got the busiest link %s, want %s", tc.line, got, tc.queue)
			}
			_, s = simulateSites(t, tc.line, true)
			if got := strings.Join(s.Inconclusive, "; "); !strings.Contains(got, "the queue "+tc.queue+" sent") {
				t.Errorf("%s with a queue for each path: got %s (%s), want it inconclusive", tc.line, s.Verdict, got)
			}
		})
	}
}

func TestFaultOnSomePathsOfALinkLimitsEachOfThem(t *testing.T) {
	h, s := simulateSites(t, "shape"+twoFollowers+"fault-between=nodes fault-rate=2mbit fault-at=1s fault-for=5s", false)
	if got := meanRateFromLeader(h); got < 3.2e6 {
		t.Errorf("got %.0f bit/s, want the 3.2 Mbit/s of the values", got)
	}
	if s.Setup.SharedRate {
		t.Error("got a shared rate in the setup, want none")
	}
}

func TestSetupNamesSharedQueues(t *testing.T) {
	for flags, want := range map[string]string{
		"link-rate=2mbit":                     "shared rate 2 Mbit/s",
		"region-rate=5mbit":                   "uplink 5 Mbit/s",
		"region-rate=c:5mbit link-rate=2mbit": "shared rate 2 Mbit/s, uplink 5 Mbit/s at c",
	} {
		_, s := simulateSites(t, "none wan-regions=a,b,c duration=1s rate=5 max-key=1 "+flags, false)
		if got := s.Setup.Impairments; got != want {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
		if got, want := s.Setup.NodesDiffer, strings.Contains(flags, "c:"); got != want {
			t.Errorf("%s: got nodes that differ: %t, want %t", flags, got, want)
		}
	}
}

// A node with a long timeout of its own neither stands for election nor votes before that has passed. Three nodes need
// its vote, and five do not.
func TestNodeWithLongerElectionTimeoutDoesNotTakeOver(t *testing.T) {
	for _, seed := range testenv.Few(2, []int{1, 2, 3, 4, 5, 6}) {
		const line = "etcd simple uniform leader"
		flags := []string{"leader=n1", "duration=12s", "fault-at=1s", "fault-for=10s", "rate=10", "max-key=1"}
		_, _, s := simulated(t, line, seed, append(flags, "etcd-flag=n2:election-timeout=5000")...)
		if got := measureValue(t, s, "outage"); got < 4500 {
			t.Errorf("seed %d: got an outage of %v ms, want the 5 s for which n2 refuses to vote", seed, got)
		}
		_, _, s = simulated(t, line, seed, append(flags, "number-nodes=5", "etcd-flag=n2:election-timeout=5000")...)
		got := s.Leaders.At(5)
		assert.NotEqual(t, "n2", got, "seed %d: want one of n3, n4 and n5", seed)
		assert.NotEmpty(t, got, "seed %d: want one of n3, n4 and n5", seed)
	}
}
