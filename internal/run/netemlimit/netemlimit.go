// Package netemlimit has the limits of the kernel's netem that a plan can exceed.
package netemlimit

import (
	"math"
	"time"
)

// Jitter is the largest jitter. The kernel would clip a larger one without an error.
const Jitter = math.MaxInt32 * time.Nanosecond
