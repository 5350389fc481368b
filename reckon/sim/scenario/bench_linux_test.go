package scenario

import (
	"fmt"
	mrand "math/rand/v2"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// Three members with pre-vote and CheckQuorum on a network that loses 1 %, a fault every 8 s, all
// invariants on: how many seconds are simulated in one of CPU time.
func BenchmarkEtcd(b *testing.B) {
	for _, rate := range []float64{10, 100, 1000} {
		b.Run(fmt.Sprintf("rate=%v", rate), func(b *testing.B) {
			b.ReportAllocs()
			var simulated time.Duration
			var events uint64
			began := cpu()
			for seed := uint64(0); b.Loop(); seed++ {
				s := benchScenario(seed, rate)
				w := benchWorld(b, s)
				require.NoError(b, s.Play(w))
				simulated += w.Loop.Now()
				events += w.Loop.Steps()
				w.Close()
			}
			used := cpu() - began
			b.ReportMetric(simulated.Seconds()/used.Seconds(), "x-real-time")
			b.ReportMetric(float64(events)/used.Seconds(), "events/s")
		})
	}
}

// cpu returns the CPU time that this process has used: what a run costs on a machine that
// does other things, too.
func cpu() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// A seed of a campaign of trials, on one core: six seconds of load, and all that goes before and
// after it.
func BenchmarkTrials(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	b.ReportAllocs()
	var events uint64
	seeds := 0
	began := cpu()
	for b.Loop() {
		w, err := Trial{Seed: uint64(seeds), Duration: 6 * time.Second, Rate: 100}.Run()
		require.NoError(b, err)
		events += w.Loop.Steps()
		seeds++
	}
	used := cpu() - began
	b.ReportMetric(float64(seeds)/used.Seconds(), "seeds/s")
	b.ReportMetric(float64(events)/used.Seconds(), "events/s")
}

func benchScenario(seed uint64, rate float64) Scenario {
	s := Scenario{
		Seed: seed, Cluster: Cluster{Members: 3, Clients: 2, ElectionTimeout: time.Second, PreVote: true, Boot: 20 * time.Millisecond},
		Links: Links{All: "delay=2ms loss=1"}, Lasts: 10 * time.Minute, Load: &Load{Rate: rate, Writes: 0.5, Keys: 100},
	}
	if rate > 100 {
		s.Lasts = time.Minute
	}
	d := draw{mrand.New(mrand.NewPCG(seed, 1)), s.members(), s.Lasts - 10*time.Second, s.Cluster.ElectionTimeout}
	s.Timeline = d.injections([]Kind{Kill, PowerCut, Isolate, Split}, int(s.Lasts/(8*time.Second)))
	return s
}

func benchWorld(b *testing.B, s Scenario) *world.World {
	w, err := s.World()
	require.NoError(b, err)
	return w
}

// A boot: reading a log of a thousand entries, and starting raft on it.
func BenchmarkBoot(b *testing.B) {
	s := benchScenario(1, 100)
	s.Timeline = nil
	s.Lasts = 10 * time.Second
	w := benchWorld(b, s)
	defer w.Close()
	require.NoError(b, s.Play(w))
	b.ReportAllocs()
	for b.Loop() {
		w.Nodes[0].Reboot()
		_ = w.Run(loop.Stop{Step: w.Loop.Steps() + 1})
	}
}
