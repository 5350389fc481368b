package gate

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// unequalLeaders rotates three leaders, under which outages differ sevenfold.
func unequalLeaders(_ int, s *settings) {
	s.rates = "200"
	s.repeats = 5
	s.run = func(repeat int, r *archive.Record) {
		leader := (int(s.seed) + repeat) % 3
		r.Summary.Setup = &results.Setup{NodesDiffer: true, FirstLeader: fmt.Sprint("n", leader+1)}
		scaleOutage(r, []float64{1, 2, 7}[leader])
	}
}

func scaleOutage(r *archive.Record, factor float64) {
	r.Summary.Unavailability.LongestGap *= factor
	for i := range r.Summary.Findings.Outages {
		r.Summary.Findings.Outages[i].Length *= factor
	}
}

// Each measure is tested at 5 % on both sides, so outage and p99 may each fail 25 of 1,000 good nights. With a minimum
// change of a tenth of the noise, the test of one night fails 19 in all, on average. The limit is the 99th percentile
// of that count. Stretches and the nights after a false alarm get no allowance of their own.
func TestErrorRatesWithUnequalNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	t.Parallel()
	var placebo, slower rate
	seeds := 50
	most := 29
	for seed := range uint64(seeds) {
		w := &nightly{TB: t, seed: seed}
		for range 20 {
			placebo.count(w.next(func(n int, s *settings) {
				unequalLeaders(n, s)
				s.request.MinChange = 0.01
			}).Worst() != results.StatusValid)
		}
		slower.count(w.next(func(n int, s *settings) { unequalLeaders(n, s); s.timeout = 1.5 }).Baseline.Fails())
	}
	t.Logf("placebos: %+v; 50 %% slower: %+v", placebo, slower)
	assert.LessOrEqual(t, placebo.failed, most, "placebos that fail")
	assert.GreaterOrEqual(t, slower.percent(), 95.0, "slower nights that fail")
}

func BenchmarkNightlyGateWithUnequalNodes(b *testing.B) {
	good, doubled := errorRates(b, benchHistories(), func(rng *rand.Rand, s *settings) { noisyNights(rng, s); unequalLeaders(0, s) })
	b.Logf("%.1f %% of good nights fail, and %.1f %% of those with a doubling", good.percent(), doubled.percent())
}

func TestHitsOnTheLeaderHaveTheirOwnBaseline(t *testing.T) {
	w := &nightly{TB: t, seed: 1}
	for _, tc := range []struct {
		nights, hits int
		timeout      float64
		isNew        bool
	}{{8, 0, 1, false}, {1, 5, 1, true}, {3, 4, 1, false}, {9, 5, 1, false}, {1, 1, 2, false}} {
		for range tc.nights {
			x := w.next(func(_ int, s *settings) {
				s.rates = "200"
				s.repeats = 5
				s.timeout = tc.timeout
				s.run = func(repeat int, r *archive.Record) {
					setKill(r, 0, 1)
					if repeat <= tc.hits {
						setKill(r, 0, 0)
						scaleOutage(r, 10)
					}
				}
			})
			b := x.Baseline
			isNew := strings.Contains(fmt.Sprint(b.Notes), "the baseline has no hit on the leader")
			assert.Equal(t, tc.timeout > 1, b.Fails(), "%+v", tc)
			assert.Equal(t, tc.isNew, isNew, "%+v", tc)
			assert.False(t, b.Fails() && b.Changes[0].Difference[0] != '+', "%+v", tc)
		}
	}
}

func TestNewTargetsHideNoRegression(t *testing.T) {
	for _, timeout := range []float64{1, 2} {
		w := &nightly{TB: t, seed: 1}
		night := func(distance int, timeout float64) bool {
			return w.next(func(_ int, s *settings) {
				s.rates = "200"
				s.repeats = 5
				s.timeout = timeout
				s.run = func(repeat int, r *archive.Record) {
					target := fmt.Sprint("n", (repeat+distance)%5+1)
					r.Summary.Setup = &results.Setup{NodesDiffer: true, FirstLeader: fmt.Sprint("n", repeat%5+1)}
					r.Summary.Injections = []results.Injection{{InEffect: new(10.0), Impaired: []string{target}}}
				}
			}).Baseline.Fails()
		}
		for range 5 {
			night(1, 1)
		}
		if got := night(2, timeout); got != (timeout > 1) {
			t.Errorf("with new targets and %v times the outage: the gate fails: %v", timeout, got)
		}
	}
}
