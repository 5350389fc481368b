package gate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// setKill makes the record that of a run in which kill-n drew the victim. Nodes count from 0.
func setKill(r *archive.Record, leader, victim int) {
	r.Plan.Args.Fault = "kill-n"
	r.Summary.Setup.Nodes = 5
	r.Summary.Setup.FirstLeader = fmt.Sprint("n", leader+1)
	killed := &results.Action{Kind: results.Killed, Hosts: []string{fmt.Sprint("n", victim+1)}}
	r.Summary.Injections = []results.Injection{{Fault: "kill-n", InEffect: new(10.0), Action: killed}}
}

func setOutage(r *archive.Record, ms float64) {
	r.Summary.Unavailability.LongestGap = ms
	r.Summary.Findings.Outages = nil
	if ms >= 500 {
		r.Summary.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: ms}}
	}
}

// A cluster makes the nights of one configuration. As in a matrix's blocks, the nodes take turns to lead, and so do the
// distances from the leader to the victim.
type cluster struct {
	latencies []float64 // under each leader, in milliseconds
	kills     bool
	repeats   int
}

// A period is some nights with the same settings.
type period struct {
	nights         int
	links, timeout float64 // factors
	leader         int     // from 1; with 0, the leader rotates
}

func (c cluster) night(w *nightly, st period, minChange float64) *index.Index {
	rng := rand.New(rand.NewPCG(w.seed, uint64(w.count)))
	nodes := len(c.latencies)
	leaders := rng.Perm(nodes)
	distances := rng.Perm(nodes)
	return w.next(func(_ int, s *settings) {
		s.targetOnly = true
		s.repeats = c.repeats
		s.request.MinChange = minChange
		s.request.Measures = []string{"p99", "outage"}
		s.run = func(repeat int, r *archive.Record) {
			leader := leaders[repeat%nodes]
			if st.leader > 0 {
				leader = st.leader - 1
			}
			latency := c.latencies[leader] * st.links * (1 + 0.03*rng.NormFloat64())
			r.Summary.Setup.NodesDiffer = slices.Min(c.latencies) < slices.Max(c.latencies)
			r.Summary.Setup.FirstLeader = fmt.Sprint("n", leader+1)
			setOutage(r, 50+10*rng.Float64())
			if c.kills {
				victim := (leader + distances[repeat%nodes]) % nodes
				setKill(r, leader, victim)
				latency *= 1 + 0.03*float64(victim)
				if victim == leader {
					setOutage(r, drawElection(rng, st.timeout).outage)
				}
			}
			r.Summary.Latency.All.P99 = latency
		}
	})
}

var (
	equalSites = []float64{40, 40, 40}
	threeSites = []float64{100, 110, 200}
	fiveSites  = []float64{130, 110, 100, 115, 145}
)

func TestRegressionsThatChanceCouldHide(t *testing.T) {
	t.Parallel()
	usual := func(nights int) period { return period{nights, 1, 1, 0} }
	for _, tc := range testenv.Few(1, []struct {
		name    string
		cluster cluster
		periods []period
		want    string // the exit statuses of the last nights
	}{
		{"doubled latency", cluster{fiveSites, true, 3}, []period{usual(11), {3, 2, 1, 0}, usual(1)}, "1110"},
		{"a moved leader", cluster{threeSites, false, 5}, []period{{4, 1, 1, 1}, {2, 1, 1, 3}}, "11"},
		{"two long failovers", cluster{equalSites, true, 6}, []period{usual(8), {4, 1, 5, 0}, usual(1)}, "1110"},
		{"one long failover", cluster{equalSites, true, 3}, []period{usual(11), {4, 1, 5, 0}, usual(1)}, "110"},
		{"slower links", cluster{threeSites, false, 5}, []period{usual(8), {3, 1.3, 1, 0}}, "111"},
	}) {
		// A split vote in the repaired night looks like one more long failover.
		const seeds, maxWrong = 10, 2
		var wrong []string
		for seed := range uint64(seeds) {
			w := &nightly{TB: t, seed: seed}
			statuses := ""
			for _, st := range tc.periods {
				for range st.nights {
					statuses += fmt.Sprint(tc.cluster.night(w, st, 0.1).Worst().Exit())
				}
			}
			if !strings.HasSuffix(statuses, tc.want) {
				wrong = append(wrong, statuses)
			}
		}
		if len(wrong) > maxWrong {
			t.Errorf("%s: got %q, want %d of %d histories to end in %s", tc.name, wrong, seeds-maxWrong, seeds, tc.want)
		}
	}
}

// The only client is pinned to n1. The nodes take turns to lead, so a third of the kills last as long as the fault.
func TestKillsOfThePinnedNodeHideNoLongerFailover(t *testing.T) {
	t.Parallel()
	const seeds = 10
	var alarms, caught int
	for seed := range uint64(seeds) {
		w := &nightly{TB: t, seed: seed}
		rng := rand.New(rand.NewPCG(seed, 0))
		for _, timeout := range []float64{1, 1, 1, 1, 1, 3} {
			x := w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 6
				s.request.MinChange = 0.1
				s.request.Measures = []string{"outage"}
				s.run = func(repeat int, r *archive.Record) {
					setKill(r, repeat%3, repeat%3)
					r.Plan.Args.Fault = "leader"
					r.Summary.Injections[0].Fault = "leader"
					r.Summary.Setup.NodesDiffer = true
					r.Summary.Setup.Balance = "pinned"
					r.Summary.Setup.PinnedNodes = &[]string{"n1"}
					setOutage(r, drawElection(rng, timeout).outage)
					if repeat%3 == 0 {
						setOutage(r, 6900+50*rng.Float64())
					}
				}
			})
			switch failed := x.Worst().Exit() != 0; {
			case failed && timeout == 1:
				alarms++
			case failed:
				caught++
			}
		}
	}
	assert.LessOrEqual(t, alarms, 1,
		"got %d alarms in %d good nights, and %d of %d tripled timeouts caught", alarms, 5*seeds, caught, seeds)
	assert.GreaterOrEqual(t, caught, seeds-1,
		"got %d alarms in %d good nights, and %d of %d tripled timeouts caught", alarms, 5*seeds, caught, seeds)
}

func TestFewPlaceboNightsFail(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	checkPlacebos(t, 20)
}

func BenchmarkNightlyGateOnPlacebos(b *testing.B) { checkPlacebos(b, max(benchHistories(), 20)) }

// checkPlacebos plays histories of 25 unchanged nights, with a minimum change of only 1 %.
func checkPlacebos(t testing.TB, histories int) {
	clusters := []cluster{{threeSites, true, 3}, {fiveSites, true, 3}, {fiveSites, true, 5}, {threeSites, false, 5}}
	var placebos rate
	for seed := range histories {
		w := &nightly{TB: t, seed: uint64(seed)}
		for range 25 {
			x := clusters[seed%len(clusters)].night(w, period{links: 1, timeout: 1}, 0.01)
			placebos.count(x.Baseline.Status().Exit() != 0)
		}
	}
	t.Logf("%d of %d nights fail", placebos.failed, placebos.of)
	if placebos.percent() > 2 {
		t.Error("want at most 2 %")
	}
}

func TestMeasuresThatShowAFailover(t *testing.T) {
	want := "ttr,outage,part outage,writes outage,app outage,downtime,downtime during"
	var got []string
	for name := range strings.SplitSeq(want+",p99,errors,rejoin", ",") {
		m, err := measure.Find(name)
		require.NoError(t, err)
		if m.ShowsFailover() {
			got = append(got, name)
		}
	}
	if strings.Join(got, ",") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
