package reckon

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"
)

// A Fault plans what to inject and when. Only the Inject functions that it returns have side effects.
//
// Optional interfaces: [Validator], [Targeter], [SelfHealing], [Trialer], [Requirer], [Noter], [Warner], [Describer].
type Fault interface {
	// Strikes returns the injections of this run in order of From. The Inject functions of one call may share state.
	Strikes(s Setting, rng *rand.Rand) []Strike
}

// A Strike is one planned injection. It takes effect at From and is healed at To, both counted from the start of the
// load. If it is late, it delays the fault's later injections in the same Line by as much.
type Strike struct {
	From, To time.Duration
	Name     string // what it does, for the plan: "kill the leader"
	Word     string // the fault that it comes from, if a fault combines others; otherwise ""
	Line     string // its queue: a fault's injections in different lines do not wait for each other
	// Entry is the position of its fault in a timeline, from 1; otherwise 0.
	Entry int
	// Prepares means that it only prepares the fault's next injection, as saving a snapshot does. It is verified, but
	// does not count as a fault in the results.
	Prepares bool
	// Continues means that results count it together with its line's previous injection and the pause between them.
	Continues bool
	// Replaces means that it takes over the links from its line's previous injection, which ends as it begins. They
	// change from one to the other with no heal between.
	Replaces bool
	// Rate, if above 0, makes it a [Spike] of that rate. The workloads carry that out, so Inject has nothing to do.
	Rate float64
	// Joins names the line that the injection moves to if its fault waits for a condition, so that it is delayed
	// together with that line. With "" it stays in Line.
	Joins string
	// Punctual means that earlier late injections of its line do not delay it, provided that they have been healed.
	Punctual bool
	// Patient means that Heal waits for the store to finish some work, such as a defragmentation, which may take
	// minutes.
	Patient bool
	// ShortGrace, if above 0, is the time between its SIGTERM and SIGKILL, where the load has no room for [Grace].
	ShortGrace time.Duration
	// Once is a condition to wait for when the injection is due. The wait delays the rest of its line.
	Once   Trigger
	Within time.Duration // the longest wait for Once or, without one, for a condition within Inject
	// Inject returns when the fault is in effect. It may wait for conditions but never sleeps: repetitions and delays
	// belong in the list of injections. If it fails, it must undo what it did. It is then retried for a bounded time.
	Inject func(ctx context.Context, c Cluster) (Injection, error)
}

// Once makes the first injection of each line wait for the condition, unless it already has one. within limits the
// wait. The default limit is the time from the end of the line to the end of the load. If the line ends with the load,
// it is half the length of the first injection.
func Once(c Trigger, within *time.Duration, planned []Strike, load time.Duration) ([]Strike, error) {
	lineEnd := map[string]time.Duration{}
	seenLine := map[string]bool{}
	for i, s := range planned {
		if s.Joins != "" {
			s.Line = s.Joins
			planned[i].Line = s.Joins
		}
		lineEnd[s.Line] = max(lineEnd[s.Line], s.To)
	}
	for i := range planned {
		s := &planned[i]
		if seenLine[s.Line] {
			continue
		}
		seenLine[s.Line] = true
		if !s.Once.None() {
			continue
		}
		room := load - lineEnd[s.Line]
		if room <= 0 {
			room = (s.To - s.From) / 2
		}
		s.Within = room
		if within != nil {
			s.Within = *within
		}
		if s.Within <= 0 || s.Within > room {
			return nil, fmt.Errorf("it cannot wait up to %v for %q: want a wait above 0 and at most %v, "+
				"so that it fits in the load", s.Within, c, room.Round(time.Millisecond))
		}
		s.Once = c
		s.Name = fmt.Sprintf("once %s: %s", c, s.Name)
	}
	return planned, nil
}

// Injection is a fault in effect. Heal undoes it, whatever else has been injected since.
type Injection struct {
	Detail string // what was done: "killed n2"
	Heal   func(ctx context.Context) error
	// Ineffective means that a condition on which the fault relies did not hold. Detail names it, and the run warns.
	Ineffective bool
	// Control means that the fault's size is 0. It does nothing, and only marks the phases of the run.
	Control bool
	// Region is the region that the fault cut off, or "". The paths do not show which of their two sides was meant.
	Region string
}

// Requirer is a Fault, Topology or System that needs something which not every machine has. A run
// is refused, before anything is started, on a machine that lacks one of its requirements.
type Requirer interface {
	Requires() []Requirement
}

// A Requirement is something that a machine must be able to do for a run.
type Requirement struct {
	Name string // the check of reckon doctor that must pass
	By   string // what requires it, as the start of an error message: "--cut reset"
	// Target is the target of the fault that requires it, as in Setting.Target; "" for the default.
	Target string
}

// The names of requirements. reckon doctor has a finding for each.
const (
	ConnectionResets = "connection resets"
	KernelLinks      = "netem"
	DirectLinks      = "direct links"
	FunctionProbes   = "function probes"
	ControlGroups    = "control groups"
	Refusals         = "refused connections"
	OwnDisks         = "disks"         // DiskFS
	BlockDisks       = "block devices" // DiskBlock
)

// SelfHealing is a Fault that reports whether all its effects are healed before the load ends, so that other faults may
// follow it in one run. churn and random draw a user's own fault if it reports true. The built-in faults that they draw
// are fixed.
type SelfHealing interface {
	HealsItself() bool
}

// ClusterKind is a kind of cluster.
type ClusterKind string

// The kinds of clusters.
const (
	RealOnly      ClusterKind = "real"
	SimulatedOnly ClusterKind = "simulated"
)

// CheckClusterKind returns an error if the fault does not work on the setting's kind of cluster.
func (s Setting) CheckClusterKind(f Fault) error {
	only := FaultInfoOf(f).Only
	switch {
	case only == SimulatedOnly && !s.Simulated:
		return errors.New("it only works in the simulator: reckon simulate takes the same arguments")
	case only == RealOnly && s.Simulated:
		return errors.New("it cannot be simulated")
	}
	return nil
}

// RealFaults returns the registered faults that work on real clusters.
func RealFaults() (all []Word[Fault]) {
	for _, w := range Faults.All() {
		if FaultInfoOf(w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError))).Only != SimulatedOnly {
			all = append(all, w)
		}
	}
	return all
}

// Trialer is a Fault that needs special arguments or flags, such as five nodes or a workload with workers. Trial
// returns them. The tests and a matrix with `trials: true` use it to run every fault.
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

// Targets is a set of the kinds of values that --fault-target can have.
type Targets uint

// The kinds of targets, and the usual sets of them.
const (
	LeaderTarget Targets = 1 << iota
	NodeTarget           // follower, random, or a node's name
	GroupTarget          // followers, majority, or a list of nodes
	AllTarget
	ClientTarget // client hosts, if the workload has something there to hit

	OneNode  = LeaderTarget | NodeTarget
	AnyNodes = OneNode | GroupTarget | AllTarget
)

// A Targeter is a fault that may take a target. Other faults take none, unless a user's own accepts it in Validate.
type Targeter interface {
	Targets() Targets
}
