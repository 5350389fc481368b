package results

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// Has reports whether its fault has any of the traits. Without that fault in this program, only the traits that
// showing a run needs are known.
func (i Injection) Has(t reckon.Trait) bool {
	return trait.Has(i.Fault, t) || (len(i.Traits) > 0 && trait.FromRecord(i.Traits)&t != 0)
}

// IsSpike reports whether it raised the load. Throughput.Offered is then the mean of different rates.
func (i Injection) IsSpike() bool {
	return i.Has(reckon.RaisesLoad) && i.InEffect != nil && !i.Marked
}
