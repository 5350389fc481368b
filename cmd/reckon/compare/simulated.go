package compare

import (
	"errors"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// checkSidesDiffer refuses sides that differ only in what the simulator leaves out of their configuration files. Their
// comparison would find no difference, and pass any gate. a and b are the plans of the sides.
func (r *pairedRuns) checkSidesDiffer(a, b *plan.Plan) error {
	if !r.Simulated || r.Sides[0].String() == r.Sides[1].String() || !r.sameSimulation(a, b) {
		return nil
	}
	if (r.leavesOut(0, a) || r.leavesOut(1, b)) && !r.sameRealRuns() {
		return errors.New("--simulate: the sides differ only in settings that the simulator does not model; " +
			"leave out --simulate to compare them on real clusters")
	}
	return nil
}

// leavesOut reports whether the side's simulated plan lacks a setting of its configuration file.
func (r *pairedRuns) leavesOut(side int, simulated *plan.Plan) bool {
	if simulated.Import == nil {
		return false
	}
	actual, err := plan.New(r.arguments(side))
	return err != nil || !maps.EqualFunc(actual.Import.FlagsBefore, simulated.Import.FlagsBefore, slices.Equal) ||
		!slices.Equal(actual.Flags[storeFlags], simulated.Flags[storeFlags])
}

// sameRealRuns reports whether the sides would be the same on real clusters too, as with two copies of one file.
func (r *pairedRuns) sameRealRuns() bool {
	a, errA := plan.New(r.arguments(0))
	b, errB := plan.New(r.arguments(1))
	return errA == nil && errB == nil && samePlans(a, b)
}

// samePlans reports whether the plans have the same arguments and flags, apart from the seed and the ignored flags.
func samePlans(a, b *plan.Plan, ignored ...string) bool {
	compared := func(p *plan.Plan) plan.Flags {
		flags := maps.Clone(p.Flags)
		maps.DeleteFunc(flags, func(name string, _ []string) bool {
			return name == "seed" || slices.Contains(ignored, name)
		})
		return flags
	}
	return a.Args == b.Args && maps.EqualFunc(compared(a), compared(b), slices.Equal)
}

// storeFlags is the flag that has the store's own settings.
const storeFlags = "etcd-flag"

// sameSimulation reports whether the plans simulate the same. It compares the stores and not their flags, because a
// file may spell out a default.
func (r *pairedRuns) sameSimulation(a, b *plan.Plan) bool {
	return samePlans(a, b, storeFlags) && r.simulator.HaveSameStore(a, b)
}
