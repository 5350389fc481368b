package compare

import "github.com/reckon-bench/reckon/reckon/lib/stats"

// chooseValues collects the measured values, or else all that Run.Value gives. Its zeros show that B has a value more
// often, but their ties hide that the values have grown. So they count only if a side has no other value, or if they
// are the stronger evidence that B is worse.
func (r *Result) chooseValues(c *Cell, blocks design) {
	withZeros := *r
	withZeros.ranksZeros = true
	r.collectValues(c, blocks)
	withZeros.collectValues(c, blocks)
	if measured := r.A.N + r.B.N; measured == 0 || measured == withZeros.A.N+withZeros.B.N {
		return
	}
	if r.A.N == 0 || r.B.N == 0 || withZeros.worseP() < min(r.worseP(), stats.Level) {
		*r = withZeros
	}
}

// worseP returns the uncorrected P of the result's tests, or 1 if B is not the worse side.
func (r *Result) worseP() float64 {
	trial := *r
	trial.chooseTests(stats.Level)
	trial.runTests(trial.Values)
	if !r.of.Worse(float64(trial.side)) {
		return 1
	}
	return float64(trial.TestP)
}

// valueOf returns the run's value for the result, and reports whether it has one.
func (r *Result) valueOf(run Run) (float64, bool) {
	if r.ranksZeros {
		return run.Value(r.Measure)
	}
	v, ok := run.Values[r.Measure]
	return v, ok
}
