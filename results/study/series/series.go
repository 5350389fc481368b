// Package series executes runs that belong together. Each is a reckon child process with its own directory below one
// location. An interrupted series resumes where it stopped.
//
//	s := &series.Series{Location: "runs/many", Repeats: series.Usual}
//	err := series.All(ctx, s, plans, func(i int, r series.Run, err error) error { ... })
//	r, err := s.One(ctx, plan) // if the next run depends on the last result
//
// A run that is inconclusive or left no summary says nothing about the store. It is set aside and repeated, unless its
// record is complete.
package series

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// Usual is the default for Series.Repeats.
const Usual = 2

// AsideDir is the directory, below the location, for runs that do not count because they were interrupted, or
// inconclusive and repeated.
const AsideDir = "aside"

// maxSetAside limits how many runs of one plan are set aside.
const maxSetAside = 1000

// A Series is a set of runs below one location. Its methods are safe for concurrent use.
type Series struct {
	Location string
	Runs     string // the directory of the runs below Location; "" for Location itself
	Jobs     int    // runs at a time; 0 is 1
	Repeats  int    // how often an inconclusive run is repeated
	Lab      bool   // run in the lab, where repeating an inconclusive run would not change it
	// Again, if not nil, is called before an inconclusive run is repeated. It receives what One would have returned,
	// and the run's new path below Location, which is "" if the run left nothing.
	Again func(r Run, err error, aside string) error

	mu sync.Mutex // held while a callback runs
}

// A Plan is one run that is to be made.
type Plan struct {
	Name string   // of its directory
	Args []string // reckon's arguments, without the directory
	// Elsewhere means that another shard executes the run, so it is only read here.
	Elsewhere bool
	Tried     int // how many of Series.Repeats are used up
	// Start, if not nil, makes the run in place of reckon with Args.
	Start func(ctx context.Context, dir string) Exit
	// Counts reports whether an interrupted run still counts. If it is nil, only a run with a violation counts, because
	// another run might not reproduce it.
	Counts func(s results.Summary) bool
}

// A Run is a run that was made.
type Run struct {
	Plan
	Dir     string
	Summary results.Summary
	New     bool // made by this call
	Began   time.Time
	Took    time.Duration
}

// ErrInterrupted is the error of a run, or of a series, that is not complete because its context ended.
var ErrInterrupted = errors.New("interrupted")

// errElsewhere is the error of a run that another shard makes.
var errElsewhere = errors.New("another shard makes it")

// ErrEnough can be returned by the callback of All to end the series without an error.
var ErrEnough = errors.New("no further run is needed")

// An Error says why a run has no result.
type Error struct {
	Dir string
	Why string // "left no summary: exit status 2, after: panic"
	Exit
}

func (e *Error) Error() string { return "run " + e.Dir + ": it " + e.Why }

// All executes the plans, Jobs at a time, and calls done with each plan's value and run, one call at a time. It takes
// the next plan when a run can begin, and never while done is running. The first error from done, or the end of ctx,
// ends the series once the current runs have finished.
func All[T any](ctx context.Context, s *Series, plans iter.Seq2[T, Plan], done func(T, Run, error) error) error {
	next, stop := iter.Pull2(plans)
	defer stop()
	var ended error
	take := func() (of T, p Plan, ok bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if ended != nil || ctx.Err() != nil {
			return of, p, false
		}
		return next()
	}
	var runs sync.WaitGroup
	free := freeJobs(max(1, s.Jobs))
	for number := range free {
		of, p, ok := take()
		if !ok {
			free <- number // an idle run may need it
			break
		}
		runs.Go(func() {
			j := &job{number, free}
			if r, err := s.One(context.WithValue(ctx, jobKey{}, j), p); !errors.Is(err, errElsewhere) {
				s.mu.Lock()
				doneErr := done(of, r, err)
				ended = cmp.Or(ended, doneErr)
				s.mu.Unlock()
			}
			free <- j.number
		})
	}
	runs.Wait()
	switch {
	case errors.Is(ended, ErrEnough):
		return nil
	case ended == nil && ctx.Err() != nil:
		return ErrInterrupted
	}
	return ended
}

// One executes the plan unless an earlier call did, and repeats it while it is inconclusive. Its error is
// ErrInterrupted, errElsewhere or an *Error. When ctx ends, the run shuts down cleanly and keeps its record.
func (s *Series) One(ctx context.Context, p Plan) (Run, error) {
	r, there := s.CompletedRun(p)
	switch {
	case there:
		return r, nil
	case p.Elsewhere:
		return r, errElsewhere
	case ctx.Err() != nil:
		return r, ErrInterrupted
	}
	err := s.setAsideEarlierRun(r)
	for tried := p.Tried; err == nil; tried++ {
		var runErr error
		r, runErr = s.runOnce(ctx, p)
		if !isInconclusive(r, runErr) || IsUnjudged(r.Dir) || tried >= s.repeats() || ctx.Err() != nil {
			return r, runErr
		}
		err = s.prepareRepeat(r, runErr)
	}
	return r, &Error{r.Dir, "cannot be made: " + err.Error(), Exit{Status: -1}}
}

// setAsideEarlierRun sets aside a run that was killed, interrupted or inconclusive, without its private data.
func (s *Series) setAsideEarlierRun(r Run) error {
	if r.Start == nil { // else only the caller knows whether the data is wanted
		if err := (Process{Args: r.Args, Dir: r.Dir}).removeUserData(); err != nil {
			return err
		}
	}
	_, err := s.SetAside(r.Name)
	return err
}

// prepareRepeat sets an inconclusive run aside, and calls s.Again.
func (s *Series) prepareRepeat(r Run, runErr error) error {
	where, err := s.SetAside(r.Name)
	if err != nil || s.Again == nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Again(r, runErr, where)
}

func isInconclusive(r Run, err error) bool {
	return errors.As(err, new(*Error)) || (err == nil && r.Summary.Verdict == results.StatusInconclusive)
}

func (s *Series) repeats() int {
	if s.Lab {
		return 0
	}
	return s.Repeats
}

// CompletedRun returns the plan's run if an earlier call completed it. An inconclusive run counts only if the series does not
// repeat runs.
func (s *Series) CompletedRun(p Plan) (r Run, ok bool) {
	r = Run{Plan: p, Dir: filepath.Join(s.Location, s.Runs, p.Name)}
	var err error
	r.Summary, err = Summary(r.Dir)
	needsRepeat := r.Summary.Verdict == results.StatusInconclusive && s.repeats() != 0
	return r, err == nil && p.counts(r.Summary) && !needsRepeat
}

// Missing returns how many of the plans' runs are still to be made here.
func (s *Series) Missing(plans []Plan) (n int) {
	for _, p := range plans {
		if _, there := s.CompletedRun(p); !there && !p.Elsewhere {
			n++
		}
	}
	return n
}

// counts reports whether the run with the summary need not be made again.
func (p Plan) counts(s results.Summary) bool {
	switch {
	case !s.Interrupted:
		return true
	case p.Counts != nil:
		return p.Counts(s)
	}
	return s.Verdict == results.StatusInvalid
}

// runOnce executes the plan without repeating it.
func (s *Series) runOnce(ctx context.Context, p Plan) (Run, error) {
	r := Run{Plan: p, Dir: filepath.Join(s.Location, s.Runs, p.Name), New: true, Began: time.Now()}
	start := p.Start
	if start == nil {
		start = func(ctx context.Context, dir string) Exit {
			return Process{Args: append(s.Command(p.Args), "--result-location="+dir), Dir: dir}.Run(ctx)
		}
	}
	exit := start(ctx, r.Dir)
	r.Took = time.Since(r.Began)
	sum, err := Summary(r.Dir)
	_, reportErr := os.Stat(filepath.Join(r.Dir, results.ReportFile)) // it is written last
	if verdict.StandsWithoutReport(sum) {
		reportErr = nil
	}
	r.Summary = sum
	switch {
	case ctx.Err() != nil && (err != nil || reportErr != nil || !p.counts(sum)):
		return r, ErrInterrupted
	case err != nil:
		return r, &Error{r.Dir, "left no summary: " + exit.Why, exit}
	case reportErr != nil:
		return r, &Error{r.Dir, "left no report: " + exit.Why, exit}
	}
	return r, nil
}

// Command returns the arguments with which reckon makes a run here, or in the lab.
func (s *Series) Command(args []string) []string {
	if s.Lab {
		return append([]string{"lab"}, args...)
	}
	return slices.Clone(args)
}

// Summary returns the summary of the run in the directory.
func Summary(path string) (s results.Summary, err error) {
	dir, err := results.Open(path)
	if err != nil {
		return s, err
	}
	return dir.ReadSummary()
}

// IsUnjudged reports whether the run in the directory has recorded its end, but has no summary, as on a full disk.
// Repeating it would hide what it has found.
func IsUnjudged(path string) bool {
	dir, err := results.Open(path)
	if err != nil || dir.Has(results.SummaryFile) {
		return false
	}
	events, _ := dir.Events()                                           // without them it has no record
	_, hadLoad := (&history.History{Events: events}).PhaseStart("load") // a start that failed records its end too
	return hadLoad && slices.ContainsFunc(events, func(e history.Event) bool {
		_, isDone := e.Done()
		return isDone
	})
}

// SetAside moves the named run, if it exists, into AsideDir, and returns its new path below Location.
func (s *Series) SetAside(name string) (where string, err error) {
	from := filepath.Join(s.Location, s.Runs, name)
	if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err := os.MkdirAll(filepath.Join(s.Location, AsideDir, name), 0o777); err != nil {
		return "", fmt.Errorf("set aside %s: %w", name, err)
	}
	for i := 1; i <= maxSetAside; i++ {
		where = filepath.Join(AsideDir, name, fmt.Sprint(i))
		to := filepath.Join(s.Location, where)
		if _, err := os.Lstat(to); errors.Is(err, fs.ErrNotExist) {
			if err := os.Rename(from, to); err != nil {
				return "", fmt.Errorf("set aside %s: %w", name, err)
			}
			return where, nil
		}
	}
	return "", fmt.Errorf("set aside %s: it has %d runs already", name, maxSetAside)
}
