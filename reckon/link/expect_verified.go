package link

// How many paths of an overlay are probed to verify it: it may have thousands, and probes must not flood the run.
const (
	maxVerifiedCut      = 24
	maxVerifiedDegraded = 4
)

// ProbeVerified returns the paths to probe in order to verify the overlay: a sample of those that it cuts, and a sample of
// those that it degrades.
func ProbeVerified(overlay Matrix) (cut, degraded []Path) {
	for _, p := range overlay.Paths() {
		if overlay[p].Cut {
			cut = append(cut, p)
		} else if overlay[p] != (Shape{}) {
			degraded = append(degraded, p)
		}
	}
	return ProbeSpread(cut, maxVerifiedCut), ProbeSpread(degraded, maxVerifiedDegraded)
}

// ProbeSpread picks n of all, evenly distributed.
func ProbeSpread[T any](all []T, n int) []T {
	if len(all) <= n {
		return all
	}
	some := make([]T, n)
	for i := range some {
		some[i] = all[i*len(all)/n]
	}
	return some
}
