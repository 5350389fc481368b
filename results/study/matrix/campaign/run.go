package campaign

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/series"
)

// Options are how a session runs cells.
type Options struct {
	Jobs              int  // cells at a time
	FailFast          bool // begin no cell after one that is not valid
	RetryInconclusive int  // how often a cell whose verdict is inconclusive is run again, in all sessions
	// Within limits the session: but for the first, no cell begins that is not estimated to end by
	// then. 0 means no limit.
	Within time.Duration
	// Start runs the cell and returns when its process has ended. It makes the run's directory dir,
	// and appends what the run prints to the file log. When ctx is done it interrupts the run in
	// order, so that what was recorded is kept and judged.
	Start func(ctx context.Context, c *index.Cell, dir, log string) Exit
	// Draw, if not nil, draws the finished runs at the end, and returns the paths of the figures below
	// the matrix's directory.
	Draw func() []string
	// Watch, if not nil, is called when a cell begins or ends, by one goroutine at a time.
	Watch func(c *index.Cell)
}

// An Exit is how the process of a run ended.
type Exit = series.Exit

// Run runs the cells that are not finished, in their shuffled order or the extension's. When ctx is done, those under
// way are interrupted in order. Its error is about the directory, not about any run.
func (d *Dir) Run(ctx context.Context, o Options) error {
	if d.HasWork(o.RetryInconclusive) {
		if err := d.Plan(); err != nil {
			return err
		}
	}
	r := &session{Dir: d, Options: o, began: time.Now(), before: d.Index.Took}
	for _, c := range d.Index.InOrder() {
		if err := d.reopen(c, o.RetryInconclusive); err != nil {
			return err
		}
	}
	d.Index.Jobs = o.Jobs
	runs := d.series()
	runs.Jobs, runs.Repeats, runs.Again = o.Jobs, o.RetryInconclusive, r.again
	err := series.All(ctx, runs, r.plans, r.finish)
	d.Index.Interrupted = ctx.Err() != nil && d.Index.Unfinished > 0
	if err != nil && !errors.Is(err, series.ErrInterrupted) {
		return err
	}
	d.noteInputs()
	d.noteConditions()
	if o.Draw != nil {
		d.dropFinishedPlans()
		if err := d.writeIndex(); err != nil { // drawing may take long
			return err
		}
		d.Index.Figures = o.Draw()
	}
	return d.Write()
}

// dropFinishedPlans makes room for the figures. A plan takes about as much memory as they need of its run.
func (d *Dir) dropFinishedPlans() {
	for _, c := range d.Index.Cells {
		if c.State == index.Finished {
			c.DropPlan()
			d.isUnplanned = true
		}
	}
}

// series returns the runs of the cells.
func (d *Dir) series() *series.Series {
	return &series.Series{Location: d.path, Runs: index.CellsDir}
}

// reopen has a finished cell run again whose verdict is inconclusive, unless it was tried often enough.
func (d *Dir) reopen(c *index.Cell, retries int) error {
	if !mayRetry(c, retries) {
		return nil
	}
	o := c.Outcome
	where, err := d.series().SetAside(c.Name)
	if err != nil {
		return err
	}
	c.Attempts = append(o.Attempts, d.attempt(o, where))
	c.State = index.Waiting
	c.Outcome = nil
	return d.saveProgress()
}

// mayRetry reports whether the cell is finished and inconclusive, and has a retry left.
func mayRetry(c *index.Cell, retries int) bool {
	return c.State == index.Finished && c.Outcome.Verdict == results.StatusInconclusive &&
		len(c.Outcome.Attempts) < retries
}

// attempt describes a run that was set aside in where.
func (d *Dir) attempt(o *index.Outcome, where string) index.Attempt {
	s, _ := series.Summary(d.Path(where)) // an attempt without a summary has found nothing
	found := verdict.FoundByAttempt(s)
	return index.Attempt{Verdict: o.Verdict, Reason: o.Reason, Dir: where, Took: o.Took, Found: found}
}

// A session is one invocation that runs cells of a matrix. Its methods are called one at a time.
type session struct {
	*Dir
	Options
	began  time.Time
	before float64 // seconds that earlier sessions took
}

// plans hands out the cells to begin, with the plans of their runs.
func (s *session) plans(yield func(*index.Cell, series.Plan) bool) {
	first := true
	for _, c := range RunOrder(s.Index) {
		if !c.Pending() {
			continue
		}
		if s.Within > 0 && !first && time.Since(s.began)+c.Estimate() > s.Within {
			return
		}
		first = false
		if s.Watch != nil {
			s.Watch(c)
		}
		if !yield(c, series.Plan{
			Name: c.Name, Tried: len(c.Attempts),
			Start: func(ctx context.Context, dir string) Exit {
				return s.Start(ctx, c, dir, s.Path(index.LogsDir, c.Name+".log"))
			},
			Counts: func(summary results.Summary) bool { return settled(c, summary) },
		}) {
			return
		}
	}
}

// again records an inconclusive attempt, so that it is not lost where the next one is interrupted.
func (s *session) again(run series.Run, err error, aside string) error {
	i := slices.IndexFunc(s.Index.Cells, func(c *index.Cell) bool { return c.Name == run.Name })
	c := s.Index.Cells[i]
	c.Attempts = append(c.Attempts, s.attempt(outcome(c, run, err), aside))
	return s.saveProgress()
}

// outcome returns what came of the cell's run, which has ended.
func outcome(c *index.Cell, run series.Run, err error) *index.Outcome {
	var o *index.Outcome
	if none, ok := errors.AsType[*series.Error](err); ok {
		o = index.Crashed("The run "+none.Why+".", none.Last)
	} else {
		o = index.Judge(c, run.Summary)
		_, err := os.Stat(filepath.Join(run.Dir, results.ReportFile))
		o.Report = err == nil
	}
	o.Started = run.Began.Round(time.Millisecond)
	o.Took = seconds(run.Took)
	return o
}

// settled reports whether an interrupted run counts all the same: a violation stays one, and
// another run might not show it. A violation that was planted is expected of every run, so that run
// is repeated.
func settled(c *index.Cell, s results.Summary) bool {
	return s.Verdict == results.StatusInvalid && !c.MustFail
}

// finish records what the cell came to and writes the index.
func (s *session) finish(c *index.Cell, run series.Run, err error) error {
	if errors.Is(err, series.ErrInterrupted) {
		c.State = index.Interrupted
		if _, err := os.Lstat(run.Dir); err != nil { // it recorded nothing
			c.State = index.Waiting
		}
	} else {
		c.State, c.Outcome = index.Finished, outcome(c, run, err)
		c.Outcome.Attempts = c.Attempts
		c.Attempts = nil
	}
	s.Index.Took = s.before + seconds(time.Since(s.began))
	enough := s.FailFast && c.State == index.Finished && !c.Passed()
	if enough {
		s.Index.Note(stoppedNote+"%s (--fail-fast)", c.Name)
	}
	err = s.saveProgress()
	if s.Watch != nil {
		s.Watch(c)
	}
	if err == nil && enough {
		return series.ErrEnough
	}
	return err
}

// seconds returns the duration in seconds, to the millisecond, for JSON that people read as well.
func seconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1e3 }
