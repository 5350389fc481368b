package testenv

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"time"
)

// InLab reports whether the test runs in the virtual machine of scripts/ci/lab, which has virtual time.
func InLab() bool { return os.Getenv("RECKON_LAB") == "1" }

// AwaitIdleLab waits until nothing else uses the lab's only core. Outside the lab it returns at once.
//
// A test that times single packets calls it first. The kernel is busy for about a second after it
// boots, and removes the namespaces of the previous test in the background. Either can take the core
// for a millisecond or more between reading the clock and sending a packet.
func AwaitIdleLab() error {
	if !InLab() {
		return nil
	}
	const (
		window = 100 * time.Millisecond // longer than the pauses in the removal of a namespace
		idle   = 500 * time.Microsecond // of the window; this loop needs a part of it
		tries  = 300
	)
	var before, used time.Duration // the first difference is the time since the boot
	for range tries {
		now, err := coreTime()
		if err != nil {
			return err
		}
		used = now - before
		if used < idle {
			return nil
		}
		before = now
		time.Sleep(window)
	}
	return fmt.Errorf("after %v, tasks still ran for %v of %v", tries*window, used, window)
}

var runTime = regexp.MustCompile(`(?m)^cpu0(?: \d+){6} (\d+)`)

// coreTime returns how long tasks have run on the first core, including those of the kernel.
func coreTime() (time.Duration, error) {
	b, err := os.ReadFile("/proc/schedstat")
	if err != nil {
		return 0, err
	}
	m := runTime.FindSubmatch(b)
	if m == nil {
		return 0, fmt.Errorf("/proc/schedstat has no run time of cpu0: %q", b)
	}
	ns, err := strconv.ParseInt(string(m[1]), 10, 64)
	return time.Duration(ns), err
}
