package simulate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// drawPartialOutage returns a run in which some clients may be down for longer than others. Most runs have pinned
// clients, each with few operations.
func drawPartialOutage(seed int) (args string, flags []string) {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(all ...string) string { return all[rng.IntN(len(all))] }
	clients := []int{2, 3, 4, 6, 9, 15, 30}[rng.IntN(7)]
	flags = []string{
		"duration=20s", "max-key=20", "fault-at=6s", fmt.Sprintf("fault-for=%dms", 1500+rng.IntN(5000)),
		fmt.Sprint("number-clients=", clients), fmt.Sprint("rate=", min(120, clients*(2+rng.IntN(9)))),
		"arrival-process=" + pick("uniform", "poisson"), "write-ratio=" + pick("0.5", "0.5", "0.1", "0.9"),
	}
	if rng.IntN(4) > 0 {
		flags = append(flags, "balance=pinned")
	}
	fault := pick("leader", "leader", "pause", "isolate", "isolate-follower", "majority", "power-cut")
	return fmt.Sprintf("etcd %s uniform %s", pick("simple", "wan"), fault), flags
}

func TestOutagesWithSelectorsAgreeWithARecount(t *testing.T) {
	runs := testenv.Scaled(testenv.Sized(20, 4), 1000)
	var partial atomic.Int32
	t.Run("runs", func(t *testing.T) {
		for seed := 1; seed <= runs; seed++ {
			t.Run(strconv.Itoa(seed), func(t *testing.T) {
				t.Parallel()
				args, flags := drawPartialOutage(seed)
				h, info, s := simulated(t, args, seed, flags...)
				for _, wrong := range resultstest.RecountOutages(h, info, s) {
					t.Errorf("%s %v: %s", args, flags, wrong)
				}
				if d := s.Findings.LongestOutage(); d != nil && d.Scope != results.OfAll {
					partial.Add(1)
				}
			})
		}
	})
	t.Logf("in %d of %d runs, only some clients had the longest outage", partial.Load(), runs)
	if got := int(partial.Load()); got < runs/4 {
		t.Errorf("got %d such runs, want a quarter", got)
	}
}

// A client that is pinned to a dead node is down for as long as that is dead, however little it sends.
func TestAPinnedClientIsDownAsLongAsItsNode(t *testing.T) {
	for _, tc := range []struct {
		args          string
		flags         []string
		down, resumed string // measures
	}{
		{
			"etcd wan uniform leader", []string{"wan-regions=frankfurt,london,madrid", "leader=frankfurt", "rate=10"},
			"outage{region=frankfurt}", "outage{region=london}",
		},
		{"etcd simple uniform leader", []string{"number-clients=30", "leader=n1"}, "outage{client=c1}", "outage{client=c2}"},
	} {
		const dead = 3500
		flags := append(tc.flags, "balance=pinned", "duration=15s", "max-key=20", fmt.Sprintf("fault-for=%dms", dead))
		h, info, s := simulated(t, tc.args, 1, flags...)
		value := func(name string) float64 {
			m, err := measure.Find(name)
			require.NoError(t, err)
			v := m.Read(measure.From(s)).Value
			return v
		}
		const interval = 300 // between two operations of a client
		for _, name := range []string{"outage", tc.down} {
			if got := value(name); got < dead-interval {
				t.Errorf("%s: got %s %v ms, want at least %d", tc.args, name, got, dead-interval)
			}
		}
		if got := value(tc.resumed); got > 2500 {
			t.Errorf("%s: got %s %v ms, want only an election", tc.args, tc.resumed, got)
		}

		s.Findings.Outages = slices.DeleteFunc(s.Findings.Outages, func(d results.Downtime) bool {
			return d.Scope != results.OfAll
		})
		if len(resultstest.RecountOutages(h, info, s)) == 0 {
			t.Errorf("%s: the recount accepts a headline without the clients' outages", tc.args)
		}
	}
}
