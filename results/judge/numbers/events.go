package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func runPhases(r *record) []results.PhaseAt {
	out := []results.PhaseAt{}
	for _, e := range r.H.Events {
		if e.Kind == history.Phase {
			out = append(out, results.PhaseAt{Name: e.PhaseName(), At: r.Since(e.At)})
		}
	}
	return out
}

// settleTime returns how many seconds the store took to settle after the last heal, or nil if it did not settle. The
// heal may be long before the end of the load.
func settleTime(r *record, window faultWindow) *float64 {
	from := r.LoadEnd
	if window.faultTo >= 0 {
		from = window.faultTo
	}
	if at, settled := r.Settled(); settled {
		return new(Seconds(max(0, at-from)))
	}
	return nil
}

// typedCommands returns the commands that people ran on hosts, in the order in which they began.
func typedCommands(r *record) (all []results.Typed) {
	for _, e := range r.H.Events {
		if e.Kind != history.Typed {
			continue
		}
		took, status := e.Typed()
		all = append(all, results.Typed{
			At: r.Since(e.At - took), Took: took.Seconds(), Host: e.Subject, Command: e.Detail, Status: status,
		})
	}
	slices.SortStableFunc(all, func(a, b results.Typed) int { return cmp.Compare(a.At, b.At) })
	return all
}
