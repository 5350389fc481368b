package resultstest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// joinPieces joins the first two outages that belong together, until there are no such two.
func joinPieces(all []away, ops []*history.Op, keepsApart func(between away) bool) []away {
	previous := -1
	for i, a := range all {
		if !a.outage {
			continue
		}
		if previous >= 0 {
			first := all[previous]
			both := answerPattern(ops, first.from, a.to)
			lostHalf := strings.Count(both, "-") >= strings.Count(both, "+")
			hasTenInARow := strings.Contains(answerPattern(ops, first.to, a.from), strings.Repeat("+", 10))
			if lostHalf && !hasTenInARow && !keepsApart(away{from: first.to, to: a.from}) {
				a.from = first.from
				return joinPieces(slices.Replace(all, previous, i+1, a), ops, keepsApart)
			}
		}
		previous = i
	}
	return all
}

// recoveredUntilFault reports whether at least half of the operations of that time were answered, and a fault began in
// it, or within half a second after it, while no other was active. Faults of less than half a second do not count.
func (rc *recount) recoveredUntilFault(between away, ops []*history.Op) bool {
	pattern := answerPattern(ops, between.from, between.to)
	if strings.Count(pattern, "-") > strings.Count(pattern, "+") {
		return false
	}
	faults := slices.DeleteFunc(slices.Collect(maps.Values(rc.injections)), func(k *recountedInjection) bool {
		return rc.until(k)-k.acted < time.Second/2
	})
	for _, k := range faults {
		isNew := between.from <= k.acted && k.acted <= between.to+time.Second/2
		for _, other := range faults {
			if other.acted < k.acted && k.acted <= rc.until(other) {
				isNew = false
			}
		}
		if isNew {
			return true
		}
	}
	return false
}

// answerPattern returns a sign for each operation of that time, in order: + if it was answered, and - if not. An
// answered one does not count as "in a row" with others if a lost one has the same turn.
func answerPattern(ops []*history.Op, from, to time.Duration) string {
	ops = slices.DeleteFunc(slices.Clone(ops), func(o *history.Op) bool { return turn(o) < from || turn(o) >= to })
	slices.SortStableFunc(ops, func(a, b *history.Op) int { return cmp.Compare(turn(a), turn(b)) })
	lostAt := map[time.Duration]bool{}
	for _, o := range ops {
		lostAt[turn(o)] = lostAt[turn(o)] || !wasAnswered(o)
	}
	var pattern strings.Builder
	for _, o := range ops {
		switch {
		case !wasAnswered(o):
			pattern.WriteString("-")
		case lostAt[turn(o)]:
			pattern.WriteString(" + ")
		default:
			pattern.WriteString("+")
		}
	}
	return pattern.String()
}
