package numbers

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// workloadValues computes the registered measures of the run's workloads. answers is nil if no operation was measured.
func workloadValues(r *record, answers *results.AnswerStats) (all []results.WorkloadValue) {
	const workloadArg = 2
	if len(r.Info.Args) <= workloadArg {
		return nil
	}
	workloads := registeredNames(r.Info.Args[workloadArg])
	for _, m := range results.WorkloadMeasures() {
		if slices.Contains(workloads, m.Workload) {
			all = append(all, workloadValue(r, m, answers))
		}
	}
	return all
}

// registeredNames returns the names under which a run's workloads are registered. The run has them as they were typed,
// which may be an alias, or have an argument after an @.
func registeredNames(workloads string) (names []string) {
	for typed := range strings.SplitSeq(workloads, ",") {
		name, _, _ := strings.Cut(typed, "@")
		if reg, err := reckon.Workloads.Lookup(name); err == nil {
			names = append(names, reg.Name)
		}
	}
	return names
}

func workloadValue(r *record, m results.WorkloadMeasure, answers *results.AnswerStats) results.WorkloadValue {
	v := results.WorkloadValue{Name: m.Name, Unit: m.Unit}
	if answers == nil {
		v.Remark = "no operation was sent"
		return v
	}
	if answers.Unanswered == answers.Sent { // a function that looks only at answers would find nothing wrong
		v.Remark = "no operation was answered"
		if m.Higher {
			v.Value = new(0.0)
		} else {
			v.Unbounded = true
		}
		return v
	}
	value, err := callMeasure(r, m)
	if err == nil {
		err = checkMeasured(m, value)
	}
	switch {
	case err != nil:
		v.Remark = err.Error()
	case math.IsInf(value, 1):
		v.Unbounded = true
	default:
		v.Value = &value
	}
	return v
}

// callMeasure calls the user's function. A panic becomes an error, so that the run keeps its checks and other numbers.
func callMeasure(r *record, m results.WorkloadMeasure) (value float64, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("its function panicked: %v", p)
		}
	}()
	var readErr error
	value = m.Of(func(yield func(*history.Op) bool) {
		readErr = errors.Join(readErr, r.readFullOps(func(o *history.Op) bool {
			return !r.isMeasured(&history.Row{Stage: o.Stage, Due: o.Due}) || yield(o)
		}))
	})
	return value, readErr
}

// checkMeasured returns an error if the measure cannot have the value. +Inf is only valid as the worst value.
func checkMeasured(m results.WorkloadMeasure, value float64) error {
	most := math.Inf(1)
	if m.Unit == "%" {
		most = 100
	} else if m.Higher {
		most = math.MaxFloat64
	}
	if value >= 0 && value <= most {
		return nil
	}
	return fmt.Errorf("its function returned %v", value)
}

// readFullOps passes each operation to yield with all its fields, until that returns false.
func (r *record) readFullOps(yield func(*history.Op) bool) error {
	if r.Info.ReadFullOps != nil {
		return r.Info.ReadFullOps(yield)
	}
	for _, o := range r.H.Each() {
		if !yield(o) {
			break
		}
	}
	return nil
}
