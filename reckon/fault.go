package reckon

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/trigger"
)

// A Fault says when to strike and what to inject. It is pure: only the Inject of its strikes
// touches anything.
//
// Optional interfaces: Validator, Requirer, SelfHealing, Confined, Trialer.
type Fault interface {
	// Strikes returns the strikes of this run in order of From. The strikes of one call share what
	// their closures bind.
	Strikes(s Setting, rng *rand.Rand) []Strike
}

// A Strike takes effect at From and is healed at To, both since the start of the load. One that is
// late delays the later ones of its fault, in the same Line, by as much.
type Strike struct {
	From, To time.Duration
	Name     string // what it does, for the plan: "kill the leader"
	Word     string // the word that it belongs to, where a fault is made of others; "": the fault's own
	Line     string // strikes of one fault in different lines do not wait for each other
	// Joins names the line that the strike moves to if its fault waits for a condition, so that it is
	// delayed together with that line; "": it stays in its own.
	Joins string
	// Patient: healing it is waiting until the store has done what was begun, such as a defragmentation,
	// which may take minutes.
	Patient bool
	// Once is waited for when the strike is due; what follows it in its line is delayed by as much.
	Once   trigger.Condition
	Within time.Duration // how long at most
	// Inject returns when the strike is in effect. It waits on conditions, never on the clock:
	// repetition and delay belong to the list of strikes. Where it returns an error it has undone
	// what it did, and it is tried again for a bounded time.
	Inject func(ctx context.Context, c Cluster) (Injection, error)
}

// Once makes the first strike of each line wait for the condition, for at most within, unless it waits for
// one already. By default that is as long as the line can be delayed without outlasting the load, or half as
// long as a strike lasts that ends with it.
func Once(c trigger.Condition, within *time.Duration, strikes []Strike, load time.Duration) ([]Strike, error) {
	last, begun := map[string]time.Duration{}, map[string]bool{}
	for i, s := range strikes {
		if s.Joins != "" {
			s.Line, strikes[i].Line = s.Joins, s.Joins
		}
		last[s.Line] = max(last[s.Line], s.To)
	}
	for i := range strikes {
		s := &strikes[i]
		if begun[s.Line] {
			continue
		}
		begun[s.Line] = true
		if !s.Once.None() {
			continue
		}
		room := load - last[s.Line]
		if room <= 0 {
			room = (s.To - s.From) / 2
		}
		if s.Within = room; within != nil {
			s.Within = *within
		}
		if s.Within <= 0 || s.Within > room {
			return nil, fmt.Errorf("it cannot wait up to %v for %q: the load has room for %v", s.Within, c, room.Round(time.Millisecond))
		}
		s.Once, s.Name = c, fmt.Sprintf("once %s: %s", c, s.Name)
	}
	return strikes, nil
}

// Injection is a strike in effect. Heal undoes it, whatever else has been injected since.
type Injection struct {
	Detail string // what was struck: "killed n2"
	Heal   func(ctx context.Context) error
}

// Requirer is a Fault, Topology or System that needs something which not every machine has. A run
// is refused, before anything is started, on a machine that lacks one of its requirements.
type Requirer interface {
	Requires() []Requirement
}

// A Requirement is something that a machine must be able to do for a run.
type Requirement struct {
	Name string // of the finding of reckon doctor that must be in order
	By   string // what asks for it, as it begins an error message: "--cut reset"
}

// The names of requirements. reckon doctor has a finding for each.
const (
	ConnectionResets = "connection resets"
	KernelLinks      = "netem"
	DirectLinks      = "direct links"
	FunctionProbes   = "function probes"
	ControlGroups    = "control groups"
	Refusals         = "refused connections"
	OwnDisks         = "disks"         // disk.FS
	BlockDisks       = "block devices" // disk.Block
)

// SelfHealing is a Fault that reports whether everything that it does to the store is healed before
// the load ends, so that other faults may follow it in one run. churn draws among the faults for
// which that is true.
type SelfHealing interface {
	HealsItself() bool
}

// Confined is a Fault that can strike only one kind of cluster.
type Confined interface {
	// Only returns which: RealOnly or SimulatedOnly.
	Only() ClusterKind
}

// ClusterKind is a kind of cluster.
type ClusterKind string

// The kinds of clusters.
const (
	RealOnly      ClusterKind = "real"
	SimulatedOnly ClusterKind = "simulated"
)

// Suffers returns an error for a fault that the setting's kind of cluster cannot suffer.
func (s Setting) Suffers(f Fault) error {
	c, ok := f.(Confined)
	switch {
	case ok && c.Only() == SimulatedOnly && !s.Simulated:
		return errors.New("it only works in the simulator: reckon simulate takes the same arguments")
	case ok && c.Only() == RealOnly && s.Simulated:
		return errors.New("only real clusters can suffer it: leave simulate out")
	}
	return nil
}

// RealFaults returns the words of faults that real clusters can suffer.
func RealFaults() (all []Word[Fault]) {
	for _, w := range Faults.Words() {
		if c, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(Confined); !ok || c.Only() != SimulatedOnly {
			all = append(all, w)
		}
	}
	return all
}

// Trialer is a Fault that cannot run with the words and flags that suit others (it needs five
// nodes, say, or a workload with workers) and states with which it can. It is used by whatever runs
// every fault: a matrix with `trials: true`, and the tests.
type Trialer interface {
	Trial() Trial
}

// A Trial is a short run that shows what a fault does, on the system etcd with an election timeout
// of half a second. Flags that it leaves out are the caller's choice.
type Trial struct {
	Topology string              // "": any
	Workload string              // "": any
	Flags    map[string][]string // by name, without dashes
	// Invalid reports that the run must be invalid: the fault plants damage that must be detected.
	Invalid bool
}
