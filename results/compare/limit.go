package compare

import (
	"fmt"
	"math"
	"time"

	"github.com/reckon-bench/reckon/results/archive"
)

// applyCommonLimit applies the strictest SLO latency limit of the cell's runs to all of them. A run's limit follows
// from its own usual latency, so a slow side would otherwise be judged more leniently. Values that cannot be recomputed
// are not compared, and the note says so.
func (c *Cell) applyCommonLimit() (note string) {
	least, same := math.Inf(1), true
	all := append(append([]Run{}, c.Runs[0]...), c.Runs[1]...)
	for _, r := range all {
		if r.limit > 0 {
			same = same && (math.IsInf(least, 1) || r.limit == least)
			least = min(least, r.limit)
		}
	}
	if same {
		return ""
	}
	for _, r := range all {
		if r.limit <= 0 || r.limit == least {
			continue
		}
		o, err := archive.Within(r.Dir, time.Duration(least*float64(time.Millisecond)))
		for _, m := range measures {
			if !m.ByLimit {
				continue
			}
			delete(r.Values, m.Name)
			if v, _ := m.Of(o); err == nil && !math.IsNaN(v) {
				r.Values[m.Name] = v
			}
		}
		if err != nil {
			note = fmt.Sprintf("operations within SLO of %s are not compared: they had another limit, and could not be judged again: %v", r.Dir, err)
		}
	}
	return note
}
