package summary

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// StillHeld returns the index of another fault that kept all members stopped by fault i down after that fault was
// healed. held is false if there is none.
func StillHeld(s results.Summary, i int) (by int, held bool) {
	k := s.Injections[i]
	if k.Stops() == nil || k.Healed == nil {
		return 0, false
	}
	for _, j := range s.Injected() {
		other := s.Injections[j]
		if j == i || *other.Acted > *k.Healed {
			continue
		}
		spares := func(m string) bool { return !slices.Contains(other.Stops(), m) }
		holdsAll := other.Stops() != nil && !slices.ContainsFunc(k.Stops(), spares)
		outlasts := other.Healed == nil || *other.Healed > *k.Healed+results.JustThen
		if holdsAll && outlasts && other.Action.Undone() == k.Action.Undone() {
			return j, true
		}
	}
	return 0, false
}

// strayAnswerMargin is how soon after an answer, in seconds, a member must be down again for it to be a stray one.
const strayAnswerMargin = 0.05

// ServedAgain returns when members were seen to serve after the heal of fault i. It omits members that the load shows
// to have served before the heal. A stray answer, after which the member is down again at once, does not count.
func ServedAgain(s results.Summary, i int) (all []results.ServedAgain) {
	k := s.Injections[i]
	if _, held := StillHeld(s, i); held {
		return nil
	}
	for _, m := range k.Served {
		index := slices.IndexFunc(s.Outages.Members, func(p results.Part) bool { return p.Name == m.Member })
		if index < 0 || k.Healed == nil || s.Kubernetes != nil {
			all = append(all, m)
			continue
		}
		p := s.Outages.Members[index]
		spansHeal := func(o [2]float64) bool { return o[0] < m.At && *k.Healed <= o[1] }
		down := slices.Contains(k.Stops(), m.Member) ||
			slices.ContainsFunc(slices.Concat(p.Outages, p.Possible), spansHeal)
		hitAgain := slices.ContainsFunc(s.Injected(), func(j int) bool { // hit again, so the answer was not a stray one
			return *k.Healed < *s.Injections[j].Acted && math.Abs(*s.Injections[j].Acted-m.At) < results.JustThen
		})
		m.After = min(m.After, max(0, m.At-*k.Healed)) // a heal of several steps counts from its last
		for _, o := range p.Outages {
			if soon := m.At + strayAnswerMargin; o[0] < soon && soon < o[1] && !hitAgain {
				m.At, m.After = o[1], m.After+o[1]-m.At
				down = down && o[1] < s.LoadEnd
			}
		}
		if down {
			all = append(all, m)
		}
	}
	return all
}
