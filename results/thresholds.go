package results

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"

	"github.com/reckon-bench/reckon/reckon/check"
)

// ReadThresholds returns the thresholds by which the run is judged: those of its summary or, without one that can be
// read, those of its plan. It returns an error if only a damaged summary had them.
func (d *Dir) ReadThresholds() ([]check.Result, error) {
	s, summaryErr := d.ReadSummary()
	if summaryErr == nil {
		return s.Thresholds, nil
	}
	f, err := d.ReadPlan()
	if err == nil && f.Thresholds == nil && !errors.Is(summaryErr, fs.ErrNotExist) {
		err = fmt.Errorf("%w; only that file had the run's thresholds: restore it, or delete it to do without them",
			summaryErr)
	}
	return f.Thresholds, err
}

// SetThresholds records the thresholds without their results.
func (f *PlanFile) SetThresholds(held []check.Result) {
	f.Thresholds = []check.Result{}
	for _, t := range held {
		t.Verdict = check.Unknown
		t.Detail = ""
		t.Finding = ""
		t.Remark = ""
		t.Brief = ""
		f.Thresholds = append(f.Thresholds, t)
	}
}

// KeepThresholds updates the thresholds in plan.json, if they differ. The plan of an earlier release stays as it is.
func (d *Dir) KeepThresholds(held []check.Result) error {
	f, err := d.ReadPlan()
	former := f.Thresholds
	f.SetThresholds(held)
	if err != nil || former == nil || reflect.DeepEqual(former, f.Thresholds) {
		return err
	}
	return d.writeJSON(PlanName, f)
}
