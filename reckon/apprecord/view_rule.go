package apprecord

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// viewCompared is the step of a Comparison's event.
const viewCompared = history.Step("view")

// A ViewComparison says how an instance's view differed from the one after its restart.
type ViewComparison struct {
	Instance       string
	Stale, Missing int    // the lines that only the old view had, and that only the fresh one had
	Obstacle       string // why the views prove nothing; "" if they do
	Unaltered      bool   // --app-change altered no view, although it had in the survey
}

func (c ViewComparison) differs() bool { return c.Stale+c.Missing > 0 }

// Event returns the comparison as it is recorded.
func (c ViewComparison) Event() history.Event {
	e := New(viewCompared, c.Instance, c.Obstacle)
	e.Data = map[string]float64{"stale": float64(c.Stale), "missing": float64(c.Missing)}
	if c.Unaltered {
		e.Data["unaltered"] = 1
	}
	return e
}

func comparisonOf(e history.Event) ViewComparison {
	return ViewComparison{e.Subject, int(e.Data["stale"]), int(e.Data["missing"]), e.Detail, e.Data["unaltered"] == 1}
}

// JudgeViews returns the events of the rule view, or nil if the run compared no view.
func JudgeViews(events []history.Event) (derived []history.Event) {
	var comparisons []history.Event
	for _, e := range events {
		if e.Kind == Kind && e.Step == viewCompared {
			comparisons = append(comparisons, e)
		}
	}
	if len(comparisons) == 0 {
		return nil
	}
	f := findingOf(comparisons)
	if derived = f.Events(); f.Outcome == RuleUnchecked { // a drill repeats such a scenario
		derived = append(derived, New(Stalled, string(f.Rule), f.Detail))
	}
	for i := range derived {
		derived[i].At = comparisons[len(comparisons)-1].At
	}
	return derived
}

func findingOf(comparisons []history.Event) Finding {
	f := View.Kept()
	var problems []Problem
	for _, e := range comparisons {
		switch c := comparisonOf(e); {
		case c.Obstacle != "":
			f = View.Unchecked(c.Instance + ": " + c.Obstacle)
		case c.differs(), c.Unaltered:
			text := fmt.Sprintf("a restart changed its view: lines removed %d, added %d", c.Stale, c.Missing)
			if !c.differs() {
				text = "--app-change altered its view in the survey, but not here, even after a restart"
			}
			problems = append(problems, Problem{
				Instance: c.Instance, What: "kept a stale view", Evidence: []Evidence{{At: e.At, Text: text}},
			})
		default:
			f.Covered = append(f.Covered, c.Instance)
		}
	}
	if len(problems) > 0 {
		return View.Judge(problems...)
	}
	return f
}
