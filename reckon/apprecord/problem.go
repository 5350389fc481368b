package apprecord

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The steps of events that explain a result. Their Detail is JSON.
const (
	ProblemFound = history.Step("problem") // see Problem
	Covered      = history.Step("covered") // see Coverage
	LaneDrawn    = history.Step("lane")    // see Lane
)

// A Problem is one thing that an instance did wrong. Instance, What and Keys form a sentence.
//
// A drill lists problems together if they have the same service, What and Keys. So these have no times and no IDs.
type Problem struct {
	Rule     Rule       `json:"rule,omitzero"` // "" if the instance did not serve
	Instance string     `json:"instance"`      // or a service, or Whole
	What     string     `json:"what"`          // "stopped watching"
	Keys     string     `json:"keys,omitzero"` // "cfg/", "svc/*"
	Evidence []Evidence `json:"evidence,omitzero"`
	Remedy   string     `json:"remedy,omitzero"`  // if the rule's does not fit
	Repeat   []string   `json:"repeat,omitzero"`  // the arguments of reckon drill that narrow its scenario down to it
	Warning  bool       `json:"warning,omitzero"` // it does not break the rule
}

// What the problems of the rule Leaks say.
const LeakedWatchers, LeakedLeases = "leaked watchers", "leaked leases"

// Evidence is a recorded event about a problem's keys. Readers add the faults, the exits and the log.
type Evidence struct {
	At   time.Duration `json:"at_ns"` // since the run's epoch
	Text string        `json:"text"`
}

func (p Problem) String() string { return strings.TrimSpace(p.Instance + " " + p.What + " " + p.Keys) }

// Judge returns the finding of the rule, given all its problems. Its detail describes the first that counts.
func (r Rule) Judge(problems ...Problem) Finding {
	if len(problems) == 0 {
		return r.Kept()
	}
	f := Finding{Rule: r, Outcome: RuleWarned, Problems: slices.Clone(problems)}
	first := problems[0]
	for i, p := range slices.Backward(problems) {
		if f.Problems[i].Rule = r; !p.Warning {
			f.Outcome = RuleBroken
			first = p
		}
	}
	if f.Detail = first.String(); len(problems) > 1 {
		f.Detail += fmt.Sprintf(" (and %d more, in report.html)", len(problems)-1)
	}
	for _, e := range first.Evidence[max(0, len(first.Evidence)-2):] {
		f.Detail += "; " + e.Text
	}
	return f
}

// A Coverage names things that a run checked, or left out. A drill joins the names of each label.
type Coverage struct {
	Label string   `json:"label"`
	Names []string `json:"names"`
}

// Events returns the event of the finding, and those of its problems and its coverage.
func (f Finding) Events() []history.Event {
	events := []history.Event{NewFinding(f)}
	for _, p := range f.Problems {
		events = append(events, NewProblem(p))
	}
	if len(f.Covered) > 0 && f.Outcome != RuleUnchecked {
		events = append(events, NewCoverage(Coverage{string(f.Rule), f.Covered}))
	}
	return events
}

// NewProblem returns a ProblemFound event.
func NewProblem(p Problem) history.Event { return encode(ProblemFound, p.Instance, p) }

// ProblemsIn returns the problems of a run.
func ProblemsIn(events []history.Event) []Problem { return decodeAll[Problem](events, ProblemFound) }

// NewCoverage returns a Covered event.
func NewCoverage(c Coverage) history.Event { return encode(Covered, Whole, c) }

// CoverageIn returns what a run covered.
func CoverageIn(events []history.Event) []Coverage { return decodeAll[Coverage](events, Covered) }

func encode(step history.Step, subject string, v any) history.Event {
	text, _ := json.Marshal(v) // no field can fail
	return New(step, subject, string(text))
}

// decodeAll leaves out damaged events. No verdict depends on them.
func decodeAll[T any](events []history.Event, step history.Step) (all []T) {
	for _, e := range events {
		if e.Kind != Kind || e.Step != step {
			continue
		}
		var v T
		if json.Unmarshal([]byte(e.Detail), &v) == nil {
			all = append(all, v)
		}
	}
	return all
}
