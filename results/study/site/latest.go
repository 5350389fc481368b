package site

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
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

// wholeMatrices returns the matrices without those whose runs are all in another, as those of merged shards are. A
// shard stays if it has a result that its merge lacks.
func wholeMatrices(x *archive.Index) []*archive.Matrix {
	byPath := map[string]*archive.Matrix{}
	for _, m := range x.Matrices {
		byPath[m.Path] = m
	}
	type runKey struct {
		started int64
		seed    uint64
	}
	listedIn := map[runKey]*archive.Matrix{}
	isNeeded := map[string]bool{} // by the path of a matrix that has runs
	for _, r := range (archive.Query{}).Select(x.Runs) {
		listedIn[runKey{r.Started.UnixNano(), r.Seed}] = byPath[r.Matrix]
		isNeeded[r.Matrix] = true
	}
	for _, r := range x.Runs {
		own := byPath[r.Matrix]
		merge := listedIn[runKey{r.Started.UnixNano(), r.Seed}]
		isNeeded[r.Matrix] = isNeeded[r.Matrix] || own == nil || merge == nil || hasOwnResult(own, merge)
	}
	return slices.DeleteFunc(slices.Clone(x.Matrices), func(m *archive.Matrix) bool {
		needed, hasRuns := isNeeded[m.Path]
		return hasRuns && !needed
	})
}

// hasOwnResult reports whether only the shard was compared with a baseline, or only the merge passed.
func hasOwnResult(shard, merge *archive.Matrix) bool {
	return (shard.Gated != "" && merge.Gated == "") ||
		(shard.Outcome != results.StatusValid && merge.Outcome == results.StatusValid)
}
