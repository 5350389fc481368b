package clock

import (
	"testing"
	"time"
)

// A timer sleeps each time that it is set, though nobody reads that it expired before.
func TestTimerSleepsAgain(t *testing.T) {
	timer := newTimer()
	defer timer.close()
	for i := range 50 {
		until := clockMonotonic() + 500*time.Microsecond
		timer.sleep(until)
		if early := until - clockMonotonic(); early > 0 {
			t.Fatalf("sleep %d ended %v early", i, early)
		}
	}
	timer.sleep(clockMonotonic() - time.Second) // what has passed is not waited for
}
