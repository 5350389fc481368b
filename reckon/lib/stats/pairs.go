package stats

import "cmp"

// Pairs compares values that belong together in pairs (a, b).
type Pairs struct {
	N      int     // pairs
	Equal  int     // of them, those of equal values
	Larger int     // and those in which b is the larger
	Median float64 // of the differences b - a
}

// ComparePairs compares the values that a and b have under the same keys.
func ComparePairs(a, b map[uint64]float64) (p Pairs) {
	var differences []float64
	for key, x := range a {
		y, both := b[key]
		if !both {
			continue
		}
		p.N++
		switch cmp.Compare(y, x) {
		case 0:
			p.Equal++
			differences = append(differences, 0) // infinite values too
			continue
		case 1:
			p.Larger++
		}
		differences = append(differences, y-x)
	}
	p.Median = Median(differences)
	return p
}
