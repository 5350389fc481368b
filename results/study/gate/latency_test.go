package gate

import (
	"math/rand/v2"
	"testing"

	"github.com/reckon-bench/reckon/results/study/archive"
)

// medianOf gives the runs nearly that p50, in milliseconds.
func medianOf(ms float64) func(*settings) {
	return func(s *settings) {
		s.median = ms
		s.noise = 0.01
	}
}

// noisyMedian gives the runs a p50 of 30 ms, to which the night's other work adds up to 6 ms.
func noisyMedian(w *nightly, s *settings) {
	s.median = 30 + 6*rand.New(rand.NewPCG(w.seed, s.seed)).Float64()
}

func TestTheMedianLatencyIsGatedByDefault(t *testing.T) {
	t.Parallel()
	simulated := func(s *settings) { s.simulated = true }
	slowed := func(runs int) func(*settings) {
		return inFirstRuns(runs, func(r *archive.Record) { r.Summary.Slowed = true })
	}
	tripled := medianOf(90)
	nights := letters{
		'3': tripled, 'm': medianOf(36), 'M': medianOf(40), 's': together(tripled, starve),
		'f': together(tripled, slowed(5)), 'h': together(tripled, slowed(1)), 'a': together(tripled, slowed(5), accept),
		'o': together(tripleTimeout, slowed(5)), 'e': errorsAt(21.6), 'E': together(errorsAt(21.6), tripled),
	}
	for _, st := range []story{
		{name: "tripled", nights: "ggg33", want: "00011", says: "Worse: p50 "},
		{name: "within the margin", nights: "gggm", want: "0000", says: "below the minimum change"},
		{name: "beyond it", nights: "gggM", want: "0001"},
		{name: "simulations have no margin", always: simulated, nights: "gggm", want: "0001"},
		{name: "nor has a threshold", always: limits("p50 < 5s"), nights: "gggm", want: "0001"},
		{name: "--measure replaces it", always: gating("p99"), nights: "ggg3", want: "0000", says: "not gated: p50"},
		{name: "starved", nights: "gggsg", want: "00030"},
		{name: "beside steady work", nights: "gggff3", want: "000331"},
		{name: "only in one run", nights: "gggh", want: "0001"},
		{name: "that is accepted", nights: "gggfaf", want: "000300"},
		{name: "steady work excuses no outage", nights: "gggo", want: "0001"},
		{name: "unanswered has its own minimum change", always: errorsAt(20), nights: "ggge", want: "0000"},
		{name: "which hides no latency", always: errorsAt(20), nights: "gggE", want: "0001"},
	} {
		st.letters = nights
		if st.always == nil {
			st.always = together()
		}
		st.always = together(medianOf(30), st.always)
		st.check(&nightly{TB: t, seed: 1})
	}
}
