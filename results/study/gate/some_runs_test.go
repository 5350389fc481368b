package gate

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// elections makes a night of four configurations whose outages are those of random elections.
func elections(s *settings) {
	s.rates = "200"
	s.repeats = 5
	s.draw = drawElection
}

// thirdOfFailoversTripled makes each failover of the target three times as long, with a probability of a third.
func thirdOfFailoversTripled(s *settings) {
	s.timeout = 3
	s.draw = func(rng *rand.Rand, timeout float64) numbers {
		if rng.IntN(3) > 0 {
			timeout = 1
		}
		return drawElection(rng, timeout)
	}
}

// addBurst gives the run a burst of other work that begins at that second. Outages begin at 0.
func addBurst(r *archive.Record, from float64) {
	r.Summary.Findings.WarningKinds = []results.WarningKind{results.WarnDisturbed}
	r.Summary.Disturbances = []results.Disturbance{
		{Cause: results.DisturbedByCPU, Span: [2]float64{from, from + 4}, Excuses: true},
	}
}

// bursts adds 1 to 4 s to one outage in ten, and records the burst that did so.
func bursts(rng *rand.Rand, s *settings) {
	elections(s)
	s.run = func(_ int, r *archive.Record) {
		if rng.IntN(10) == 0 {
			setOutage(r, r.Summary.Unavailability.LongestGap+1000+3000*rng.Float64())
			addBurst(r, 0.5)
		}
	}
}

// blamesTheStore reports whether the gate exits with 1 or 4.
func blamesTheStore(x *index.Index) bool {
	return slices.Contains([]int{1, 4}, x.Baseline.Status().Exit())
}

// inFirstRuns changes the first n runs of a night.
func inFirstRuns(n int, change func(*archive.Record)) func(*settings) {
	return func(s *settings) {
		before := s.run
		s.run = func(repeat int, r *archive.Record) {
			if before != nil {
				before(repeat, r)
			}
			if repeat <= n {
				change(r)
			}
		}
	}
}

func TestANightWithSomeFarWorseRunsStaysOut(t *testing.T) {
	t.Parallel()
	unanswered := func(percent float64) func(*archive.Record) {
		return func(r *archive.Record) {
			all := r.Summary.Answers.All
			all.Unanswered = int(percent / 100 * float64(all.Sent))
		}
	}
	missed := func(percent float64) func(*archive.Record) {
		return func(r *archive.Record) {
			r.Summary.Degradation = &results.Degradation{Limit: 1000}
			r.Summary.Degradation.WithinSLO.During = &results.Share{Ratio: 1 - percent/100}
		}
	}
	outage := func(ms float64) func(*archive.Record) { return func(r *archive.Record) { setOutage(r, ms) } }
	burstAt := func(from float64, runs int) func(*settings) {
		return inFirstRuns(runs, func(r *archive.Record) { addBurst(r, from) })
	}
	ownWrites := together(burstAt(1, 3), inFirstRuns(3, func(r *archive.Record) {
		r.Summary.Disturbances[0].Excuses = false
	}))
	largeMinChange := func(s *settings) { s.request.MinChange = 0.9 }
	nothing := together()
	for _, tc := range []struct {
		name, measure string
		usual, bad    func(*archive.Record)
		also          func(*settings)
		want          int
	}{
		{"unanswered", "", unanswered(0), unanswered(14), nothing, 4},
		{"less than a point", "", unanswered(0), unanswered(0.9), nothing, 0},
		{"missed SLO", "missed SLO during", missed(0.1), missed(14), nothing, 4},
		{"outages", "outage", outage(1500), outage(2400), nothing, 4},
		{"below the minimum change", "outage", outage(1500), outage(2400), largeMinChange, 0},
		{"in bursts", "outage", outage(1500), outage(2400), burstAt(1, 3), 3},
		{"which began too late", "outage", outage(1500), outage(2400), burstAt(2.3, 3), 4},
		{"after which bursts came", "outage", outage(1500), outage(2400), burstAt(3, 3), 4},
		{"one of them in a burst", "outage", outage(1500), outage(2400), burstAt(1, 1), 4},
		{"beside what may be the store's writes", "outage", outage(1500), outage(2400), ownWrites, 4},
		{"operations miss the SLO in any burst", "missed SLO during", missed(0.1), missed(14), burstAt(20, 3), 3},
	} {
		w := &nightly{TB: t, seed: 1}
		next := func(adjust func(*settings)) *index.Index {
			return w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				if tc.measure != "" {
					gating(tc.measure)(s)
				}
				together(inFirstRuns(5, tc.usual), adjust)(s)
			})
		}
		for range 5 {
			next(nothing)
		}
		for range 3 {
			if x := next(together(inFirstRuns(3, tc.bad), tc.also)); x.Worst().Exit() != tc.want {
				t.Errorf("%s: got the status %d, want %d\n%s", tc.name, x.Worst().Exit(), tc.want, x.Baseline.Headline())
			}
		}
		x := next(nothing)
		stayedOut := slices.ContainsFunc(x.Baseline.Changes, func(c index.Change) bool { return c.Runs[0] == 25 })
		assert.Equal(t, tc.want != 0, stayedOut, tc.name)
		assert.Zero(t, x.Worst().Exit(), tc.name)
	}
}

// Two bad runs of five are not significant among 20 configurations. In the baseline, they would hide the next ones.
func TestSomeFarWorseRunsStopTheSecondNight(t *testing.T) {
	t.Parallel()
	twoLongOutages := func(s *settings) {
		failovers := 0
		s.timeout = 3
		s.draw = func(rng *rand.Rand, timeout float64) numbers {
			if timeout > 1 { // only the target has the timeout
				failovers++
			}
			if failovers > 2 {
				timeout = 1
			}
			return drawSteadily(rng, timeout)
		}
	}
	always := func(s *settings) {
		s.targetOnly = false
		s.rates = "200, 300, 400, 500, 600"
		s.draw = drawSteadily
		gating("outage")(s)
	}
	nights := letters{'w': twoLongOutages}
	story{"it stays", always, "gggg" + "wwwg", nights, "0000" + "0440", "2 of 5 runs"}.check(&nightly{TB: t})
}

// drawSteadily draws an election that varies by a few percent.
func drawSteadily(rng *rand.Rand, timeout float64) numbers {
	v := drawElection(rng, timeout)
	v.outage = 1500 * timeout * (1 + 0.05*rng.Float64())
	return v
}

func TestADisturbedNightCanBeAccepted(t *testing.T) {
	t.Parallel()
	for _, badRuns := range []int{3, 4} {
		w := &nightly{TB: t, seed: 1}
		bad := inFirstRuns(badRuns, func(r *archive.Record) { setOutage(r, 4000); addBurst(r, 0) })
		next := func(adjust func(*settings)) int {
			return w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				adjust(s)
			}).Worst().Exit()
		}
		for range 8 {
			next(together())
		}
		got := [2]int{next(bad), next(together(bad, func(s *settings) { s.request.Accept = true }))}
		if got != [2]int{3, 0} {
			t.Errorf("%d bad runs: got the statuses %v, want 3, and 0 with --accept", badRuns, got)
		}
	}
}

// BenchmarkNightlyGateWithSomeBadRuns counts the five nights after twenty good ones.
func BenchmarkNightlyGateWithSomeBadRuns(b *testing.B) {
	var bad rate
	for seed := range uint64(benchHistories()) {
		w := &nightly{TB: b, seed: seed}
		for range 20 {
			w.next(func(_ int, s *settings) { elections(s) })
		}
		for range 5 {
			bad.count(blamesTheStore(w.next(func(_ int, s *settings) { elections(s); thirdOfFailoversTripled(s) })))
		}
	}
	b.Logf("%.1f %% of the nights fail in which a third of the failovers take three times as long", bad.percent())
}

// BenchmarkNightlyGateWithBursts counts the twenty good nights after ten others.
func BenchmarkNightlyGateWithBursts(b *testing.B) {
	var blamed, inconclusive, doubled rate
	for seed := range uint64(benchHistories()) {
		w := &nightly{TB: b, seed: seed}
		rng := rand.New(rand.NewPCG(seed, 1))
		for night := range 30 {
			if x := w.next(func(_ int, s *settings) { bursts(rng, s); noisyMedian(w, s) }); night >= goodNights {
				blamed.count(blamesTheStore(x))
				inconclusive.count(x.Baseline.Status() == results.StatusInconclusive)
			}
		}
		for range 5 {
			doubled.count(outageOfTarget(w.next(func(_ int, s *settings) { bursts(rng, s); s.timeout = 2 })).Regression)
		}
	}
	b.Logf("%.2f %% of good nights exit with 1 or 4, and %.1f %% with 3; %.1f %% of those with a doubling fail",
		blamed.percent(), inconclusive.percent(), doubled.percent())
}
