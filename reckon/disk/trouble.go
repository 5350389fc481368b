package disk

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Trouble is a disk fault.
type Trouble struct {
	Kind TroubleKind `json:"kind"`
	// For Slow: Delay is added to every flush, plus an exponentially distributed time with the mean Spread.
	Delay  time.Duration `json:"delay,omitempty"`
	Spread time.Duration `json:"spread,omitempty"`
	// For Slow, in place of Delay and Spread: Times is a histogram of the fsync times of the store's log, such as
	// "1ms-2ms:980,500ms-1s:20".
	Times string `json:"times,omitempty"`
	// For Failing: On is the kind of request that fails, and Share the fraction of them, from 0 to 1.
	On    Request `json:"on,omitempty"`
	Share float64 `json:"share,omitempty"`
	// For Rot: Byte is the offset in the store's log to corrupt. If that byte is zero, the next non-zero one is used.
	Byte int `json:"byte,omitempty"`
}

// TroubleKind is a kind of disk fault.
type TroubleKind string

// The kinds of disk fault.
const (
	Slow    TroubleKind = "slow disk"    // flushes take longer
	Stalled TroubleKind = "stalled disk" // no request completes
	Failing TroubleKind = "failing disk" // requests fail (EIO)
	Full    TroubleKind = "full disk"    // no space is left (ENOSPC)
	Lying   TroubleKind = "lying disk"   // flushes succeed, and put nothing on the medium
	Tearing TroubleKind = "torn writes"  // a random subset of the unflushed sectors survives a power cut

	BadSector = TroubleKind(history.BadSector) // one sector of the store's log cannot be read
	Rot       = TroubleKind(history.BitRot)    // one bit of the store's log is wrong
)

// needs maps each fault to the simplest kind of disk that supports it.
var needs = map[TroubleKind]Kind{
	Full: FS,
	Slow: Block, Stalled: Block, Failing: Block, BadSector: Block, Rot: Block, Lying: Block, Tearing: Block,
}

// Needs returns the simplest kind of disk that supports the fault.
func (t Trouble) Needs() Kind { return needs[t.Kind] }

// AtRest reports whether the fault damages stored data, which is noticed only when the data is read again.
func (t Trouble) AtRest() bool { return t.Kind == BadSector || t.Kind == Rot }

func (t Trouble) String() string {
	switch t.Kind {
	case Slow:
		if t.Times != "" {
			return string(t.Kind) + " with measured fsync times"
		}
		s := fmt.Sprintf("%s %v", t.Kind, t.Delay)
		if t.Spread > 0 {
			s += fmt.Sprintf(" and %v on average", t.Spread)
		}
		return s
	case Failing:
		return fmt.Sprintf("%s: %.4g%% of %s", t.Kind, 100*t.Share, t.On)
	}
	return string(t.Kind)
}

// Known reports whether text begins with the name of a disk fault, as the result of Trouble.String does.
func Known(text string) bool {
	for kind := range needs {
		if strings.HasPrefix(text, string(kind)) {
			return true
		}
	}
	return false
}

// Request is a kind of request to a disk.
type Request string

// The kinds of requests.
const (
	Reads   Request = "reads"
	Writes  Request = "writes"
	Flushes Request = "flushes"
	All     Request = "all"
)

// Requests lists the kinds of requests.
var Requests = []string{string(Reads), string(Writes), string(Flushes), string(All)}

// ErrDamaged is the error for injecting damage that a disk already has. Flipping a bit twice would restore it, and the
// first repair of a sector would end both faults.
var ErrDamaged = errors.New("it has that damage already")
