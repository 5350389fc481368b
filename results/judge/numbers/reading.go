package numbers

import (
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Reading holds the inputs of a run's numbers. Other packages ask it what the record shows: it has the exported
// methods of each input, and these fields:
//
//   - H and Info are the packed history and the plan.
//   - Loaded reports whether the run reached its load, and LoadEnd is when that ended.
//   - FaultFrom is when the first fault acted, or -1.
//
// It is not safe for concurrent use, because some inputs fill a cache.
type Reading struct {
	*record
	*injectionLog
	*clusterState
	faultWindow
	*linkDelays
	*requestIndex
	*availability
	*opOutcomes
	*slicedLoad
}

// NewReading returns the Reading of a history. Each input knows only inputs that are built before it.
func NewReading(h *history.History, info Info) *Reading {
	rec := newRecord(h, info)
	injected := readInjections(rec)
	cluster := replayCluster(rec, injected.injections)
	addFaultTargets(rec, injected.injections, cluster.state)
	addFaultEffects(rec, injected.injections, cluster.state)
	window := newFaultWindow(rec, injected.injections)
	delays := &linkDelays{rec: rec, cluster: cluster, trips: roundTrips(rec, cluster.timeline)}
	requests := &requestIndex{
		rec: rec, cutClients: cluster.state.cutClients, roundTrip: delays.trips[0].length,
		opsByMember: map[string][]*history.Row{},
	}
	avail := &availability{
		rec: rec, window: window, cluster: cluster, delays: delays, requests: requests, faultStarts: injected.faultStarts(),
	}
	outcomes := &opOutcomes{rec: rec, window: window, noMajority: cluster.state.noMajority, avail: avail}
	load := &slicedLoad{rec: rec, window: window, cluster: cluster, outcomes: outcomes}
	return &Reading{rec, injected, cluster, window, delays, requests, avail, outcomes, load}
}
