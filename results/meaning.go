package results

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// The code in this file compares a stored run with what its flags mean today.

// The parts of a stored plan that can differ from today's, as PlanFile.Others names them.
const (
	OtherHosts  = "hosts"
	OtherLinks  = "links"
	OtherFaults = "faults"
	OtherBounds = "bounds" // which only say when a run is inconclusive
)

// IsOfThisVersion reports whether this version of reckon recorded the run. All builds without a release have one name,
// so the form of the plan counts too. So does a user's module, which can change how its own arguments are planned.
func (f PlanFile) IsOfThisVersion() bool {
	return ProgramVersion(f.Versions) == ProgramVersion(ThisVersions()) && f.PlanVersion == PlanVersion
}

// ChangedParts names the hosts, links, faults or derived flags, if the run's command gives other ones today.
func (f PlanFile) ChangedParts() []string {
	if f.IsOfThisVersion() || f.Hosts == nil { // what is not recorded is no change
		return nil
	}
	p, err := f.storedPlan()
	if err != nil { // nothing shows that they are the same
		return []string{OtherHosts}
	}
	parts := slices.DeleteFunc(f.differingParts(p), func(part string) bool { return part == OtherBounds })
	if p.HasOtherLinks {
		parts = withName(parts, OtherLinks)
	}
	if today, err := f.todaysPlan(); err == nil && len(f.ChangedFlags(today)) > 0 {
		parts = withName(parts, "flags")
	}
	return parts
}

// ChangedFlags names the flags to which p, a new plan of the run's command, gives other values than the run had. It
// does not compare secrets.
func (f PlanFile) ChangedFlags(p *plan.Plan) (names []string) {
	then, err := f.storedPlan() // it has each value in today's spelling
	if err != nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(p.Flags)) {
		hasSecret := slices.ContainsFunc(then.Flags[name], func(v string) bool {
			return plan.IsMasked(name, v) || plan.HasSecret(name, v)
		})
		if name == "seed" || isOutsideExperiment(name) || hasSecret {
			continue
		}
		if !slices.Equal(then.Flags[name], p.Flags[name]) {
			names = append(names, name)
		}
	}
	return names
}

// Readings returns what reckon made of each file that the run read, by the file's name. Two versions of reckon have
// read a file in the same way if their runs have the same text for it.
func (f PlanFile) Readings() map[string]string {
	values := f.Flags
	if then, err := f.storedPlan(); err == nil { // it has each value in today's spelling
		values = then.Flags
	}
	readings := map[string]string{}
	add := func(file, flag string) { readings[file] += fmt.Sprintf("%s=%q ", flag, values[flag]) }
	for _, flag := range slices.Sorted(maps.Keys(f.Origin.Files)) {
		add(f.Origin.Files[flag].Name, flag)
	}
	if f.Import != nil {
		readings[f.Import.File] += f.Args.System + " "
		for _, flag := range slices.Sorted(maps.Keys(f.Import.FlagsBefore)) {
			add(f.Import.File, flag)
		}
	}
	return readings
}

// Differences returns a sentence for each part of the experiment in which p, a plan of PlanAgain, differs from the run.
func (f PlanFile) Differences(p *plan.Plan) (sentences []string) {
	now := f.deriveComparable(p)
	for _, part := range f.Others {
		sentence := fmt.Sprintf("this version of reckon plans other %s than %s did", part, f.Versions["reckon"])
		switch part {
		case OtherBounds:
			continue
		case OtherLinks:
			sentence += f.firstOtherLink(now)
		case OtherFaults:
			sentence += f.firstOtherInjection(now)
		}
		sentences = append(sentences, sentence)
	}
	for _, name := range f.ChangedFlags(p) {
		sentences = append(sentences, fmt.Sprintf("--%s was %s, and is now %s",
			name, strings.Join(f.Flags[name], ","), strings.Join(p.Flags[name], ",")))
	}
	return sentences
}

func (f PlanFile) firstOtherLink(now Derived) string {
	for _, path := range slices.Sorted(maps.Keys(f.Links)) {
		if is := now.Links[path]; is != "" && is != f.Links[path] {
			return fmt.Sprintf(": %s was %q, and is now %q", path, f.Links[path], is)
		}
	}
	return ""
}

func (f PlanFile) firstOtherInjection(now Derived) string {
	if len(f.Injections) != len(now.Injections) {
		return fmt.Sprintf(": the number of injections was %d, and is now %d", len(f.Injections), len(now.Injections))
	}
	describe := func(s PlannedInjection) string { return fmt.Sprintf("%q from %g s to %g s", s.Name, s.From, s.To) }
	for i, was := range f.Injections {
		is := now.Injections[i]
		switch {
		case f.isSameInjection(was, is):
		case describe(was) == describe(is):
			return fmt.Sprintf(": %s now has another effect", describe(was))
		default:
			return fmt.Sprintf(": %s is now %s", describe(was), describe(is))
		}
	}
	return ""
}

// deriveComparable is derive, with the effects if they are needed to compare the plan with the run.
func (f PlanFile) deriveComparable(p *plan.Plan) Derived {
	now := derive(p)
	if !f.IsOfThisVersion() && f.PlanVersion >= PlanVersion {
		now.addEffects(p)
	}
	return now
}

// differingParts names the recorded parts that differ from those of the plan.
func (f PlanFile) differingParts(p *plan.Plan) (parts []string) {
	now := f.deriveComparable(p)
	if !reflect.DeepEqual(f.Hosts, now.Hosts) {
		parts = append(parts, OtherHosts)
	}
	hasOtherShapes := f.Shapes != nil && !reflect.DeepEqual(f.Shapes, now.Shapes)
	if hasOtherShapes || !maps.Equal(f.Links, now.Links) {
		parts = append(parts, OtherLinks)
	}
	if p.HasOtherFaults || !slices.EqualFunc(f.Injections, now.Injections, f.isSameInjection) {
		parts = append(parts, OtherFaults)
	}
	if !maps.Equal(f.Bounds, now.Bounds) {
		parts = append(parts, OtherBounds)
	}
	return parts
}

// isSameInjection reports whether a recorded injection does what today's does, at the same time.
func (f PlanFile) isSameInjection(was, is PlannedInjection) bool {
	switch {
	case was.Fault != is.Fault, was.From != is.From, was.To != is.To, triggerOf(was) != triggerOf(is):
		return false
	case f.IsOfThisVersion(): // the same code has the same effect
		return true
	case was.Effect == "": // only the name says what it did
		return was.Name == is.Name || was.Name == f.formerName(is)
	}
	return was.Effect == is.Effect && was.Queue == is.Queue
}

// formerName returns the name that efff503f gave to an injection of the same effect. That of a partial partition was
// reworded, but the fault changed only for a target that does not lead.
func (f PlanFile) formerName(s PlannedInjection) string {
	cut := "cut " + strings.Join(f.Flags["leader"], ",")
	trigger, ok := strings.CutSuffix(s.Name, cut+" and the leader (or a follower, if it leads) from each other")
	if !ok {
		return s.Name
	}
	return trigger + cut + " and one follower from each other"
}

// triggerOf returns the condition that the injection waits for, or "". [reckon.Once] puts it before the name.
func triggerOf(s PlannedInjection) string {
	if trigger, _, _ := strings.Cut(s.Name, ": "); strings.HasPrefix(trigger, "once ") {
		return trigger
	}
	return ""
}
