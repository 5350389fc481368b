package reckon

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A DiskFault is a disk fault.
type DiskFault struct {
	Kind DiskFaultKind `json:"kind"`
	// For Slow: Delay is added to every flush, plus an exponentially distributed time with the mean Spread.
	Delay  time.Duration `json:"delay,omitempty"`
	Spread time.Duration `json:"spread,omitempty"`
	// For Slow, in place of Delay and Spread: Times is a histogram of the fsync times of the store's log, such as
	// "1ms-2ms:980,500ms-1s:20".
	Times string `json:"times,omitempty"`
	// For Failing: On is the kind of request that fails, and Share the fraction of them, from 0 to 1.
	On    DiskRequest `json:"on,omitempty"`
	Share float64     `json:"share,omitempty"`
	// For Rot: Byte is the offset in the store's log to corrupt. If that byte is zero, the next non-zero one is used.
	Byte int `json:"byte,omitempty"`
}

// DiskFaultKind is a kind of disk fault.
type DiskFaultKind string

// The kinds of disk fault.
const (
	DiskSlow    DiskFaultKind = "slow disk"    // flushes take longer
	DiskStalled DiskFaultKind = "stalled disk" // no request completes
	DiskFailing DiskFaultKind = "failing disk" // requests fail (EIO)
	DiskFull    DiskFaultKind = "full disk"    // no space is left (ENOSPC)
	DiskLying   DiskFaultKind = "lying disk"   // flushes succeed, and put nothing on the medium
	DiskTearing DiskFaultKind = "torn writes"  // a random subset of the unflushed sectors survives a power cut

	DiskBadSector = DiskFaultKind(history.BadSector) // one sector of the store's log cannot be read
	DiskRot       = DiskFaultKind(history.BitRot)    // one bit of the store's log is wrong
)

// needs maps each fault to the simplest kind of disk that supports it.
var needs = map[DiskFaultKind]DiskKind{
	DiskFull: DiskFS,
	DiskSlow: DiskBlock, DiskStalled: DiskBlock, DiskFailing: DiskBlock, DiskBadSector: DiskBlock, DiskRot: DiskBlock, DiskLying: DiskBlock, DiskTearing: DiskBlock,
}

// Needs returns the simplest kind of disk that supports the fault.
func (f DiskFault) Needs() DiskKind { return needs[f.Kind] }

// AtRest reports whether the fault damages stored data, which is noticed only when the data is read again.
func (f DiskFault) AtRest() bool { return f.Kind == DiskBadSector || f.Kind == DiskRot }

func (f DiskFault) String() string {
	switch f.Kind {
	case DiskSlow:
		if f.Times != "" {
			return string(f.Kind) + " with measured fsync times"
		}
		s := fmt.Sprintf("%s %v", f.Kind, f.Delay)
		if f.Spread > 0 {
			s += fmt.Sprintf(" and %v on average", f.Spread)
		}
		return s
	case DiskFailing:
		return fmt.Sprintf("%s: %.4g%% of %s", f.Kind, 100*f.Share, f.On)
	}
	return string(f.Kind)
}

// IsDiskFault reports whether text begins with the name of a disk fault, as the result of DiskFault.String does.
func IsDiskFault(text string) bool {
	for kind := range needs {
		if strings.HasPrefix(text, string(kind)) {
			return true
		}
	}
	return false
}

// DiskRequest is a kind of request to a disk.
type DiskRequest string

// The kinds of requests.
const (
	DiskReads       DiskRequest = "reads"
	DiskWrites      DiskRequest = "writes"
	DiskFlushes     DiskRequest = "flushes"
	DiskAllRequests DiskRequest = "all"
)

// DiskRequests lists the kinds of requests.
var DiskRequests = []string{string(DiskReads), string(DiskWrites), string(DiskFlushes), string(DiskAllRequests)}

// ErrDiskDamaged is the error for injecting damage that a disk already has. Flipping a bit twice would restore it, and the
// first repair of a sector would end both faults.
var ErrDiskDamaged = errors.New("it has that damage already")
