// Package trait describes the built-in faults: their groups, summaries and traits. Code that decides asks for a trait,
// and never tests a fault's name. A user's own fault has no traits.
//
// Start with the table in table.go. names.go names what a fault did, in the same terms during a run and in its result.
package trait

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// A Fault describes a built-in fault.
type Fault struct {
	Name    string
	Group   Group
	Summary string // its line in reckon list
	Traits  Trait
}

// A Group is a heading under which faults are listed.
type Group struct {
	Name  string // the argument of reckon list
	Title string
}

// The groups of faults. Other also has the faults that users register.
var (
	crash    = Group{"crash", "Crashes"}
	Network  = Group{"network", "Network"}
	disk     = Group{"disk", "Disks and power"}
	overload = Group{"overload", "Overload"}
	admin    = Group{"admin", "Administration"}
	other    = Group{"other", "Others"}
)

// Groups lists the groups in the order of the manual.
var Groups = []Group{crash, Network, disk, overload, admin, other}

// KillCountFlag is the flag that says how many nodes to kill. It has the name of its fault.
const KillCountFlag = "kill-n"

// A Trait is a property of a fault. Several are combined with |.
type Trait uint

// The traits.
const (
	Instant       Trait = 1 << iota // it takes no time, and nothing happens at its planned end
	Irreversible                    // it changes the cluster for good, so it cannot repeat
	ProcessOnly                     // it can kill or pause a frontend server in place of a node, and does nothing else
	Regional                        // its target is a region
	DiskErrors                      // it makes a disk fail or return damaged data, so a node may exit
	Throttles                       // it limits a node's CPU time, which raises the machine's CPU pressure
	RaisesLoad                      // it changes the rate of the load
	Clones                          // it starts a copy of its target, which runs even while the target is dead
	Silent                          // it ends connections without telling either end
	Restores                        // it saves a snapshot, and later restores it
	RevokesLeases                   // it revokes an application's leases
	DamagesTree                     // it damages a worker's tree, which the next verify must find
	Harmless                        // it only makes the effects of other faults visible
	RunsCommand                     // it runs the command of --app-change
	RandomTarget                    // without --fault-target, chance decides whether it hits the leader
	HitsAll                         // it always hits every live node at once
	TakesTurns                      // it hits the nodes of its target one after another
	PlainKill                       // it only kills its target, and is named after its default target
	LeaderLink                      // it hits the link from the leader to a follower, and a target replaces the leader
	TargetOrEnds                    // it takes --fault-target only in place of the ends of links
	Untargeted                      // it takes no --fault-target; Has derives this, and no row has it
)

// Lookup returns the built-in fault with that name.
func Lookup(name string) (Fault, bool) {
	f, ok := byName[name]
	if !ok {
		return Fault{Name: name, Group: other}, false
	}
	return f, true
}

var byName = func() map[string]Fault {
	all := map[string]Fault{}
	for _, f := range builtIn {
		all[f.Name] = f
	}
	return all
}()

// Has reports whether the fault with that name has any of the traits.
func Has(fault string, t Trait) bool {
	f, _ := Lookup(fault)
	return f.Traits&t != 0 || (t&Untargeted != 0 && TargetsOf(fault) == 0)
}

// EndFlags name the ends of the links that a fault affects.
var EndFlags = []string{"fault-between", "fault-from", "fault-to"}

// TakesTarget reports whether the fault takes --fault-target beside these flags.
func TakesTarget(fault string, flags map[string][]string) bool {
	hasEnds := slices.ContainsFunc(EndFlags, func(name string) bool { return strings.Join(flags[name], "") != "" })
	if hasEnds && Has(fault, TargetOrEnds) {
		return false
	}
	return !Has(fault, Untargeted)
}

// TargetsOf returns the targets that the fault takes. A user's own fault may take any.
func TargetsOf(fault string) reckon.Targets {
	w, err := reckon.Faults.Lookup(fault)
	if _, isBuiltIn := Lookup(fault); err != nil || !isBuiltIn {
		return reckon.AnyNodes | reckon.ClientTarget
	}
	if f, ok := w.New(new(pflag.FlagSet)).(reckon.Targeter); ok {
		return f.Targets()
	}
	return 0
}

// FaultsWith returns the names of the faults that have the trait, in the order of the table.
func FaultsWith(t Trait) (names []string) {
	for _, f := range builtIn {
		if Has(f.Name, t) {
			names = append(names, f.Name)
		}
	}
	return names
}

// drawn lists the built-in faults that churn or random draw. Never change it: a stored run is checked against the
// faults that its seed draws, so it would lose its validity checks.
var drawn = strings.Fields(`bad-sector bit-rot bridge chained clock-jump clock-skew constrained failing-disk
	false-message flaky-link full-disk intermittent-full intermittent-partial isolate isolate-follower leader lossy
	majority no-quorum-leader one-way one-way-in partial-partition pause power-cut quorum-loss restart-all ring rolling
	slow-disk slow-link stalled-disk starve torn-write twin-identity`)

// MayBeDrawn reports whether churn and random may draw the fault: it is a user's own, or one of a fixed set.
func MayBeDrawn(fault string) bool {
	_, isBuiltIn := Lookup(fault)
	return !isBuiltIn || slices.Contains(drawn, fault)
}

// HasRandomTarget reports whether chance decides if the fault hits the leader. target is "" for the fault's own.
func HasRandomTarget(fault, target string) bool {
	if target == "" {
		return Has(fault, RandomTarget)
	}
	return target == "random" || target == "majority"
}
