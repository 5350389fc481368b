package disk

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Trouble is something that is wrong with a disk.
type Trouble struct {
	Kind TroubleKind `json:"kind"`
	// Delay is how much longer a flush takes, and Spread the mean of an exponentially distributed time on
	// top of that. Of Slow.
	Delay  time.Duration `json:"delay,omitempty"`
	Spread time.Duration `json:"spread,omitempty"`
	// Times, in place of Delay and Spread, is a histogram of how long fsyncs of the store's log take:
	// "1ms-2ms:980,500ms-1s:20". Of Slow.
	Times string `json:"times,omitempty"`
	// On is which requests fail, and Share which part of them, from 0 to 1. Of Failing.
	On    Request `json:"on,omitempty"`
	Share float64 `json:"share,omitempty"`
	// Byte is which byte of the store's log is wrong, or the next that is not zero. Of Rot.
	Byte int `json:"byte,omitempty"`
}

// TroubleKind is a kind of trouble.
type TroubleKind string

// The kinds of trouble.
const (
	Slow    TroubleKind = "slow disk"    // flushes take longer
	Stalled TroubleKind = "stalled disk" // nothing is answered
	Failing TroubleKind = "failing disk" // requests fail (EIO)
	Full    TroubleKind = "full disk"    // nothing more fits on it (ENOSPC)
	Lying   TroubleKind = "lying disk"   // flushes succeed, and put nothing on the medium
	Tearing TroubleKind = "torn writes"  // a power cut leaves any of the sectors that were not flushed, and not none

	BadSector = TroubleKind(history.BadSector) // one sector of the store's log cannot be read
	Rot       = TroubleKind(history.BitRot)    // one bit of the store's log is wrong
)

// needs is the least kind of disk that can suffer each.
var needs = map[TroubleKind]Kind{Slow: Block, Stalled: Block, Failing: Block, Full: FS, BadSector: Block, Rot: Block, Lying: Block, Tearing: Block}

// Needs returns the least kind of disk that can suffer it.
func (t Trouble) Needs() Kind { return needs[t.Kind] }

// AtRest reports whether the trouble is with what the disk holds, which is noticed only when it is read
// again.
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

// Known reports whether the text is that of a trouble.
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

// ErrDamaged refuses damage at rest that a disk has already: a bit that is flipped twice is right again, and the first
// repair of a sector would end both faults.
var ErrDamaged = errors.New("it has that damage already")
