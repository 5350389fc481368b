package site

import (
	"slices"

	"github.com/reckon-bench/reckon/results/archive"
)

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

// wholeMatrices returns the matrices without those whose runs are all in another, as those of merged shards are.
func wholeMatrices(x *archive.Index) []*archive.Matrix {
	isCopy := map[string]bool{}
	for _, r := range x.Runs {
		isCopy[r.Matrix] = true
	}
	for _, r := range (archive.Query{}).Select(x.Runs) {
		delete(isCopy, r.Matrix)
	}
	return slices.DeleteFunc(slices.Clone(x.Matrices), func(m *archive.Matrix) bool { return isCopy[m.Path] })
}
