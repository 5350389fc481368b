package worker

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Frontend is a workload whose clients reach the store through servers, one beside each member. Kubernetes' API
// servers are an example. Faults can kill and pause them instead of the members, so its Group is a [Holder].
type Frontend interface {
	Launcher
	// DialFront makes a client that uses the servers beside the members, and balances between them.
	DialFront(ctx context.Context, members []reckon.Member, dial reckon.Dial) (reckon.Client, error)
	// ConvertChange converts a change of the store into the change that the frontend's clients see. stored is the value
	// as the store has it. ok is false for the servers' other data.
	ConvertChange(c history.Change, stored string) (converted history.Change, ok bool)
	// TargetFor returns the name of the server to target instead of the member, or "" to target the member.
	TargetFor(member string) string
}

// A Holder kills and pauses a workload's processes, such as the servers of a Frontend.
type Holder interface {
	// Hold returns when the named server is in the state. Hold and release describe what they observed.
	Hold(server string, s reckon.State) (seen string, release func() (seen string, err error), err error)
}

// A ChangeConverter is a Historian whose changes can be converted, as a Frontend requires.
type ChangeConverter interface {
	reckon.Historian
	// ConvertChanges makes Changes pass each change through told, and drop those for which it returns false.
	ConvertChanges(convert func(c history.Change, stored string) (history.Change, bool))
}
