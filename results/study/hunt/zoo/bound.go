package zoo

import (
	"math"

	"gonum.org/v1/gonum/stat/distuv"
)

// confidence is that of every bound.
const confidence = 0.95

// Least returns the lowest probability of being found in one run that is compatible with the tally, at
// 95 % confidence: the one-sided lower limit of Clopper and Pearson (The Use of Confidence or Fiducial
// Limits Illustrated in the Case of the Binomial, Biometrika 1934).
func (t Tally) Least() float64 {
	if t.Found == 0 {
		return 0
	}
	return distuv.Beta{Alpha: float64(t.Found), Beta: float64(t.Runs - t.Found + 1)}.Quantile(1 - confidence)
}

// Missed returns the largest probability with which a server that has the bug would pass so many runs,
// at 95 % confidence. The tally is that of a server which does have it.
func (t Tally) Missed(runs int) float64 { return math.Pow(1-t.Least(), float64(runs)) }

// Add returns both tallies together.
func (t Tally) Add(u Tally) Tally { return Tally{Found: t.Found + u.Found, Runs: t.Runs + u.Runs} }
