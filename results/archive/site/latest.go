package site

import "github.com/reckon-bench/reckon/results/archive"

// latestMatrices returns the matrices whose verdicts stand above the list of runs: the newest, and the newest of each
// file that was compared with a baseline. The runs of a regression are all valid, so the list does not show it.
func latestMatrices(newestFirst []*archive.Matrix) (shown []*archive.Matrix) {
	hasNight := map[string]bool{}
	for i, m := range newestFirst {
		isNight := m.Gated != ""
		if i == 0 || (isNight && !hasNight[m.Name]) {
			shown = append(shown, m)
			hasNight[m.Name] = isNight
		}
	}
	return shown
}
