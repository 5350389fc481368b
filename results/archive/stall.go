package archive

import (
	"errors"

	"github.com/reckon-bench/reckon/results"
)

const (
	// lastWithShortStalls is the last version of the definitions in which any report of a worker ended a stall.
	lastWithShortStalls = 13
	// reportInterval is the time between a worker's reports, in milliseconds. A stall may always be short by that much.
	reportInterval = 10_000
)

var errShortStall = errors.New("its record may have only a part of the workers' stall")

// markShortStall marks recomputed numbers as outdated if their stall may be too short. The record has only the stall
// that its release measured, so recomputing does not correct it.
func (r *Record) markShortStall(k *results.Kibishii) {
	isOld := r.Outdated == nil && r.Summary.Definitions <= lastWithShortStalls
	if !isOld || k == nil || k.Longest.All == nil || k.Standstill.All == nil {
		return
	}
	if *k.Longest.All-*k.Standstill.All > reportInterval {
		r.Outdated, r.Summary.Definitions = errShortStall, lastWithShortStalls
	}
}
