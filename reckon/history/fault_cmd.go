package history

// FaultCmdRunningKind is the event of a command that still ran when its fault was to end. It may have been the fault
// itself, or it may have hung before it injected anything.
const FaultCmdRunningKind EventKind = "fault-cmd-running"

// NewFaultCmdRunning returns an event of FaultCmdRunningKind.
func NewFaultCmdRunning(command string) Event {
	return Event{Kind: FaultCmdRunningKind, Subject: command}
}
