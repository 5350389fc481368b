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
func (l *Thresholds) Bind(fs *pflag.FlagSet) {
	fs.StringArrayVar(&l.texts, "threshold", nil,
		"a limit on a measure, such as 'outage < 5s' or 'unanswered < 1%'. A miss gives exit status 1. "+
			"Repeatable, and writes junit.xml. See reckon list measures")
}

// Parse returns the thresholds. It is called before anything is started.
func (l *Thresholds) Parse() (all []measure.Threshold, err error) {
	for _, text := range l.texts {
		t, err := measure.ParseThreshold(text)
		if err != nil {
			return nil, fmt.Errorf("--%w", err)
		}
		t.Calm = l.Control
		all = append(all, t)
	}
	return all, nil
}

// Check returns an error if a threshold cannot be read, is ambiguous, or selects a region, client or node that the plan
// lacks. A matrix decides which thresholds of its cells are ambiguous.
func (l *Thresholds) Check(p *plan.Plan) error {
	all, err := l.Parse()
	if err != nil {
		return err
	}
	err = measure.CheckThresholds(all, p.Setting)
	if err == nil && !l.isStored && !p.Origin.Cell {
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
func (l *Thresholds) Given() bool { return l != nil && len(l.texts) > 0 }

// LoadStored loads the run's stored thresholds if the command line has none.
func (l *Thresholds) LoadStored(dir *results.Dir) error {
	if len(l.texts) > 0 {
		return nil
	}
	stored, err := dir.ReadThresholds()
	for _, t := range stored {
		l.texts = append(l.texts, t.Name)
	}
	file, _ := dir.ReadPlan() // the caller reports an unreadable plan
	l.Control = file.Origin.Control
	l.isStored = true
	return err
}

// AddTo records the thresholds in the plan's file, so that a run that is killed keeps them.
func (l *Thresholds) AddTo(file *results.PlanFile) { file.SetThresholds(l.Func(0)(results.Summary{})) }

// Func returns a function that checks a run against the thresholds. election is the system's election timeout.
func (l *Thresholds) Func(election time.Duration) judge.ThresholdFunc {
	return func(s results.Summary) []check.Result {
		if !l.Given() {
			return nil
		}
		all, err := l.Parse()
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
