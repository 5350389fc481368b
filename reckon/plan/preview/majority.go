package preview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// majorityWarnings returns the text of checkMajority for a plan that CheckOverlaps may have let pass.
func majorityWarnings(p *plan.Plan) []string {
	if !hasCombinedFaults(p) {
		return nil
	}
	if err := checkMajority(p, timedInjections, 0); err != nil {
		return []string{err.Error()}
	}
	return nil
}

// checkMajority returns an error if the cluster loses its majority only because entries of a timeline have their
// default length. It compares the injections with ones in which those entries end before the next one begins.
func checkMajority(p *plan.Plan, injectionsOf func(*plan.Plan) []plan.Injection, favourite int) (err error) {
	if p.Setting.Leaderless || p.Options.FaultFor != nil {
		return nil
	}
	injections := injectionsOf(p)
	shortened := shortenDefaults(p, injections)
	if len(shortened) == 0 {
		return nil
	}
	keepsMajority := map[time.Duration]bool{}
	replayElecting(p, favourite, injections, func(m *model, from, _ time.Duration) {
		keepsMajority[from] = m.leader() != ""
	})
	replayElecting(p, favourite, injectionsOf(p), func(m *model, from, _ time.Duration) {
		if err != nil || !keepsMajority[from] || m.leader() != "" {
			return
		}
		for _, index := range slices.Sorted(maps.Keys(m.disrupts)) {
			if s, ok := shortened[index]; ok && m.disrupts[index] && s.From < from {
				err = fmt.Errorf("--faults, entry %d: %s lasts %v by default, "+
					"so the faults overlap and the majority is lost at %v; give the entries a length, such as for=%v",
					s.Entry, s.Fault, (s.To - s.From).Round(time.Millisecond), from.Round(time.Millisecond),
					max((from-s.From)/2, time.Millisecond).Round(time.Millisecond))
				return
			}
		}
	})
	return err
}

// timedInjections plans the injections again, in order of time. It leaves out the queues that wait for a condition.
func timedInjections(p *plan.Plan) []plan.Injection {
	all := p.NewInjections()
	waits := map[string]bool{}
	for _, s := range all {
		waits[s.Queue] = waits[s.Queue] || !s.Once.None()
	}
	slices.SortStableFunc(all, func(a, b plan.Injection) int { return cmp.Compare(a.From, b.From) })
	return slices.DeleteFunc(all, func(s plan.Injection) bool { return waits[s.Queue] })
}

// shortenDefaults ends each entry without a length halfway to the next injection, if it would overlap that. The
// injections are in order of time. It returns the changed ones as they were, by their Index. It leaves alone faults
// such as rolling, whose length is not that of one injection.
func shortenDefaults(p *plan.Plan, planned []plan.Injection) map[int]plan.Injection {
	injections := map[int]int{}  // by entry
	repetitions := map[int]int{} // after the first
	for _, s := range planned {
		injections[s.Entry]++
		if s.Punctual {
			repetitions[s.Entry]++
		}
	}
	changed := map[int]plan.Injection{}
	next := p.Options.Duration
	for i, s := range slices.Backward(planned) {
		if i+1 < len(planned) && planned[i+1].From > s.From {
			next = planned[i+1].From
		}
		entry, ok := entryOf(p, s)
		isWhole := injections[s.Entry] == repetitions[s.Entry]+1
		if ok && !entry.HasLength && isWhole && next < s.To {
			changed[s.Index] = s
			planned[i].To = (s.From + next) / 2
		}
	}
	return changed
}
