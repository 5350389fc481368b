package summary

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// StillHeld returns the index of another fault that kept all members stopped by fault i down after that fault was
// healed. held is false if there is none.
func StillHeld(s results.Summary, i int) (by int, held bool) {
	k := s.Strikes[i]
	if k.Stops() == nil || k.Healed == nil {
		return 0, false
	}
	for _, j := range Acted(s) {
		other := s.Strikes[j]
		if j == i || *other.Acted > *k.Healed {
			continue
		}
		free := func(m string) bool { return !slices.Contains(other.Stops(), m) }
		longer := other.Healed == nil || *other.Healed > *k.Healed+results.JustThen
		if longer && other.Stops() != nil && !slices.ContainsFunc(k.Stops(), free) && other.Did.Undone() == k.Did.Undone() {
			return j, true
		}
	}
	return 0, false
}

// ServedAgain returns when members were seen to serve after the heal of fault i. It omits members that the load shows
// to have served before the heal. A stray answer, after which the member is down again at once, does not count.
func ServedAgain(s results.Summary, i int) (all []results.ServedAgain) {
	k := s.Strikes[i]
	if _, held := StillHeld(s, i); held {
		return nil
	}
	for _, m := range k.Served {
		at := slices.IndexFunc(s.Outages.Members, func(p results.Part) bool { return p.Name == m.Member })
		if at < 0 || k.Healed == nil || s.Kubernetes != nil {
			all = append(all, m)
			continue
		}
		p := s.Outages.Members[at]
		down := slices.Contains(k.Stops(), m.Member) ||
			slices.ContainsFunc(slices.Concat(p.Outages, p.Possible), func(o [2]float64) bool { return o[0] < m.At && *k.Healed <= o[1] })
		struck := slices.ContainsFunc(Acted(s), func(j int) bool { // hit again, so the answer was not a stray one
			return *k.Healed < *s.Strikes[j].Acted && math.Abs(*s.Strikes[j].Acted-m.At) < results.JustThen
		})
		m.After = min(m.After, max(0, m.At-*k.Healed)) // a heal of several steps counts from its last
		for _, o := range p.Outages {
			if o[0] < m.At+0.05 && m.At+0.05 < o[1] && !struck {
				m.At, m.After, down = o[1], m.After+o[1]-m.At, down && o[1] < s.LoadEnd
			}
		}
		if down {
			all = append(all, m)
		}
	}
	return all
}
