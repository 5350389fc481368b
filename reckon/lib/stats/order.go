package stats

import "math"

// MedianRank returns k where the k-th smallest and the k-th largest of n values bound an interval that
// holds the median with a probability of at least 95 %, whatever their distribution: fewer than k of
// them are below it with a probability of at most 2.5 %. 0 where there is none, for fewer than six.
func MedianRank(n int) int {
	k := 0
	below := 0.0
	logTerm := -math.Ln2 * float64(n) // the term itself underflows for large n
	for i := range n {
		below += math.Exp(logTerm)
		if below > 0.025 {
			break
		}
		k++
		logTerm += math.Log(float64(n-i) / float64(i+1))
	}
	return k
}
