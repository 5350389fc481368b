package reckon

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Fronted is a Workload whose clients reach the store through frontend servers, one beside each member. Kubernetes' API
// servers are an example.
type Fronted interface {
	Launcher
	// DialFront makes a client that uses the servers beside the members, and balances between them.
	DialFront(ctx context.Context, members []Member, dial Dial) (Client, error)
	// Told converts a change of the store into the change that the frontend's clients see. stored is the value as the
	// store has it. ok is false for the servers' other data.
	Told(c history.Change, stored string) (told history.Change, ok bool)
}

// A Shield is a Fronted workload whose frontend servers can be killed and paused instead of the members beside them.
// Its Workers implement Holder.
type Shield interface {
	// Instead returns the name of the server to target instead of the member, or "" to target the member.
	Instead(member string) string
}

// A Holder kills and pauses a workload's processes, such as the servers of a Shield.
type Holder interface {
	// Hold returns when the named server is in the state. Hold and release describe what they observed.
	Hold(server string, s State) (seen string, release func() (seen string, err error), err error)
}

// A Teller is a Historian whose changes can be converted, as a Fronted workload requires.
type Teller interface {
	Historian
	// TellAs makes Changes pass each change through told, and drop those for which it returns false.
	TellAs(told func(c history.Change, stored string) (history.Change, bool))
}
