package drill

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

// controlDir is the control's run in the drill's directory.
const controlDir = "control"

// A control is the run without a fault that lasts as long as the longest scenario. It is made once, when the first
// scenario needs it.
type control struct {
	drill    *drill.Drill
	dir      string
	progress *progress

	begun atomic.Bool
	done  chan struct{} // closed when seen and err are set
	seen  drill.Observation
	err   error
}

// openControl returns the drill's control. If dir has a usable run from before --resume, no other is made.
func openControl(d *drill.Drill, dir string, p *progress) *control {
	c := &control{drill: d, dir: dir, progress: p, done: make(chan struct{})}
	if s, err := series.Summary(dir); err == nil {
		if seen, err := readObservation(dir, s); err == nil && !isDisturbedControl(seen) {
			c.begun.Store(true)
			c.finish(seen, nil)
		}
	}
	return c
}

// await makes the control's run in the caller's job, unless another has begun it. Then the job is free meanwhile.
func (c *control) await(ctx context.Context) error {
	if ctx.Err() != nil && !c.begun.Load() {
		return ctx.Err()
	}
	if c.begun.CompareAndSwap(false, true) {
		defer c.progress.track(controlDir, c.progress.controlEstimate())()
		run := *c.drill.Control
		run.Flags, _ = results.ReadSecrets(filepath.Dir(c.dir)).Reveal(run.Flags) // the scenario has had the same
		c.finish(runControl(ctx, run, c.dir))
	}
	select {
	case <-c.done:
	default:
		series.WhileIdle(ctx, func() { <-c.done })
	}
	return c.err
}

// finish stores what the application gave up in the control, for the drill's report.
func (c *control) finish(seen drill.Observation, err error) {
	if c.seen, c.err = seen, err; err == nil && len(seen.GivenUp) > 0 {
		stored := *c.drill
		stored.GivenUpLater = seen.GivenUp
		c.err = drill.WritePlan(filepath.Dir(c.dir), &stored)
	}
	close(c.done)
}

func isDisturbedControl(o drill.Observation) bool { return o.Stall > 0 && len(o.GivenUp) > 0 }

func runControl(ctx context.Context, r drill.Run, dir string) (drill.Observation, error) {
	fmt.Fprintf(os.Stderr, "checking what the application gives up without a fault, for %d s\n", r.Seconds)
	return repeatIfDisturbed(isDisturbedControl, func() (drill.Observation, error) { return observe(ctx, r, dir) })
}

// confirm compares a scenario that differs from the survey with the control, and returns how the scenario ends.
// Meanwhile the run has no summary. So it counts as unfinished if the drill is interrupted, and as inconclusive if the
// control fails.
func (c *control) confirm(ctx context.Context, run string, ended series.Exit) series.Exit {
	events, err := readEvents(run)
	if err != nil || !c.drill.NeedsControl(events) {
		return ended
	}
	failed := func(err error) series.Exit {
		return series.Exit{Status: -1, Why: "it was not compared with a run without faults: " + err.Error()}
	}
	summary := filepath.Join(run, results.SummaryFile)
	unconfirmed := summary + ".unconfirmed"
	if err := os.Rename(summary, unconfirmed); err != nil {
		return failed(err)
	}
	if err := c.await(ctx); err != nil {
		return failed(err)
	}
	if err = expectOnly(run, c.seen.Kept); err == nil {
		ended = series.Process{Args: []string{"check", run}}.Run(ctx)
		err = os.Remove(unconfirmed)
	}
	if err != nil {
		return failed(err)
	}
	return ended
}

// expectOnly replaces the expectations in the run's record, so that every later check excuses the same.
func expectOnly(run string, x apprecord.Expectations) error {
	path := filepath.Join(run, apprecord.RecordFile)
	record, err := results.ReadRegular(path)
	if err != nil {
		return err
	}
	var changed bytes.Buffer
	if err := apprecord.CopyWithExpectations(&changed, bytes.NewReader(record), x); err != nil {
		return fmt.Errorf("replay %s: %w", path, err)
	}
	return results.WriteFile(path, changed.Bytes())
}

// readEvents returns the run's events, with those that follow from the application's record.
func readEvents(run string) ([]history.Event, error) {
	dir, err := results.Open(run)
	if err != nil {
		return nil, err
	}
	h, _, err := dir.Sparse()
	if err != nil {
		return nil, err
	}
	return h.Events, nil
}
