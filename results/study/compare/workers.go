package compare

import "slices"

// HasWorkersAlone reports whether the runs had workers, and no load of operations.
func HasWorkersAlone(runs []Run) bool {
	hasWorkers := func(r Run) bool { return r.Kibishii != nil }
	hasLoad := func(r Run) bool { return r.outcome != nil && r.outcome.Ops.Offered > 0 }
	return slices.ContainsFunc(runs, hasWorkers) && !slices.ContainsFunc(runs, hasLoad)
}
