package foreign

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

// A search that fails has tried every order of all that came before, though what contradicts is mostly
// a few operations beside each other. So once it has not come further for a while, those are tried
// alone: if no value before them explains them, no order of the whole does.

// stalled is after how many steps without progress that is tried; each time it takes eight times as many.
const stalled = 1 << 14

// windows are the numbers of operations that are tried alone.
var windows = []int{32, 256, 2048}

// hopeless reports whether some operations alone show that no order reaches the end of an operation
// at this instant. Where it reports false there may be one, or none.
func (s *search) hopeless(end int64, until time.Time) bool {
	return slices.ContainsFunc(windows, func(size int) bool { return s.contradicts(end, size, until) })
}

// contradicts tries the last operations, so many, that were called up to the instant at which one
// ended. Others that were under way may have taken effect before them, after them, or never.
func (s *search) contradicts(end int64, size int, until time.Time) bool {
	called := s.ops
	if i := slices.IndexFunc(s.ops, func(o Op) bool { return o.Call > end }); i >= 0 {
		called = s.ops[:i]
	}
	if len(called) <= size {
		return false // the search itself tries all
	}
	from := called[len(called)-size].Call
	var part []Op
	begins := map[string]bool{"\x00": true} // a value that nobody finds
	for _, o := range called {
		switch {
		case o.Do == "append":
			return false // any text may have been there before
		case !o.Unknown && o.End < from:
			continue
		case o.Call < from || o.End > end:
			if o.Do == "read" || o.Unmatched {
				continue
			}
			o.Unknown = true
		}
		switch o.Do {
		case "read":
			begins[o.Value] = true
		case "cas":
			begins[o.From] = true
		}
		part = append(part, o)
	}
	for value := range begins {
		if newSearch(slices.Clone(part)).run(value, min(time.Second, time.Until(until))) != check.Invalid {
			return false
		}
	}
	return true
}
