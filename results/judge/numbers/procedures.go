package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// The code in this file measures how long an operator's procedures took. Its times are in seconds of the load.

// A completion is what the record shows of a step's end. A procedure has the highest of its steps.
type completion int

const (
	completed   completion = iota
	notRecorded            // it was completed, but the record does not say when
	unfinished
)

// A procedureStep is one injection of a procedure.
type procedureStep struct {
	results.Injection
	isTurn     bool
	stopsNode  bool     // its node stays down until the planned heal
	work       *float64 // the seconds that the store worked for it, if it stops no node
	givenUpAt  float64  // when it was recorded as missed; 0 if it was not
	hasSettled bool     // the cluster did, after the load
	loadEnd    float64
}

// slowestProcedure returns an unfinished procedure, or else the longest. It returns nil if there is none, or if the
// record lacks the end of one.
func slowestProcedure(r *record, injections []results.Injection, hasSettled bool) (slowest *results.Procedure) {
	if r.Info.Session || r.Info.Elsewhere { // their waits are the user's, and no plan has them
		return nil
	}
	worst := completed
	for _, steps := range groupProcedures(readProcedureSteps(r, injections, hasSettled), len(r.Info.Nodes)) {
		if !slices.ContainsFunc(steps, procedureStep.wasTried) { // the run was interrupted before
			continue
		}
		seconds, state := procedureTime(steps)
		p := results.Procedure{Fault: steps[0].Fault, Took: stats.Round(1e3*seconds, 3), Unfinished: state == unfinished}
		if slowest == nil || cmp.Or(cmp.Compare(state, worst), cmp.Compare(p.Took, slowest.Took)) > 0 {
			slowest = &p
			worst = state
		}
	}
	if worst == notRecorded {
		return nil
	}
	return slowest
}

// readProcedureSteps returns the planned injections of all procedures, in the order of their numbers.
func readProcedureSteps(r *record, injections []results.Injection, hasSettled bool) (all []procedureStep) {
	places := map[int]int{} // in all, by the injection's number
	for n, planned := range r.Info.Planned {
		if trait.Has(planned.Fault, reckon.Procedure) {
			places[n] = len(all)
			all = append(all, procedureStep{
				Injection: injections[n], isTurn: planned.IsTurn, hasSettled: hasSettled, loadEnd: r.Since(r.LoadEnd),
			})
		}
	}
	if all == nil {
		return nil
	}
	for _, e := range r.H.Events {
		n, isNumbered := e.InjectionNumber()
		place, isStep := places[n]
		if !isNumbered || !isStep {
			continue
		}
		switch took, hasWork := e.Work(); {
		case hasWork:
			all[place].work = new(took.Seconds())
		case e.Kind == history.Held:
			all[place].stopsNode = true
		case e.Kind == history.Missed:
			all[place].givenUpAt = r.Since(e.At)
		}
	}
	return all
}

// groupProcedures returns the steps of each procedure: a turn for each of the nodes, or a single injection.
func groupProcedures(steps []procedureStep, nodes int) (all [][]procedureStep) {
	type series struct {
		fault string
		entry int
	}
	latest := map[series]int{} // its place in all
	for _, step := range steps {
		key := series{step.Fault, step.Entry}
		if i, isKnown := latest[key]; isKnown && step.isTurn && len(all[i]) < nodes {
			all[i] = append(all[i], step)
			continue
		}
		latest[key] = len(all)
		all = append(all, []procedureStep{step})
	}
	return all
}

func (s procedureStep) wasTried() bool { return s.InEffect != nil || s.Missed != "" }

// procedureTime returns for how long at least one of the steps was under way, or overdue.
func procedureTime(steps []procedureStep) (seconds float64, state completion) {
	var spans []history.SpanSeconds
	for i, step := range steps {
		own, ownState := step.busySpans()
		spans = append(spans, own...)
		state = max(state, ownState)
		if i > 0 && step.Acted != nil && step.Triggered == nil && steps[i-1].InEffect != nil {
			// A late injection delays all later ones by as much.
			due := *steps[i-1].InEffect + step.Planned[0] - steps[i-1].Planned[0]
			spans = append(spans, history.SpanSeconds{From: due, To: *step.Acted})
		}
	}
	slices.SortFunc(spans, func(a, b history.SpanSeconds) int { return cmp.Compare(a.From, b.From) })
	counted := 0.0 // until when
	for _, s := range spans {
		seconds += max(0, s.To-max(s.From, counted))
		counted = max(counted, s.To)
	}
	return seconds, state
}

// busySpans returns when the step was under way, without the time for which its node was planned to stay down.
func (s procedureStep) busySpans() ([]history.SpanSeconds, completion) {
	if s.InEffect == nil {
		return nil, unfinished
	}
	end, state := s.end()
	if !s.stopsNode {
		return []history.SpanSeconds{{From: *s.Acted, To: end}}, state
	}
	healDue := min(*s.InEffect+s.Planned[1]-s.Planned[0], s.loadEnd)
	return []history.SpanSeconds{{From: *s.Acted, To: *s.InEffect}, {From: healDue, To: end}}, state
}

// end returns when the step was complete, or else until when it is known not to have been. One that stops a node is
// complete once its heal is done and the node has answered a client.
func (s procedureStep) end() (float64, completion) {
	switch {
	case s.Missed != "":
		return s.givenUpAt, unfinished
	case s.Healed == nil:
		return s.loadEnd, unfinished
	case !s.stopsNode && s.work != nil:
		return *s.Acted + *s.work, completed
	case !s.stopsNode, len(s.Served) == 0 && s.hasSettled:
		return *s.Healed, notRecorded
	case len(s.Served) == 0:
		return max(*s.Healed, s.loadEnd), unfinished
	}
	end := *s.Healed
	for _, served := range s.Served {
		end = max(end, served.At)
	}
	return end, completed
}
