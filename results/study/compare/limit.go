package compare

import (
	"fmt"
	"maps"
	"math"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// WithCommonSLO returns the runs as judged by the strictest SLO among them, and that limit in milliseconds; 0 if none
// has one. A run's SLO follows from its own usual latency, so a slow run would otherwise be judged more leniently.
// Values that cannot be recomputed are left out, and the warning says so.
func WithCommonSLO(runs []Run) (judged []Run, limit float64, warning string) {
	for _, r := range runs {
		if r.limit > 0 && (limit == 0 || r.limit < limit) {
			limit = r.limit
		}
	}
	judged = slices.Clone(runs)
	errs := make([]error, len(runs))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, r := range runs {
		if r.limit > limit {
			g.Go(func() error {
				errs[i] = judged[i].applySLO(limit)
				return nil
			})
		}
	}
	_ = g.Wait() // none returns an error
	for i, err := range errs {
		if err != nil {
			warning = fmt.Sprintf("operations within SLO of %s are not compared: "+
				"they had another limit, and could not be judged again: %v", runs[i].Dir, err)
		}
	}
	return judged, limit, warning
}

// applySLO recomputes the values that depend on the SLO, or removes them if that fails. Copies of r keep theirs.
func (r *Run) applySLO(ms float64) error {
	o, err := archive.Within(r.Dir, time.Duration(math.Round(ms*float64(time.Millisecond))))
	bySLO := slices.DeleteFunc(r.measures(), func(m measure.Measure) bool { return !m.ByLimit })
	if r.limit = ms; err == nil {
		r.outcome = &o
		r.setValues(bySLO...)
		if r.trim != nil {
			r.trim(r)
		}
		return nil
	}
	r.Values = maps.Clone(r.Values)
	for _, m := range bySLO {
		delete(r.Values, m.Name)
	}
	return err
}

// applyCommonLimit judges both sides by one SLO. Its results are those of WithCommonSLO.
func (c *Cell) applyCommonLimit() (limit float64, warning string) {
	all, limit, warning := WithCommonSLO(slices.Concat(c.Runs[0], c.Runs[1]))
	n := len(c.Runs[0])
	c.Runs = [2][]Run{all[:n:n], all[n:]}
	return limit, warning
}
