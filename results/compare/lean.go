package compare

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/results"
)

// LoadLean is Load for thousands of runs. Of a run's slices, which take most of its memory, it keeps those of the whole
// load and those with the labels. Repeats share their Axes and Where, so the caller must not change these.
func LoadLean(paths []string, labels []results.SliceLabel) (Side, error) {
	isUnused := func(s results.Slice) bool { return s.Label != "" && !slices.Contains(labels, s.Label) }
	var firstRuns sync.Map // by a hash of what repeats share
	return loadAndShrink(paths, func(r *Run) {
		r.outcome.Slices = append([]results.Slice(nil), slices.DeleteFunc(r.outcome.Slices, isUnused)...)
		delete(r.plan.Flags, "seed")
		key := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", r.Axes, r.Where, r.plan.Flags))
		stored, isRepeat := firstRuns.LoadOrStore(key, *r)
		if isRepeat {
			first := stored.(Run)
			r.Axes, r.Where, r.plan.Flags = first.Axes, first.Where, first.plan.Flags
		}
	})
}
