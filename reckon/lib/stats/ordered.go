package stats

import "slices"

// digit is how many bits Ordered sorts by at a time.
const digit = 11

// Ordered returns the values in order, and may overwrite what it is given. A long run has millions of
// instants and latencies, so they are sorted digit by digit, in linear time.
func Ordered[T ~int64](all []T) []T {
	if slices.IsSorted(all) {
		return all
	}
	if len(all) < 1<<digit || slices.Min(all) < 0 {
		slices.Sort(all)
		return all
	}
	most := slices.Max(all)
	to := make([]T, len(all))
	for shift := 0; most>>shift > 0; shift += digit {
		var place [1<<digit + 1]int
		of := func(x T) T { return x >> shift & (1<<digit - 1) }
		for _, x := range all {
			place[of(x)+1]++
		}
		for i := range place[1:] {
			place[i+1] += place[i]
		}
		for _, x := range all {
			d := of(x)
			to[place[d]] = x
			place[d]++
		}
		all, to = to, all
	}
	return all
}
