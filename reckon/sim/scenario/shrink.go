package scenario

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// The code in shrink*.go reduces a scenario that fails to a minimal one that still does: fewer injections, operations
// and members, earlier, with simpler values. It is delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input", 2002) over what the scenario decides, and not over its seed.

// A Shrinker reduces scenarios.
type Shrinker struct {
	// Stop reports whether time is up; what has been reached by then counts. Nil: there is enough.
	Stop func() bool
	// Progress gets a line about each pass over the scenario. Nil: nobody reads it.
	Progress func(string)

	name  string // of the failure
	tries int
}

// errSound is the error for a scenario that does not fail.
var errSound = errors.New("the scenario does not fail")

// Reduce returns the smallest scenario that it finds, and how many it tried. It fails as the given
// one does: by the same invariant or check, which is its Finds. Of several, that is the one that the given
// one names.
func (s *Shrinker) Reduce(scenario Scenario) (Scenario, int, error) {
	w, failure := s.first(&scenario)
	if failure == nil {
		return scenario, s.tries, errSound
	}
	s.name = failure.Name
	scenario.Finds = failure.Name
	scenario = s.end(scenario, w, failure)
	for size := -1; size != weight(scenario) && !s.isStopped(); {
		size = weight(scenario)
		for _, pass := range passes {
			scenario = pass(s, scenario)
		}
		if s.Progress != nil {
			s.Progress(fmt.Sprintf("%d faults, %d operations, %d members after %d runs", len(scenario.Timeline), count(scenario), scenario.Cluster.Members, s.tries))
		}
	}
	scenario.Brief = false
	return scenario, s.tries, nil
}

// passes are what is tried, again and again until nothing becomes simpler.
var passes = []func(*Shrinker, Scenario) Scenario{
	(*Shrinker).fewerKeys, (*Shrinker).fewerInjections, (*Shrinker).fewerMembers, (*Shrinker).simplerLoad, (*Shrinker).simplerCluster, (*Shrinker).listDrawnLoad,
	(*Shrinker).fewerOperations, (*Shrinker).fewerInjections, (*Shrinker).simplerInjections, (*Shrinker).earlier, (*Shrinker).rounder, (*Shrinker).plainer, (*Shrinker).anyMember,
}

func count(s Scenario) int {
	if s.Load != nil {
		return int(s.Load.Rate * s.Lasts.Seconds())
	}
	return len(s.Operations)
}

// weight is how much there is to read.
func weight(s Scenario) int { return len(s.Encode()) }

func (s *Shrinker) isStopped() bool { return s.Stop != nil && s.Stop() }

// run plays the scenario. A scenario that cannot be played has not failed.
func run(s Scenario) (*world.World, *world.Failure) {
	w, err := s.Run()
	var f *world.Failure
	if !errors.As(err, &f) {
		return w, nil
	}
	return w, f
}

// otherSeeds returns how many seeds are tried besides the scenario's own: a decision that is left out
// changes what is drawn for all others, so one seed alone would keep much that does not matter. Small
// scenarios take little time, so more are tried.
func otherSeeds(s *Scenario) uint64 {
	if s.Load == nil && len(s.Operations) < 50 {
		return 12
	}
	return 2
}

func seeds(s *Scenario) []uint64 {
	all := []uint64{s.Seed}
	for i := range otherSeeds(s) {
		if i+1 != s.Seed {
			all = append(all, i+1)
		}
	}
	return all
}

// first returns how the scenario fails: by what it names, where a seed shows that, and gives it that seed.
func (s *Shrinker) first(scenario *Scenario) (w *world.World, f *world.Failure) {
	s.tries = 0
	for _, seed := range seeds(scenario) {
		try := *scenario
		try.Seed = seed
		s.tries++
		in, found := run(try)
		if found != nil && (f == nil || found.Name == scenario.Finds) {
			w = in
			f = found
			scenario.Seed = seed
		}
		if scenario.Finds == "" || f != nil && f.Name == scenario.Finds {
			break
		}
	}
	return w, f
}

// fails reports whether the scenario fails in the same way, and gives it the seed by which it does.
func (s *Shrinker) fails(scenario *Scenario) bool {
	if scenario.Validate() != nil {
		return false
	}
	for _, seed := range seeds(scenario) {
		if s.isStopped() {
			return false
		}
		s.tries++
		try := *scenario
		try.Seed = seed
		if _, f := run(try); f != nil && f.Name == s.name {
			scenario.Seed = seed
			return true
		}
	}
	return false
}

// try returns the changed scenario where it still fails, and the old one where it does not.
func (s *Shrinker) try(scenario Scenario, change func(*Scenario)) Scenario {
	changed := scenario
	changed.Timeline = slices.Clone(scenario.Timeline)
	changed.Operations = slices.Clone(scenario.Operations)
	change(&changed)
	if !reflect.DeepEqual(changed, scenario) && s.fails(&changed) {
		return changed
	}
	return scenario
}

// end cuts off what comes after the failure, where an invariant was violated during the load.
func (s *Shrinker) end(scenario Scenario, w *world.World, f *world.Failure) Scenario {
	start, loaded := w.History.PhaseStart("load")
	if _, ended := w.History.PhaseStart("drain"); !loaded || ended || f.At <= start {
		return scenario
	}
	return s.try(scenario, func(scenario *Scenario) {
		scenario.Brief = true
		scenario.Lasts = f.At - start + 1
		scenario.Timeline = slices.DeleteFunc(scenario.Timeline, func(e Entry) bool { return e.At >= scenario.Lasts })
	})
}

// fewer keeps as few of n things as the failure needs, for so many tries at most in all.
func (s *Shrinker) fewer(scenario Scenario, n, most int, only func(scenario *Scenario, keep []int)) Scenario {
	simplify.Minimize(n, func(keep []int) bool {
		if s.tries >= most {
			return false
		}
		c := scenario
		only(&c, keep)
		if !s.fails(&c) {
			return false
		}
		scenario = c
		return true
	})
	return scenario
}

func (s *Shrinker) fewerInjections(scenario Scenario) Scenario {
	return s.fewer(scenario, len(scenario.Timeline), math.MaxInt, func(c *Scenario, keep []int) { c.Timeline = simplify.Pick(scenario.Timeline, keep) })
}

// A list of operations is easier to read than a load that is drawn only while it is short, and long
// ones take long to reduce.
const (
	shortList = 20
	listTries = 400
)

// listDrawnLoad turns a drawn load into a list of operations, where few of them are enough.
func (s *Shrinker) listDrawnLoad(scenario Scenario) Scenario {
	if scenario.Load == nil {
		return scenario
	}
	list := s.try(scenario, func(scenario *Scenario) { *scenario = scenario.Listed() })
	if list.Load == nil {
		if list = s.operations(list, s.tries+listTries); len(list.Operations) <= shortList {
			return list
		}
	}
	return scenario
}

// fewerKeys leaves out all operations on some of the keys: most failures are about one.
func (s *Shrinker) fewerKeys(scenario Scenario) Scenario {
	var keys []string
	for _, o := range scenario.Operations {
		if !slices.Contains(keys, o.Key()) {
			keys = append(keys, o.Key())
		}
	}
	return s.fewer(scenario, len(keys), math.MaxInt, func(c *Scenario, keep []int) {
		left := simplify.Pick(keys, keep)
		c.Operations = slices.DeleteFunc(slices.Clone(c.Operations), func(o Operation) bool { return !slices.Contains(left, o.Key()) })
	})
}

func (s *Shrinker) fewerOperations(scenario Scenario) Scenario {
	if scenario.Load != nil {
		return scenario
	}
	return s.operations(scenario, math.MaxInt)
}

// operations leaves out operations, for so many tries at most in all.
func (s *Shrinker) operations(scenario Scenario, most int) Scenario {
	return s.fewer(scenario, len(scenario.Operations), most, func(c *Scenario, keep []int) { c.Operations = simplify.Pick(scenario.Operations, keep) })
}
