package compare

import (
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// Conditions returns what sets the run's experiment apart. Of a run that was not read from a record, only the kind of
// its load is known.
func (r Run) Conditions() conditions.Conditions {
	if r.conditions == nil {
		flags := plan.Flags{"arrival-process": {r.Axes["--arrival-process"]}}
		return conditions.Conditions{ClosedLoop: conditions.IsClosedLoop(flags)}
	}
	return *r.conditions
}

// Setup returns the conditions that the run's summary has.
func (r Run) Setup() results.Setup { return r.Conditions().Setup }

// CongestionControl returns the one that the run's TCP had, or "" if that is not known.
func (r Run) CongestionControl() string { return r.Conditions().CongestionControl }
