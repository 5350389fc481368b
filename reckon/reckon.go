// Package reckon holds the contracts of a harness that measures and verifies what a replicated
// store does while its network, its disks and its processes fail. To write a system, a topology, a
// workload or a fault, this package and little else is needed.
//
// Begin with these types. All others are for special needs. Package runner has the steps of a run.
//
//	System, Member, Command, Status   a store: what to run, and how a member is
//	Client, Op                        one operation on it, and how it ended
//	SystemAbilities                   everything else that a store may offer
//	Topology, Layout                  hosts, and what the links between them do
//	Workload, Check                   a load, and what must hold of the answers
//	WorkloadAbilities                 everything else that a workload may have
//	Fault, Strike, Injection          what is injected, when, and how it is undone
//	Cluster, Node                     the running store, as faults see it
//	Setting                           the planned run, as all of them see it
//
// # Glossary
//
// A word names one system, topology, workload or fault; it is registered in the catalogue of its
// kind and may declare flags. Four words make a run: reckon SYSTEM TOPOLOGY WORKLOAD FAULT.
//
// A [System] is the store under test: how to start its processes, query their status, and connect
// clients to them. A [Member] is one process of it, on a host of its own.
//
// A host is a network namespace: a node (n1, n2, ...) that runs a member, or a client (c1, c2, ...)
// that offers load. A [Topology] says which hosts there are and what the links between them do: a
// [link.Matrix] of one [link.Shape] (delay, loss, rate, cut) for each ordered [link.Path]. An
// overlay is a matrix that is composed with that one for a while: a partition is an overlay of
// cuts. A fabric carries the packets.
//
// A [Workload] is the operations that clients offer to the store, and the checks that judge the
// answers. An [Op] is one operation of a client; its outcome is ok, failed or unknown. A load
// driver is the process that offers them, usually open-loop: each when it is due, whether or not earlier
// ones have returned. A logical process is a sequence of operations that do not overlap; one whose
// operation ended unknown is retired. Workloads may also have [Workers], processes of their own,
// whose work is divided into passes.
//
// A [Fault] is a list of strikes. A [Strike] injects something at a planned time and heals it at
// another; a hold keeps a process dead or paused, a cut keeps paths from carrying packets. The
// nemesis carries the strikes out. Something other than the injector confirms that each strike took
// effect, and later that it was healed.
//
// A [Cluster] is the running system as faults see it; a [Node] is a member as they see it.
//
// The history is the record of a run: operations, events, the store's own account of its changes,
// passes. A [Check] decides from the history whether one guarantee held: valid, invalid or unknown.
// A run in which the harness itself misbehaved is inconclusive ("harness").
//
// This package knows no concrete word, reads no clock and starts nothing; it builds on any
// operating system.
package reckon

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/disk"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

type (
	// Op is one operation of a client.
	Op = history.Op
	// History is all that was recorded of a run.
	History = history.History
)

// Setting describes the planned run to its words.
type Setting struct {
	Seed            uint64
	Duration        time.Duration // of the load
	ElectionTimeout time.Duration
	SlowestElection time.Duration // the longest election timeout of a member, if members can differ; otherwise 0
	OpTimeout       time.Duration
	Nodes           []string          // those that are members of the system
	Clients         []string          // hosts with a load driver
	Nearest         map[string]string // the node nearest to each client
	Regions         map[string]string // where each host is; nil where the topology has no regions
	Endpoints       []string          // of the members for clients of etcd's v3 API, as URLs; none where the system does not speak it
	Links           link.Matrix       // as they are while no fault is in effect
	Revisions       Revisions         // what those of the system count
	Historian       bool              // the system keeps an account of its own changes
	Hasher          bool              // its members can hash their state
	MovesLeader     bool              // its leader hands over to another member when it is asked to
	Administered    bool              // members can be replaced while it runs, and its space can run out
	LargestRequest  int               // in bytes, that the system takes; 0 where that is not known
	Recorded        bool              // the plan is that of a run on record: nothing that ran is refused any more
	Certified       Certificates      // who shows certificates
	Eventual        bool              // the system does not promise linearizability: its members may differ for a while
	Leaderless      bool              // it has no leader: a fault that strikes the leader strikes a member drawn by the seed
	Simulated       bool              // the cluster is simulated
	Shared          bool              // others use the store as well: its revisions have gaps, and its hashes are not the run's
	Disk            disk.Kind         // of the members, as --disk says; "": whichever the faults need
	HasWorkers      bool              // a workload has workers of its own
	HasApp          bool              // those are the instances of a user's application, which faults can target
	Pinned          bool              // a load driver uses only the member nearest to it
	Sticky          bool              // a client uses one member until that connection ends
	InFlight        int               // callers of all clients together that wait for each answer; 0: operations are due at times of their own
	FaultAt         *time.Duration    // when faults are to strike, since the start of the load; nil: at each fault's own time
	FaultFor        *time.Duration    // how long they last; nil: each fault's own length
	Target          string            // the role or the name of the node to strike, see package faults; "": the fault's own target
}

// Window returns when a fault strikes whose own window is [from, to): FaultAt moves it, FaultFor
// sets its length. A window that ends with the load still does so when it is only moved.
func (s Setting) Window(from, to time.Duration) (time.Duration, time.Duration) {
	length, open := to-from, to == s.Duration
	if s.FaultAt != nil {
		from = *s.FaultAt
		to = from + length
		if open {
			to = s.Duration
		}
	}
	if s.FaultFor != nil {
		to = from + *s.FaultFor
	}
	return from, to
}

// Callers returns how many of the callers that wait for each answer are the client's.
func (s Setting) Callers(client int) int {
	n := max(1, len(s.Clients))
	return (s.InFlight + n - 1 - client) / n
}

// LeastLease returns the shortest time to live that etcd grants: one and a half election timeouts, in
// whole seconds (NewServer in etcdserver/server.go).
func (s Setting) LeastLease() time.Duration {
	return (3*s.ElectionTimeout/2 + time.Second - 1).Truncate(time.Second)
}

// Used returns the members to which the client host connects. Workers of a workload's own use all
// of them.
func (s Setting) Used(client string) []string {
	if s.Pinned && !s.HasWorkers {
		return []string{s.Nearest[client]}
	}
	return s.Nodes
}

// Validator is a System, Workload or Fault that does not fit every setting. Validate is called
// before anything is built; its error is one line that gives what is wrong and what is allowed.
type Validator interface {
	Validate(s Setting) error
}
