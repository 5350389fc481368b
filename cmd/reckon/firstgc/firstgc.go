// Package firstgc postpones the first garbage collection of a program that imports it.
//
// The initialisers of reckon's libraries allocate more than Go's initial heap limit of 4 MB, and keep most of it. With
// a limit of 16 MB, a short command ends without a collection. The package does nothing if GOGC is set.
package firstgc

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// initialPercent scales the initial heap limit. It is not round, so that it differs from what other packages set.
const initialPercent = 401

func init() {
	if os.Getenv("GOGC") == "" {
		runtime.AddCleanup(new([16]byte), restore, debug.SetGCPercent(initialPercent))
	}
}

// restore sets the collector's percentage back, unless the program has chosen its own.
func restore(percent int) {
	if currentPercent() == initialPercent {
		debug.SetGCPercent(percent)
	}
}

func currentPercent() int {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}
