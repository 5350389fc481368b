package reckon

import (
	"context"
)

// LeastRequest is the value of --balance with which a client prefers the node that has the fewest of its requests open.
const LeastRequest = "least-request"

// The values of --require-leader.
const (
	RequireLeaderNo    = "no"
	RequireLeaderYes   = "yes"
	RequireLeaderRetry = "retry"
)

// A ClientPolicy has the values of --balance and --require-leader.
type ClientPolicy struct{ Balance, RequireLeader string }

// PolicyDialer is a system whose client of the load follows a ClientPolicy. Probes and final reads use its Dial.
type PolicyDialer interface {
	DialWithPolicy(context.Context, []Member, Dial, ClientPolicy) (Client, error)
}
