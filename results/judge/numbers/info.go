package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// Info is what numbers and figures need to know of a run's plan.
type Info struct {
	Args            []string // the run's arguments: system, topology, workload and fault
	Seed            uint64
	Duration        time.Duration // of the load
	Warmup          time.Duration // the part of Duration that is not measured
	ElectionTimeout time.Duration
	SlowestElection time.Duration // as in reckon.Setting
	Nodes           []string      // members of the system
	Clients         []string      // hosts with a load driver; each must record a Driver event
	Backend         string        // of the links; "" if they are not emulated, and so report nothing
	Links           link.Matrix   // as planned; a path that is not listed has no impairments
	HostRate        uint64        // the limit of every host, in bits a second; 0: none
	Raft            bool          // operations go through a leader to a majority

	// LagBound and LateBound bound the p99 of the generator's lag and of the links' lateness; 0: none.
	LagBound, LateBound time.Duration
	Session             bool // the user sent the load and injected faults at a prompt
	Elsewhere           bool // the cluster is external, and its operators inject the faults
	Leaderless          bool // the system has no leader: events of kind Leads name who stands in for one
	LocalReads          bool // members answer reads from their own state, so an answer is no evidence of service
	Fronted             bool // the load goes to servers in front of the store, one beside each member
	UserData            bool // the store began with the user's snapshot, whose keys must not be shown
	InMatrix            bool // the run is a cell of a matrix
	InFlight            int  // number of callers in a closed loop; 0 for an open loop

	// OtherCongestionControl reports that the plan names one that the simulator does not model.
	OtherCongestionControl bool

	SLO       time.Duration     // the latency limit, if the plan sets one; else 0
	OpTimeout time.Duration     // how long clients wait for an answer; 0: not known
	Used      []string          // the members that any client uses
	Pinned    map[string]string // the node of each client that uses only one
	Regions   map[string]string // by host, where the topology has regions

	ChangedFlags      map[string]string     // those that differ from their defaults, by name
	CongestionControl string                // of the hosts' TCP; "" if it is not known
	Conditions        conditions.Conditions // those that the plan decides

	Planned  []Planned // every fault injection, in the order of their numbers
	Command  string    // the command line that runs the same plan again
	Facts    []Fact    // flags, versions, machine: for the reader of the report
	Notes    []string  // notes from reading the record
	Warnings []string  // as in results.Summary
	Defects  []string  // why the record is incomplete, from sources outside it
	// FailedChecks are the validity checks that failed when the record was compared with the plan.
	FailedChecks []validity.Defect
	// Lines has the line count, by file name, of each file of the record that the history holds only in part.
	Lines map[string]int
	// ReadFullOps is set if the history has only a brief form of the operations. It passes each to yield with all its
	// fields, until that returns false.
	ReadFullOps func(yield func(*history.Op) bool) error
}

// Planned is a fault injection as planned. Its times are since the start of the load.
type Planned struct {
	Fault, Name string
	From, To    time.Duration
	Entry       int    // as in reckon.Strike
	Prepares    bool   // as in reckon.Strike
	Continues   bool   // as in reckon.Strike
	Queue       string // as in plan.Injection
	AllNodes    bool   // as in results.Injection
	IsTurn      bool   // it is one of a series that takes every node in turn

	ShortGrace time.Duration // as in reckon.Strike
}

// Fact is a named value that the report shows about a run.
type Fact struct {
	Group string // "Flags", "Versions", "Machine": facts of one group are shown together
	Name  string
	Value string
}

// ClientsIn returns the clients of the run: those of the plan, or those in the record if it names
// none.
func (i Info) ClientsIn(h *history.History) []string {
	if len(i.Clients) > 0 {
		return i.Clients
	}
	seen := map[string]bool{}
	for _, o := range h.Each() {
		if o.Stage == history.Load {
			seen[o.Client] = true
		}
	}
	return slices.SortedFunc(maps.Keys(seen), link.CompareHosts)
}

// NodesIn returns the members of the run: those of the plan, or those in the record if it names
// none.
func (i Info) NodesIn(h *history.History) []string {
	if len(i.Nodes) > 0 {
		return i.Nodes
	}
	seen := map[string]bool{}
	for _, e := range h.Events {
		switch e.Kind {
		case history.Leads, history.Up, history.Down, history.Held, history.Released, history.Metrics:
			if e.Subject != "" {
				seen[e.Subject] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(seen), link.CompareHosts)
}
