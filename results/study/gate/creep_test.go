package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// creepRates counts histories in which the target's outage grows after some good nights.
type creepRates struct{ doubledAtOnce, endsGreen rate }

// addHistory plays the good nights of 20 configurations. It then tries a doubled outage for one night, and one of 1.5
// times for twenty. That ends green if the last ten pass.
func (r *creepRates) addHistory(w *nightly, good int) {
	isRed := func(w *nightly, timeout float64) bool {
		x := w.next(func(_ int, s *settings) {
			s.rates = "200, 300, 400, 500, 600"
			s.repeats = 5
			s.draw = drawElection
			s.timeout = timeout
			s.request.Measures = []string{measure.Outage}
		})
		for _, c := range x.Baseline.WorseOrUndecided() {
			if strings.HasSuffix(c.Configuration, " "+shortTarget) {
				return true
			}
		}
		return false
	}
	for range good {
		isRed(w, 1)
	}
	doubled := *w
	doubled.kept = slices.Clone(w.kept)
	r.doubledAtOnce.count(isRed(&doubled, 2))
	endsGreen := true
	for night := 1; night <= 20 && endsGreen; night++ {
		endsGreen = !isRed(w, 1.5) || night <= 10
	}
	r.endsGreen.count(endsGreen)
}

func BenchmarkNightlyGateWithASmallRegression(b *testing.B) {
	for _, good := range []int{1, 3, 10} {
		var r creepRates
		for seed := range uint64(benchHistories()) {
			r.addHistory(&nightly{TB: b, seed: seed}, good)
		}
		b.Logf("%d good nights: %.0f %% of doubled outages are red at once; %.0f %% of 1.5-fold ones end green",
			good, r.doubledAtOnce.percent(), r.endsGreen.percent())
	}
}
