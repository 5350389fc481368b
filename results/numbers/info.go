package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/premise"
)

// Info is what numbers and figures need to know of a run's plan.
type Info struct {
	Words           []string
	Seed            uint64
	Duration        time.Duration // of the load
	Warmup          time.Duration // the part of Duration that is not measured
	ElectionTimeout time.Duration
	Nodes           []string    // members of the system
	Clients         []string    // hosts with a load driver: each owes a Driver event
	Backend         string      // of the links; "" where none are emulated, so that none owes an account
	Links           link.Matrix // as planned; a path that it does not name is a perfect wire

	// LagBound and LateBound bound the p99 of the generator's lag and of the links' lateness; 0: none.
	LagBound, LateBound time.Duration
	Session             bool // people offered the load, and injected faults, at a prompt
	Elsewhere           bool // the cluster is one of others, who make the faults
	Leaderless          bool // the system has no leader: events of kind Leads name who stands in for one
	LocalReads          bool // members answer reads from their own state, so an answer is no evidence of service
	Fronted             bool // the load asks servers before the store, one beside each member
	InFlight            int  // callers that wait for each answer; 0: operations are due at times of their own

	SLO       time.Duration     // within which an operation is good, where the plan says so; else 0
	OpTimeout time.Duration     // how long clients wait for an answer; 0: not known
	Used      []string          // the members that any client uses
	Regions   map[string]string // by host, where the topology has regions

	Planned []Planned // every strike, in the order of their numbers
	Command string    // the command line that runs the same plan again
	Facts   []Fact    // flags, versions, machine: for the reader of the report
	Notes   []string  // what reading the record noted
	Defects []string  // why the record is not whole, as far as it was said outside it
	// Premises are those that the record, held against the plan, violates.
	Premises []premise.Defect
	// Lines are how many lines those files of the record have, by name, of which the history does not hold all.
	Lines map[string]int
}

// Planned is a strike as the plan has it; times are since the start of the load.
type Planned struct {
	Fault, Name string
	From, To    time.Duration
}

// Fact is something that a reader may want to know of a run.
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
		if c := o.Client; o.Stage == history.Load && !seen[c] {
			seen[c] = true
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
