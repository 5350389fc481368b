//go:build unix

package proc_test

import (
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// SIGHUP ends a run in order, but not one that was started with nohup.
func TestInterrupts(t *testing.T) {
	defer signal.Reset(syscall.SIGHUP)
	hangups := make(chan os.Signal, 1)
	for _, ignored := range []bool{false, true} {
		signal.Notify(hangups, syscall.SIGHUP) // the tests themselves may run under nohup
		if ignored {
			signal.Ignore(syscall.SIGHUP)
		}
		all := proc.Interrupts()
		has := false
		for _, s := range all {
			has = has || s == syscall.SIGHUP
		}
		if has == ignored {
			t.Errorf("SIGHUP ignored %v: interrupts %v", ignored, all)
		}
	}
}
