package expect

import "github.com/reckon-bench/reckon/reckon/link"

// How many paths of an overlay are probed to verify it: it may have thousands, and probes must not flood the run.
const (
	maxVerifiedCut      = 24
	maxVerifiedDegraded = 4
)

// Verified returns the paths to probe in order to verify the overlay: a sample of those that it cuts, and a sample of
// those that it degrades.
func Verified(overlay link.Matrix) (cut, degraded []link.Path) {
	for _, p := range overlay.Paths() {
		if overlay[p].Cut {
			cut = append(cut, p)
		} else if overlay[p] != (link.Shape{}) {
			degraded = append(degraded, p)
		}
	}
	return Spread(cut, maxVerifiedCut), Spread(degraded, maxVerifiedDegraded)
}

// Spread picks n of all, evenly distributed.
func Spread[T any](all []T, n int) []T {
	if len(all) <= n {
		return all
	}
	some := make([]T, n)
	for i := range some {
		some[i] = all[i*len(all)/n]
	}
	return some
}
