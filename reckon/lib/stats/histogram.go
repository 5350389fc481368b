package stats

import (
	"cmp"
	"math"
	"slices"
)

// A Bucket of a cumulative histogram has how many observations were at most Bound.
type Bucket struct{ Bound, Count float64 }

// BucketQuantile returns the quantile p of a histogram, interpolated within its bucket as
// Prometheus does: it is as exact as the buckets are narrow. Where it lies beyond the last finite
// bound, that bound is returned. ok is false for a histogram without observations.
func BucketQuantile(h []Bucket, p float64) (value float64, ok bool) {
	h = slices.SortedFunc(slices.Values(h), func(a, b Bucket) int { return cmp.Compare(a.Bound, b.Bound) })
	total := h[len(h)-1].Count
	if total == 0 {
		return 0, false
	}
	below := Bucket{}
	for _, b := range h {
		if b.Count >= p*total {
			if math.IsInf(b.Bound, 1) {
				return below.Bound, true
			}
			share := 1.0
			if b.Count > below.Count {
				share = (p*total - below.Count) / (b.Count - below.Count)
			}
			return below.Bound + share*(b.Bound-below.Bound), true
		}
		below = b
	}
	return below.Bound, true
}
