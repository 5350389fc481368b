package netem_test

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// Other work on the lab's only core would count as the delay of a packet.
func TestALabStartsOnAnIdleCore(t *testing.T) {
	if !testenv.InLab() {
		t.Skip("RECKON_LAB is not 1: only the lab waits for an idle core")
	}
	newLab(t) // the kernel's work after the boot must not stand in for the work below
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 100 { // a fiftieth of the core, for a second
			for end := time.Now().Add(200 * time.Microsecond); time.Now().Before(end); {
			}
			time.Sleep(10 * time.Millisecond)
		}
	}()
	newLab(t)
	select {
	case <-done:
	default:
		t.Error("the hosts were made while other work was running")
	}
}
