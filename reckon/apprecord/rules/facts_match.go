package rules

import (
	"cmp"
	"slices"
	"strings"
)

// match returns the tenure that stands for each expected holding, or nil. Each of held stands for one at most.
//
// IDs change and leadership moves. So a tenure need only match the pattern, and may belong to another instance. The
// closest pairs are matched first, so that the instance that has lost something is the one left without.
func (t *Tracker) match(expected []expectedHolding, held []tenure) []*tenure {
	found := make([]*tenure, len(expected))
	taken := make([]bool, len(held))
	order := make([]int, len(expected))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(strings.Count(expected[a].pattern, wildcard), strings.Count(expected[b].pattern, wildcard))
	})
	// pair matches the holdings that have the same bucket, if the tenure's name fits.
	pair := func(bucket func(name string) string, fits func(e expectedHolding, n tenure) bool) {
		for _, mayMove := range []bool{false, true} {
			key := func(instance string, kind kind, name string) laneKey {
				if mayMove {
					instance = anyInstance
				}
				return laneKey{instance, class{kind, bucket(name)}}
			}
			free := map[laneKey][]int{}
			for i, n := range held {
				if k := key(n.instance, n.kind, n.keys.Key); !taken[i] {
					free[k] = append(free[k], i)
				}
			}
			order = slices.DeleteFunc(order, func(i int) bool {
				e := expected[i]
				k := key(e.instance, e.kind, cmp.Or(e.keys.Key, e.pattern))
				at := slices.IndexFunc(free[k], func(n int) bool { return fits(e, held[n]) })
				if at < 0 || (mayMove && e.pinned) {
					return false
				}
				n := free[k][at]
				free[k][at] = free[k][0]
				found[i] = &held[n]
				taken[n] = true
				free[k] = free[k][1:]
				return true
			})
		}
	}
	all := func(string) string { return "" }
	pair(func(name string) string { return name }, func(expectedHolding, tenure) bool { return true })
	pair(all, func(e expectedHolding, n tenure) bool { return matches(e.pattern, n.keys.Key) })
	pair(all, func(e expectedHolding, n tenure) bool { return t.isLike(class{e.kind, e.pattern}, n.keys.Key) })
	return found
}

const anyInstance = ""

// isLike reports whether the name belongs to the class, also if it has an ID that was not known at the baseline.
func (t *Tracker) isLike(c class, name string) bool {
	return matches(c.pattern, name) || matches(c.pattern, t.classOf(c.kind, name).pattern)
}
