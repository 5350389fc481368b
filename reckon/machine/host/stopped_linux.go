package host

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// A reckon process that someone else stops with SIGSTOP blocks everything that waits for it. It is killed once
// stopChecks consecutive checks, one every stopCheckInterval, find it stopped.
const stopChecks = 10

var stopCheckInterval = time.Second // shorter in tests

// errStopped is the error of such a process.
var errStopped = fmt.Errorf("someone else had stopped it (SIGSTOP) for %d s", stopChecks)

// killIfStopped calls kill once the child has been stopped for too long, and reports whether it did. It returns at the
// latest when ended is closed. It counts checks instead of time, so that a child that was stopped together with this
// process gets its full time.
func killIfStopped(pid int, ended <-chan struct{}, kill func()) bool {
	ticker := time.NewTicker(stopCheckInterval)
	defer ticker.Stop()
	for n := 0; ; {
		select {
		case <-ended:
			return false
		case <-ticker.C:
		}
		if !childStopped(pid) {
			n = 0
		} else if n++; n >= stopChecks {
			kill()
			return true
		}
	}
}

// childStopped reports whether the child is stopped now. It leaves the kernel's report in place.
func childStopped(pid int) bool {
	for {
		var info unix.Siginfo
		err := unix.Waitid(unix.P_PID, pid, &info, unix.WSTOPPED|unix.WNOHANG|unix.WNOWAIT, nil)
		if !errors.Is(err, unix.EINTR) {
			return err == nil && info.Code == cldStopped
		}
	}
}
