package clock

import (
	"context"
	"testing"
	"time"
)

// A timer sleeps each time that it is set, though nobody reads that it expired before.
func TestTimerSleepsAgain(t *testing.T) {
	timer := newTimer()
	defer timer.close()
	for i := range 50 {
		until := clockMonotonic() + 500*time.Microsecond
		timer.sleep(t.Context(), until)
		if early := until - clockMonotonic(); early > 0 {
			t.Fatalf("sleep %d ended %v early", i, early)
		}
	}
	timer.sleep(t.Context(), clockMonotonic()-time.Second) // what has passed is not waited for
}

// A wait that missed the end of its context would last an hour.
func TestSleepEndsWithItsContext(t *testing.T) {
	withFile := newTimer()
	defer withFile.close()
	for name, timer := range map[string]timer{"timerfd": withFile, "without a file": {}} {
		t.Run(name, func(t *testing.T) {
			c := NewMonotonic(Epoch())
			for range 200 {
				ctx, cancel := context.WithCancel(t.Context())
				go cancel()
				sleep(ctx, c, timer, time.Hour)
				until := c.Now() + 100*time.Microsecond
				sleep(t.Context(), c, timer, until)
				if early := until - c.Now(); early > 0 {
					t.Fatalf("the next sleep ended %v early", early)
				}
			}
		})
	}
}
