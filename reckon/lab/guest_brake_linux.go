package lab

import (
	"fmt"
	"runtime"
	"time"
)

// The guest stops the machine by a watchdog (ib700), at whose expiry QEMU's main thread stops the CPU: not at
// once, but before the guest can get past an idle time, which only that thread skips. So where the machine stands
// depends on the host, and what it does when it goes on does not, if the guest lets a [Beat] pass before it reads
// what the host may have written.
//
// A device that stops the CPU at the very instruction (pvpanic) does not serve: if the main thread looks a
// moment late, it takes the stopped CPU for idle and skips to the next timer, and the run is another.
const (
	disarmPort = 0x441
	armPort    = 0x443
	atOnce     = 15 // the shortest of the watchdog's times
)

// holdBrake lets the calling goroutine stop the machine, and binds it to its thread.
func holdBrake() error {
	runtime.LockOSThread()
	if err := allowPorts(disarmPort, armPort-disarmPort+1); err != nil {
		return fmt.Errorf("reach the watchdog: %w", err)
	}
	return nil
}

// brake has the machine stop if yes is 1. With 0 it does nothing, by the same instructions.
func brake(yes uint64) { outb(uint16(disarmPort+yes*(armPort-disarmPort)), atOnce) }

// awaitHost stops the machine, and returns when it has gone on.
func awaitHost() {
	brake(1)
	time.Sleep(GuestBeat)
}
