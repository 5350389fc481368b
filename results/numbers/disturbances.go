package numbers

import (
	"github.com/reckon-bench/reckon/internal/result/disturbance"
	"github.com/reckon-bench/reckon/results"
)

// disturbances returns the disturbances of the load.
func (r *Reading) disturbances() []results.Disturbance {
	if !r.Loaded {
		return nil
	}
	return disturbance.OfLoad(disturbance.Find(r.H.Events, r.loadStart, r.strikes), r.Since(r.LoadEnd))
}
