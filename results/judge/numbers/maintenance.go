package numbers

import (
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// failedMaintenance counts the steps of each kind of maintenance of which a step failed. It leaves out steps that ended
// after the load, whose end cancels them.
func failedMaintenance(r *record) []results.MaintenanceSteps {
	compactions := results.MaintenanceSteps{Step: "compaction"}
	defragmentations := results.MaintenanceSteps{Step: "defragmentation"}
	hashes := results.MaintenanceSteps{Step: "hash"}
	byKind := map[history.EventKind]*results.MaintenanceSteps{
		history.Compacted: &compactions, history.Defragmented: &defragmentations,
		history.Hash: &hashes, history.HashFailedKind: &hashes,
	}
	for _, e := range r.H.Events {
		steps := byKind[e.Kind]
		if steps == nil || e.At >= r.LoadEnd {
			continue
		}
		steps.Tried++
		if e.Detail != "" {
			steps.Failed++
		}
	}
	var failed []results.MaintenanceSteps
	for _, steps := range []results.MaintenanceSteps{compactions, defragmentations, hashes} {
		if steps.Failed > 0 {
			failed = append(failed, steps)
		}
	}
	return failed
}
