package archive

import (
	"fmt"
	"slices"
)

// withoutCopies returns each run of a matrix once. Of a run in a shard and in a merge, it keeps the one in the matrix
// with more runs, or else the first. A copy that other thresholds judge otherwise stays.
func withoutCopies(all []*Run) []*Run {
	type identity struct {
		started       int64
		seed          uint64
		configuration string
		status        string
	}
	identify := func(r *Run) identity {
		return identity{r.Started.UnixNano(), r.Seed, fmt.Sprint(r.Args, r.Flags), r.Status()}
	}
	sizes := map[string]int{}
	for _, r := range all {
		sizes[r.Matrix]++
	}
	kept := map[identity]string{} // the matrix that has the run
	for _, r := range all {
		if other, seen := kept[identify(r)]; r.Matrix != "" && (!seen || sizes[r.Matrix] > sizes[other]) {
			kept[identify(r)] = r.Matrix
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(r *Run) bool {
		return r.Matrix != "" && !r.Started.IsZero() && kept[identify(r)] != r.Matrix
	})
}
