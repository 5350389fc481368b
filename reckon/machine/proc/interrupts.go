package proc

import (
	"os"
	"os/signal"
	"syscall"
)

// Interrupts returns the signals on which a run ends cleanly: SIGINT, SIGTERM, and SIGHUP, which is
// sent when a terminal or a connection closes. Under nohup, which ignores SIGHUP, that signal is
// not included.
func Interrupts() []os.Signal {
	all := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		all = append(all, syscall.SIGHUP)
	}
	return all
}

// SurviveClosedOutput makes writes to a closed standard output or error fail, where they would end the process. Ctrl-C
// ends the tee in "reckon ... | tee log" first, and the run has yet to clean up and write its report.
func SurviveClosedOutput() {
	signal.Notify(brokenPipes, syscall.SIGPIPE) // not signal.Ignore, which child processes would inherit
}

// brokenPipes is never read: package signal drops what does not fit.
var brokenPipes = make(chan os.Signal, 1)
