package results

import "github.com/reckon-bench/reckon/reckon/plan/trait"

// IsSpike reports whether it raised the load. Throughput.Offered is then the mean of different rates.
func (k Strike) IsSpike() bool {
	return trait.Has(k.Fault, trait.RaisesLoad) && k.Struck != nil && !k.Marked
}
