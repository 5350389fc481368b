package proc

import (
	"os"
	"time"
)

// This file tells a second interrupt from a copy of the first. The first ends a command cleanly, and the second ends it
// at once.

// InterruptWindow is how long after an interrupt further signals count as the same one. GNU timeout signals its child and then
// the child's process group. A service manager signals all processes, of which some also forward the signal.
const InterruptWindow = 250 * time.Millisecond

// AwaitSecondInterrupt calls onFirst at the first interrupt, and returns true at the second. It returns false if done is closed
// before that. done may be nil.
func AwaitSecondInterrupt(signals <-chan os.Signal, done <-chan struct{}, onFirst func()) bool {
	var first time.Time
	for {
		select {
		case <-done:
			return false
		case <-signals:
		}
		switch {
		case first.IsZero():
			onFirst()
			first = time.Now() // not earlier: onFirst may block on its output while a copy waits in the channel
		case time.Since(first) >= InterruptWindow:
			return true
		}
	}
}
