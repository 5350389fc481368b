package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

var minPhaseSeconds = replay.MinPhase.Seconds()

// byPhase returns a row like m for each phase. Its value adds up what lies within that phase.
func byPhase(m Measure, total func(Outcome, phase) float64) (all []Measure) {
	for _, p := range phases {
		row := m
		row.Name = m.Name + p.name
		row.Label = m.Name + p.label
		row.within = &p
		row.Control = p.index == 0
		row.needsFault = p.needsFault()
		if p != wholeLoad {
			row.Doc = ""
			row.Compared = false
		}
		row.of = func(o Outcome) (float64, int) {
			if p != wholeLoad && p.seconds(o) < minPhaseSeconds {
				return math.NaN(), 0
			}
			return total(o, p), 0
		}
		all = append(all, row)
	}
	return all
}

// endsLoad reports whether no other phase follows in the run.
func (p phase) endsLoad(o Outcome) bool {
	lengths := o.lengths()
	counts := func(seconds float64) bool { return seconds >= minPhaseSeconds }
	return p == wholeLoad || !slices.ContainsFunc(lengths[p.index+1:], counts)
}

func leaderChanges() []Measure {
	m := Measure{Name: LeaderChanges, kind: kindTimeoutCount, Quantity: LeaderChanges, Compared: true}
	return append(byPhase(m, countLeaderChanges), Measure{
		Name: "election rounds", Short: "elections", kind: kindTimeoutCount, Quantity: LeaderChanges,
		Doc:         "Raft terms that began, also those that nobody won; a failed pre-vote begins none",
		needs:       "a store with terms, and a leader at the start and at the end",
		needsLeader: true,
		of:          func(o Outcome) (float64, int) { return countTerms(o.Leaderships), 0 },
	})
}

// countTerms returns by how much the term rose. Only the terms of leaders are recorded, so it returns NaN unless a node
// led at both ends.
func countTerms(all []results.Leadership) (terms float64) {
	if len(all) == 0 || all[0].Node == "" || all[0].Term == 0 || all[len(all)-1].Node == "" {
		return math.NaN()
	}
	last := all[0].Term
	for _, next := range all[1:] {
		switch {
		case next.Node == "":
			continue
		case next.Rebuilt || next.Term < last: // a rebuilt cluster counts its terms again
			terms++
		default:
			terms += float64(next.Term - last)
		}
		last = next.Term
	}
	return terms
}

// countLeaderChanges counts changes in the warm-up and after the load too, as the whole run's count does.
func countLeaderChanges(o Outcome, p phase) float64 {
	if p == wholeLoad {
		return float64(o.Leaders.Changes)
	}
	never := new(math.Inf(1))
	starts := []float64{0, *cmp.Or(o.FaultFrom, never), *cmp.Or(o.FaultTo, never), *never}
	return float64(results.Leaders{List: o.Leaderships}.ChangesBetween(starts[p.index], starts[p.index+1]))
}
