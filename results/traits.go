package results

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// Has reports whether its fault has any of the traits. Without that fault in this program, only the traits that
// showing a run needs are known.
func (k Injection) Has(t reckon.Trait) bool {
	return trait.Has(k.Fault, t) || (len(k.Traits) > 0 && trait.FromRecord(k.Traits)&t != 0)
}

// IsSpike reports whether it raised the load. Throughput.Offered is then the mean of different rates.
func (k Injection) IsSpike() bool {
	return k.Has(reckon.RaisesLoad) && k.InEffect != nil && !k.Marked
}
