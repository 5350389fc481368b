package judge

import (
	"context"
	"iter"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// distrustChangeLog makes the checks report only those violations that show without the change log too.
func distrustChangeLog(checks []reckon.Check) []reckon.Check {
	checks = slices.Clone(checks)
	for i, c := range checks {
		checks[i].Run = func(ctx context.Context, h *reckon.History) check.Result {
			return unlessSpliced(c.Run(ctx, h), func() check.Result { return runWithoutLog(ctx, c, h) })
		}
		if c.RunStreamed != nil {
			checks[i].RunStreamed = func(in check.Recording) check.Result {
				return unlessSpliced(c.RunStreamed(in), func() check.Result { return c.RunStreamed(logless{in}) })
			}
		}
	}
	return checks
}

// runWithoutLog runs the check on the answers alone. Only the final reads can then show that a write was lost.
func runWithoutLog(ctx context.Context, c reckon.Check, h *reckon.History) check.Result {
	answers := *h
	answers.Changes = nil
	answers.Events = withoutCollection(h.Events)
	if c.Kind == check.KindDurable {
		if lost := check.LostUpdate(answers.Unpacked()); lost.Verdict == check.Invalid {
			return lost
		}
	}
	return c.Run(ctx, &answers)
}

// unlessSpliced returns r, unless it is a violation. It then returns the violation that the check finds without the
// change log, or Unknown.
func unlessSpliced(r check.Result, withoutLog func() check.Result) check.Result {
	if r.Verdict != check.Invalid {
		return r
	}
	if again := withoutLog(); again.Verdict == check.Invalid {
		return again
	}
	return splicedResult(r)
}

// splicedResult replaces a violation that rests on a spliced change log.
func splicedResult(r check.Result) check.Result {
	const why = "the store's history was collected from several nodes, whose data differs"
	return check.Result{Name: r.Name, Detail: why}
}

func withoutCollection(events []history.Event) []history.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return e.Kind == history.Collected })
}

// logless is a recording without its change log.
type logless struct{ check.Recording }

func (logless) Changes() iter.Seq[*history.Change] { return func(func(*history.Change) bool) {} }

func (l logless) Events() []history.Event { return withoutCollection(l.Recording.Events()) }

// OneClock passes the optional method of a check.Recording on.
func (l logless) OneClock() bool {
	timed, ok := l.Recording.(interface{ OneClock() bool })
	return ok && timed.OneClock()
}
