// Package faultcmd has the event of a --fault-cmd that did not end by itself.
package faultcmd

import "github.com/reckon-bench/reckon/reckon/history"

// StillRunningKind is the event of a command that still ran when its fault was to end. It may have been the fault
// itself, or it may have hung before it injected anything.
const StillRunningKind history.EventKind = "fault-cmd-running"

// NewStillRunning returns an event of StillRunningKind.
func NewStillRunning(command string) history.Event {
	return history.Event{Kind: StillRunningKind, Subject: command}
}
