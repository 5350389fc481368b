package expect

import (
	"slices"
	"sort"
)

// A span is the byte range [lo, hi).
type span struct{ lo, hi int64 }

// spans is a sorted set of ranges that neither overlap nor touch.
type spans []span

// add adds [lo, hi), and merges it with the spans that it overlaps or touches.
func (s *spans) add(lo, hi int64) {
	if lo >= hi {
		return
	}
	i := sort.Search(len(*s), func(i int) bool { return (*s)[i].hi >= lo })
	j := i
	for ; j < len(*s) && (*s)[j].lo <= hi; j++ {
		lo = min(lo, (*s)[j].lo)
		hi = max(hi, (*s)[j].hi)
	}
	*s = append((*s)[:i], append(spans{{lo, hi}}, (*s)[j:]...)...)
}

// remove removes what lies in [lo, hi).
func (s *spans) remove(lo, hi int64) {
	var kept spans
	i := sort.Search(len(*s), func(i int) bool { return (*s)[i].hi > lo })
	j := i
	for ; j < len(*s) && (*s)[j].lo < hi; j++ {
		x := (*s)[j]
		if x.lo < lo {
			kept = append(kept, span{x.lo, lo})
		}
		if hi < x.hi {
			kept = append(kept, span{hi, x.hi})
		}
	}
	*s = slices.Replace(*s, i, j, kept...)
}

// truncate removes everything from offset size on.
func (s *spans) truncate(size int64) {
	if n := len(*s); n > 0 && (*s)[n-1].hi > size {
		s.remove(size, (*s)[n-1].hi)
	}
}

// intersect returns the parts of the spans that lie in [lo, hi).
func (s spans) intersect(lo, hi int64) (all spans) {
	for i := sort.Search(len(s), func(i int) bool { return s[i].hi > lo }); i < len(s) && s[i].lo < hi; i++ {
		all = append(all, span{max(lo, s[i].lo), min(hi, s[i].hi)})
	}
	return all
}
