package reckon

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Fronted is a Workload whose clients ask servers of its own, one beside each member, which keep in the store what
// they are told: as the clients of Kubernetes ask API servers.
type Fronted interface {
	Launcher
	// DialFront makes a client that uses the servers beside the members, and balances between them.
	DialFront(ctx context.Context, members []Member, dial Dial) (Client, error)
	// Told returns a change of the store, which keeps stored, as clients of the servers see it; ok is false for
	// what the servers keep there besides.
	Told(c history.Change, stored string) (told history.Change, ok bool)
}

// A Shield is a Fronted workload whose servers may be killed and paused in place of the members beside them. Its
// Workers are a Holder.
type Shield interface {
	// Instead returns the name of the server that suffers in place of the member; "" where the member does.
	Instead(member string) string
}

// A Holder holds the servers of a Shield.
type Holder interface {
	// Hold returns when the server of that name is in the state. It and release say what was observed.
	Hold(server string, s State) (seen string, release func() (seen string, err error), err error)
}

// A Teller is a Historian whose account can be told as others see it.
type Teller interface {
	Historian
	// TellAs has Changes return each change as told returns it, and leave out those for which that is false.
	TellAs(told func(c history.Change, stored string) (history.Change, bool))
}
