package plan

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// This file says how the load repeats a keep-alive that the node to which it was addressed does not answer.
//
// A retry is an operation of its own, of the stage history.Retry. The load therefore still shows a node that fails
// keep-alives, and the checks know that an unanswered one may arrive later. An answered keep-alive is never repeated,
// since that would hide a node whose acknowledgement renews nothing.

const (
	minWait = 500 * time.Millisecond
	// waitTrips is how many round trips a client waits. A keep-alive takes up to three: to a follower, from there to the
	// leader, and from there to a majority.
	waitTrips = 4
)

// KeepAliveFailover is the rule of one run. The zero value repeats nothing.
type KeepAliveFailover struct {
	// Wait is the time from one attempt to the next.
	Wait  time.Duration
	nodes []string
}

// KeepAliveFailoverOf returns the rule for the run's nodes and links.
func KeepAliveFailoverOf(s reckon.Setting) KeepAliveFailover {
	return KeepAliveFailover{Wait: max(minWait, waitTrips*longestRoundTrip(s)), nodes: s.Nodes}
}

// Retries returns how often a planned operation may be repeated. That is enough to get past a minority of the nodes.
func (f KeepAliveFailover) Retries(op *reckon.Op) int {
	if op.Verb != history.KeepAlive || op.Via == "" {
		return 0
	}
	return (len(f.nodes) - 1) / 2
}

// Next returns the attempt that follows op, unless op or an earlier attempt is answered before it is due.
func (f KeepAliveFailover) Next(op reckon.Op) reckon.Op {
	op.Stage = history.Retry
	op.Due += f.Wait
	op.Via = f.nodes[(slices.Index(f.nodes, op.Via)+1)%len(f.nodes)]
	return op
}
