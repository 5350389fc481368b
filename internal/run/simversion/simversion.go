// Package simversion has the version of the simulator's model, and reads it from a run's record.
package simversion

import (
	"strconv"

	"github.com/reckon-bench/reckon/internal/run/congestion"
)

// Current rises with each release in which a seed gives other results. TestFingerprint in reckon/sim enforces that.
const Current = 3

// The versions of the releases that recorded none.
const (
	// WithoutCUBIC has no congestion control.
	WithoutCUBIC = 1
	withCUBIC    = 2
)

// Key is the name under which plan.json has the version, among its versions.
const Key = "simulator"

// Recorded returns the version that made a simulated run, from the versions and the flags of its plan.json.
func Recorded(versions map[string]string, flags map[string][]string) int {
	if version, err := strconv.Atoi(versions[Key]); err == nil {
		return version
	}
	if flags[congestion.Flag] == nil { // the flag and CUBIC came with the same release
		return WithoutCUBIC
	}
	return withCUBIC
}
