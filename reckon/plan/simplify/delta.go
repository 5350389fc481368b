package simplify

import "slices"

// Minimize looks for a small set of the numbers below n for which fails still reports true: the
// algorithm ddmin, which leaves out one part after the other, of ever smaller parts. fails is
// called with sets that it accepted last, less one part.
func Minimize(n int, fails func(keep []int) bool) {
	keep := make([]int, n)
	for i := range keep {
		keep[i] = i
	}
	if n == 0 || fails(nil) {
		return
	}
	for parts := 2; len(keep) > 1; {
		size := (len(keep) + parts - 1) / parts
		reduced := false
		for from := 0; from < len(keep); {
			rest := slices.Concat(keep[:from], keep[min(from+size, len(keep)):])
			if len(rest) > 0 && fails(rest) {
				keep = rest
				reduced = true
				continue // what came after has moved here
			}
			from += size
		}
		switch {
		case size == 1 && !reduced:
			return
		case reduced:
			parts = max(2, parts-1)
		}
		if !reduced {
			parts = min(2*parts, len(keep))
		}
	}
}

// Pick returns the elements with these numbers.
func Pick[T any](all []T, keep []int) []T {
	some := make([]T, len(keep))
	for i, k := range keep {
		some[i] = all[k]
	}
	return some
}
