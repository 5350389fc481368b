package reckon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// A Cluster is the running system as faults see it and act on it. It records when each hold and overlay took effect,
// and verifies them in the same way for every fault.
//
// Packages admin and worker have its optional interfaces. It can gain methods, so a fake should embed it.
type Cluster interface {
	Nodes() []Node
	// Leader returns the current leader; if several nodes claim to lead, the one with the highest term. It waits a
	// bounded time for one, and then returns ErrNoLeader. Injections that are planned for the same instant all see the
	// same leader, and the node states from before any of them.
	Leader(ctx context.Context) (Node, error)
	// Degrade composes the overlay with the links until heal is called.
	Degrade(ctx context.Context, overlay link.Matrix) (heal func(context.Context) error, err error)
	// Cut cuts the paths until heal is called. LinkDown needs all paths from and to one host.
	Cut(ctx context.Context, paths []link.Path, mode CutMode) (heal func(context.Context) error, err error)
	Links() link.Matrix
	// HoldAll holds several nodes at once. If one of them cannot be held, none is.
	HoldAll(ctx context.Context, nodes []Node, s State) (release func(context.Context) error, err error)
	// MoveLeader makes the leader hand over, as operators do before they stop it. It returns when the node leads. heal
	// has nothing to undo, and records that.
	MoveLeader(ctx context.Context, to Node) (heal func(context.Context) error, err error)
	// WatchWrites begins to watch for writes after the delay. await returns once one has been committed since then, or
	// at the limit, and reports whether there was one. The store must have [GlobalRevisions].
	WatchWrites(delay time.Duration) (await func(ctx context.Context, limit time.Duration) bool)
}

var (
	// ErrNoLeader means that no node leads. An injection that needs a leader is retried.
	ErrNoLeader = errors.New("no leader found")
	// ErrNotReady means that the node does not serve. An injection that needs it is retried.
	ErrNotReady = errors.New("not ready")
)

// A Node is a member's process. It is dead or paused while any injection holds it in that state. Releasing the last
// hold restarts or resumes it, so overlapping holds can heal in any order.
type Node interface {
	Name() string
	// State returns the state in which the node is held. If it is both dead and paused, that is Dead.
	State() State
	// Ready waits, bounded, until it serves, or returns ErrNotReady.
	Ready(ctx context.Context) error
	// Hold returns when the node is in the state. Pausing a dead node takes effect when it restarts.
	Hold(ctx context.Context, s State) (release func(context.Context) error, err error)
	// Inject returns when the node fault is in effect, and heal undoes it. The node's process may exit meanwhile.
	Inject(ctx context.Context, h NodeFault) (heal func(context.Context) error, err error)
}

// A NodeFault is a node fault. It affects the node's disk, CPU, clock, connections or identity.
type NodeFault struct {
	Kind NodeFaultKind
	By   time.Duration // how much a clock is moved; 0 for other kinds
	Disk DiskFault     // the disk fault, for FaultyDisk
	Only Limits        // the resource limits, for Starved
}

func (f NodeFault) String() string {
	switch {
	case f.Kind == FaultyDisk:
		return f.Disk.String()
	case f.Kind == Starved:
		return f.Only.String()
	case f.By == 0:
		return string(f.Kind)
	}
	return fmt.Sprintf("%s %v", f.Kind, f.By)
}

// NodeFaultKind is a kind of node fault.
type NodeFaultKind string

// The kinds of node faults. Starved and LogUnread need real nodes. Those after FaultyDisk need simulated ones.
const (
	Starved      NodeFaultKind = LimitsPrefix    // its process gets little of the machine
	LogUnread    NodeFaultKind = "unread log"    // nobody reads what it writes to its log
	FaultyDisk   NodeFaultKind = "disk"          // something is wrong with its disk
	ClockSkew    NodeFaultKind = "clock skew"    // its clock is wrong from the first moment on
	ClockJump    NodeFaultKind = "clock jump"    // its clock jumps, and back when it is healed
	FalseMessage NodeFaultKind = "false message" // it gets an order to stand for election at once, which nobody sent
	Twin         NodeFaultKind = "twin"          // a copy of it, with its identity and its data, runs beside it
)

// CutMode is how paths are cut.
type CutMode uint8

const (
	// Drop: packets are lost inside the network, so the sender gets no error; TCP backs off for
	// seconds (RFC 6298).
	Drop CutMode = iota
	// Reset: packets are lost, and both ends of every connection that used the paths are reset at
	// once, as by a RST (RFC 9293, section 3.5.3).
	Reset
	// LinkDown: the host's only interface goes down, so that senders there get an error at once.
	LinkDown
)

func (m CutMode) String() string {
	switch m {
	case Drop:
		return "drop"
	case Reset:
		return "reset"
	case LinkDown:
		return "link-down"
	}
	return fmt.Sprintf("CutMode(%d)", uint8(m))
}

// State is a state in which a process can be held.
type State uint8

const (
	// Running: no injection holds it.
	Running State = iota
	// Dead: killed by SIGKILL. Released, it is started again on the same data.
	Dead
	// Paused: stopped by SIGSTOP; it keeps its connections. Released, it continues.
	Paused
	// Terminated: ended by SIGTERM, so that it can hand over what it leads, and killed if it is still
	// there after Grace, or at the deadline of Hold's context. From then on it is Dead.
	Terminated
	// PowerOff: its host loses its power, and with it what was not flushed to its disk. From then on
	// it is Dead.
	PowerOff
)

// Held returns the state in which a node stays after entering s: Dead for Terminated and PowerOff, otherwise s.
func (s State) Held() State {
	if s == Terminated || s == PowerOff {
		return Dead
	}
	return s
}

func (s State) String() string {
	switch s {
	case Dead:
		return "dead"
	case Paused:
		return "paused"
	case Terminated:
		return "terminated"
	case PowerOff:
		return "without power"
	}
	return "running"
}

// Grace is how long a process may take to end after SIGTERM.
const Grace = 10 * time.Second
