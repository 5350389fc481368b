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
func (h *Shrinker) Reduce(s Scenario) (Scenario, int, error) {
	w, failure := h.first(&s)
	if failure == nil {
		return s, h.tries, errSound
	}
	h.name, s.Finds = failure.Name, failure.Name
	s = h.end(s, w, failure)
	for size := -1; size != weight(s) && !h.isStopped(); {
		size = weight(s)
		for _, pass := range passes {
			s = pass(h, s)
		}
		if h.Progress != nil {
			h.Progress(fmt.Sprintf("%d faults, %d operations, %d members after %d runs", len(s.Timeline), count(s), s.Cluster.Members, h.tries))
		}
	}
	s.Brief = false
	return s, h.tries, nil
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

func (h *Shrinker) isStopped() bool { return h.Stop != nil && h.Stop() }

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
func (h *Shrinker) first(s *Scenario) (w *world.World, f *world.Failure) {
	h.tries = 0
	for _, seed := range seeds(s) {
		try := *s
		try.Seed = seed
		h.tries++
		in, found := run(try)
		if found != nil && (f == nil || found.Name == s.Finds) {
			w, f = in, found
			s.Seed = seed
		}
		if s.Finds == "" || f != nil && f.Name == s.Finds {
			break
		}
	}
	return w, f
}

// fails reports whether the scenario fails in the same way, and gives it the seed by which it does.
func (h *Shrinker) fails(s *Scenario) bool {
	if s.Validate() != nil {
		return false
	}
	for _, seed := range seeds(s) {
		if h.isStopped() {
			return false
		}
		h.tries++
		try := *s
		try.Seed = seed
		if _, f := run(try); f != nil && f.Name == h.name {
			s.Seed = seed
			return true
		}
	}
	return false
}

// try returns the changed scenario where it still fails, and the old one where it does not.
func (h *Shrinker) try(s Scenario, change func(*Scenario)) Scenario {
	changed := s
	changed.Timeline = slices.Clone(s.Timeline)
	changed.Operations = slices.Clone(s.Operations)
	change(&changed)
	if !reflect.DeepEqual(changed, s) && h.fails(&changed) {
		return changed
	}
	return s
}

// end cuts off what comes after the failure, where an invariant was violated during the load.
func (h *Shrinker) end(s Scenario, w *world.World, f *world.Failure) Scenario {
	start, loaded := w.History.PhaseStart("load")
	if _, ended := w.History.PhaseStart("drain"); !loaded || ended || f.At <= start {
		return s
	}
	return h.try(s, func(s *Scenario) {
		s.Brief = true
		s.Lasts = f.At - start + 1
		s.Timeline = slices.DeleteFunc(s.Timeline, func(e Entry) bool { return e.At >= s.Lasts })
	})
}

// fewer keeps as few of n things as the failure needs, for so many tries at most in all.
func (h *Shrinker) fewer(s Scenario, n, most int, only func(s *Scenario, keep []int)) Scenario {
	simplify.Minimize(n, func(keep []int) bool {
		if h.tries >= most {
			return false
		}
		c := s
		only(&c, keep)
		if !h.fails(&c) {
			return false
		}
		s = c
		return true
	})
	return s
}

func (h *Shrinker) fewerInjections(s Scenario) Scenario {
	return h.fewer(s, len(s.Timeline), math.MaxInt, func(c *Scenario, keep []int) { c.Timeline = simplify.Pick(s.Timeline, keep) })
}

// A list of operations is easier to read than a load that is drawn only while it is short, and long
// ones take long to reduce.
const (
	shortList = 20
	listTries = 400
)

// listDrawnLoad turns a drawn load into a list of operations, where few of them are enough.
func (h *Shrinker) listDrawnLoad(s Scenario) Scenario {
	if s.Load == nil {
		return s
	}
	list := h.try(s, func(s *Scenario) { *s = s.Listed() })
	if list.Load == nil {
		if list = h.operations(list, h.tries+listTries); len(list.Operations) <= shortList {
			return list
		}
	}
	return s
}

// fewerKeys leaves out all operations on some of the keys: most failures are about one.
func (h *Shrinker) fewerKeys(s Scenario) Scenario {
	var keys []string
	for _, o := range s.Operations {
		if !slices.Contains(keys, o.Key()) {
			keys = append(keys, o.Key())
		}
	}
	return h.fewer(s, len(keys), math.MaxInt, func(c *Scenario, keep []int) {
		left := simplify.Pick(keys, keep)
		c.Operations = slices.DeleteFunc(slices.Clone(c.Operations), func(o Operation) bool { return !slices.Contains(left, o.Key()) })
	})
}

func (h *Shrinker) fewerOperations(s Scenario) Scenario {
	if s.Load != nil {
		return s
	}
	return h.operations(s, math.MaxInt)
}

// operations leaves out operations, for so many tries at most in all.
func (h *Shrinker) operations(s Scenario, most int) Scenario {
	return h.fewer(s, len(s.Operations), most, func(c *Scenario, keep []int) { c.Operations = simplify.Pick(s.Operations, keep) })
}
