// Package trait answers questions about faults by their names: their groups, traits and targets. Each fault states
// these in its reckon.Word.
//
// record.go keeps them for programs that lack the fault. names.go names what a fault did, in the same terms during a
// run and in its result.
package trait

import (
	"slices"
	"sort"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// A Group is a heading under which faults are listed.
type Group struct {
	Name  string // the argument of reckon list
	Title string
}

// Groups lists the groups in the order of the manual. The last one has the faults that name no other.
var Groups = []Group{
	{string(reckon.CrashFaults), "Crashes"},
	{string(reckon.NetworkFaults), "Network"},
	{string(reckon.DiskFaults), "Disks and power"},
	{string(reckon.OverloadFaults), "Overload"},
	{string(reckon.AdminFaults), "Administration"},
	{"other", "Others"},
}

// GroupOf returns the group under which the fault is listed.
func GroupOf(fault string) Group { return Groups[groupIndex(fault)] }

func groupIndex(fault string) int {
	w, _ := registeredFault(fault)
	if i := slices.IndexFunc(Groups, func(g Group) bool { return g.Name == string(w.Group) }); i >= 0 {
		return i
	}
	return len(Groups) - 1
}

// KillCountFlag is the flag that says how many nodes to kill. It has the name of its fault.
const KillCountFlag = "kill-n"

// registeredFault returns the fault with that name, which is no alias. Unlike a catalogue's Lookup, it is fast for other
// names too, such as the subjects of all events.
func registeredFault(fault string) (reckon.Word[reckon.Fault], bool) {
	fault, _, _ = strings.Cut(fault, "@")
	regs := reckon.Faults.All()
	i, ok := sort.Find(len(regs), func(i int) int { return strings.Compare(fault, regs[i].Name) })
	if !ok {
		return reckon.Word[reckon.Fault]{}, false
	}
	return regs[i], true
}

// IsBuiltIn reports whether the fault comes with reckon, and this program has it.
func IsBuiltIn(fault string) bool {
	w, _ := registeredFault(fault)
	return w.BuiltIn
}

// Summary returns the fault's line in reckon list, or "" if it states none.
func Summary(fault string) string {
	w, _ := registeredFault(fault)
	return w.Summary
}

// Has reports whether the fault has any of the traits. For an injection of a stored run, use results.Injection.Has,
// because this program may lack the fault.
func Has(fault string, t reckon.Trait) bool {
	if w, ok := registeredFault(fault); ok {
		return w.Traits&t != 0
	}
	return implied[fault]&t != 0
}

// EndFlags name the ends of the links that a fault affects.
var EndFlags = []string{"fault-between", "fault-from", "fault-to"}

// TakesTarget reports whether the fault takes --fault-target beside these flags.
func TakesTarget(fault string, flags map[string][]string) bool {
	hasEnds := slices.ContainsFunc(EndFlags, func(name string) bool { return strings.Join(flags[name], "") != "" })
	if hasEnds && Has(fault, reckon.TargetOrEnds) {
		return false
	}
	return TargetsOf(fault) != 0
}

// TargetsOf returns the targets that the fault takes. A user's own fault may take any, if it validates them.
func TargetsOf(fault string) reckon.Targets {
	const anyTarget = reckon.AnyNodes | reckon.ClientTarget
	w, ok := registeredFault(fault)
	if !ok {
		return anyTarget
	}
	f := w.New(new(pflag.FlagSet))
	if _, validates := f.(reckon.Validator); validates && !w.BuiltIn {
		return anyTarget
	}
	if f, ok := f.(reckon.Targeter); ok {
		return f.Targets()
	}
	return 0
}

// FaultsWith returns the names of the registered faults that have the trait, in the order of reckon list.
func FaultsWith(t reckon.Trait) (names []string) {
	for _, w := range reckon.Faults.All() {
		if w.Traits&t != 0 {
			names = append(names, w.Name)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return groupIndex(a) - groupIndex(b) })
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
	return !IsBuiltIn(fault) || slices.Contains(drawn, fault)
}
