package site

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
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

// bannerRows is how many worse or undecided measures a banner lists. The night's own page has all.
const bannerRows = 6

// A banner is the verdict of a matrix at the top of the first page.
type banner struct {
	*archive.Matrix
	Lines []string       // of its reason
	Open  []index.Change // those that are worse or undecided
	More  int            // that Open leaves out
}

func bannerOf(m *archive.Matrix) banner {
	b := banner{Matrix: m, Lines: m.Baseline.SplitReason(m.Reason)}
	if m.Baseline != nil {
		open := m.Baseline.WorseOrUndecided()
		b.Open = open[:min(len(open), bannerRows)]
		b.More = len(open) - len(b.Open)
	}
	return b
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
