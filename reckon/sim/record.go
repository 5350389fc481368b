package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Verdicts judges the history by the plan's checks and by the invariants.
func (s *Simulation) Verdicts(ctx context.Context) []check.Result {
	return Judge(ctx, s.plan, &s.History)
}

// Judge judges a simulated history by the plan's checks and by the invariants.
func Judge(ctx context.Context, p *plan.Plan, h *history.History) (all []check.Result) {
	run := func(c reckon.Check) check.Result {
		r := c.Run(ctx, h)
		r = c.Label(r)
		return r
	}
	for _, c := range p.Checks() {
		all = append(all, run(c))
	}
	for _, c := range p.OptionalChecks() {
		if r := run(c); r.Verdict != check.Unknown {
			all = append(all, r)
		}
	}
	return append(all, check.Invariants(h))
}

// Stream gives the recorder operations, and the store's account of its past, as they come, and keeps none
// of them: they are most of a long run. Record then gives it the rest. The simulation ends at the first
// error.
func (s *Simulation) Stream(rec history.Recorder) {
	s.Ended = func(op history.Op) {
		s.counts.Ops++
		if err := rec.Op(op); err != nil {
			s.Loop.Fail(err)
		}
	}
	s.change = func(c history.Change) {
		s.counts.Changes++
		if err := rec.Change(c); err != nil {
			s.Loop.Fail(err)
		}
	}
}

// Record gives the recorder all that the simulation recorded.
func (s *Simulation) Record(rec history.Recorder) error { return Record(&s.History, rec) }

// Record gives the recorder a whole history.
func Record(h *history.History, rec history.Recorder) error {
	events := slices.Clone(h.Events)
	slices.SortStableFunc(events, func(a, b history.Event) int { return int(a.At - b.At) })
	err := eachOf(events, rec.Event)
	for _, o := range h.Each() {
		if err == nil {
			err = rec.Op(*o)
		}
	}
	if err == nil {
		err = eachOf(h.Changes, rec.Change)
	}
	if err == nil {
		err = eachOf(h.Notices, func(n history.Notice) error {
			line, _ := json.Marshal(n) // strings and numbers always marshal
			return rec.Notices(append(line, '\n'))
		})
	}
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	return nil
}

func eachOf[T any](all []T, record func(T) error) error {
	for _, x := range all {
		if err := record(x); err != nil {
			return err
		}
	}
	return nil
}
