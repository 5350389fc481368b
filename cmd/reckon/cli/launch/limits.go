package launch

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// Thresholds are the thresholds of a command line.
type Thresholds struct {
	texts    []string
	isStored bool // they are those of a recorded run, which today's refusals do not concern
	// Control lets a run without a fault meet thresholds on the effects of faults.
	Control bool
}

// Bind declares --threshold.
func (th *Thresholds) Bind(fs *pflag.FlagSet) {
	fs.StringArrayVar(&th.texts, "threshold", nil,
		"a limit on a measure, such as 'outage < 5s' or 'unanswered < 1%'. A miss gives exit status 1. "+
			"Repeatable, and writes junit.xml. See reckon list measures")
}

// Parse returns the thresholds. It is called before anything is started.
func (th *Thresholds) Parse() (all []measure.Threshold, err error) {
	for _, text := range th.texts {
		t, err := measure.ParseThreshold(text)
		if err != nil {
			return nil, fmt.Errorf("--%w", err)
		}
		t.Calm = th.Control
		all = append(all, t)
	}
	return all, nil
}

// Check returns an error if a threshold cannot be read, is ambiguous, or selects a region, client or node that the plan
// lacks. A matrix decides which thresholds of its cells are ambiguous.
func (th *Thresholds) Check(p *plan.Plan) error {
	all, err := th.Parse()
	if err != nil {
		return err
	}
	err = measure.CheckThresholds(all, p.Setting)
	if err == nil && !th.isStored && !p.Origin.Cell {
		err = measure.CheckUnambiguous(all, p.Options.SLO != nil)
		if err == nil {
			err = measure.CheckClosedLoop(all, p)
		}
	}
	if err != nil {
		return fmt.Errorf("--%w", err)
	}
	return nil
}

// Given reports whether there is any threshold. Nil Limits have none.
func (th *Thresholds) Given() bool { return th != nil && len(th.texts) > 0 }

// LoadStored loads the run's stored thresholds if the command line has none.
func (th *Thresholds) LoadStored(dir *results.Dir) error {
	if len(th.texts) > 0 {
		return nil
	}
	stored, err := dir.ReadThresholds()
	for _, t := range stored {
		th.texts = append(th.texts, t.Name)
	}
	file, _ := dir.ReadPlan() // the caller reports an unreadable plan
	th.Control = file.Origin.Control
	th.isStored = true
	return err
}

// AddTo records the thresholds in the plan's file, so that a run that is killed keeps them.
func (th *Thresholds) AddTo(file *results.PlanFile) {
	file.SetThresholds(th.Func(0)(results.Summary{}))
}

// Func returns a function that checks a run against the thresholds. election is the system's election timeout.
func (th *Thresholds) Func(election time.Duration) judge.ThresholdFunc {
	return func(s results.Summary) []check.Result {
		if !th.Given() {
			return nil
		}
		all, err := th.Parse()
		if err != nil { // it was parsed before
			return nil
		}
		return measure.ApplyThresholds(all, s, election)
	}
}

// ReportThresholds writes junit.xml for a run with thresholds. If a threshold was missed or its result is unknown, the error
// carries the matching exit status. It is nil if all thresholds were met or there are none.
func ReportThresholds(dir *results.Dir, s results.Summary) error {
	if err := WriteJUnit(dir, s); err != nil {
		return cli.HarnessError(err)
	}
	worst := check.Valid
	for _, t := range s.Thresholds {
		worst = worst.Worst(t.Verdict)
	}
	return cli.VerdictError(worst)
}

// WriteJUnit writes junit.xml for a run with thresholds, unless the run is a cell. A matrix has its own junit.xml,
// and knows whether the cell had to fail.
func WriteJUnit(dir *results.Dir, s results.Summary) error {
	if len(s.Thresholds) == 0 {
		return nil
	}
	f, err := dir.ReadPlan()
	if err != nil || f.Origin.Cell {
		return err
	}
	b, err := report.SingleJUnit(s, f.Started)
	if err != nil {
		return err
	}
	return dir.WriteFile(index.JUnitFile, b)
}
