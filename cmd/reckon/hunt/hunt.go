// Package hunt implements the commands that find and minimise failures. hunt runs one plan with many seeds, search
// also draws the plans at random, and shrink reduces a failing run to the smallest plan that still fails.
//
// zoo shows that reckon finds known bugs, and audit which of them a server has.
package hunt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/hunt"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// A Hunt runs a plan with one seed after the other.
type Hunt struct {
	seeds string // "1..100"
	until string // "invalid" stops at the first invalid run; "" never stops early
	jobs  int
	shard string
	vary  bool // repeat runs that showed something new, with other fault times
	lab   bool
}

// Bind declares the flags.
func (h *Hunt) Bind(fs *pflag.FlagSet) {
	fs.StringVar(&h.seeds, "seeds", "1..100", "the seeds, from the first to the last")
	fs.StringVar(&h.until, "until", "", "invalid: stop at the first run that is")
	fs.IntVar(&h.jobs, "jobs", 1, "how many runs at a time")
	fs.StringVar(&h.shard, "shard", "", "run part i of n of the seeds, as i/n, or all; "+
		"auto takes it from a CI service, a Kubernetes Indexed Job, or an array of jobs of Slurm, "+
		"AWS Batch or Google (default auto, but all in an array of jobs)")
	fs.BoolVar(&h.vary, "vary", false, "in place of every other seed, take one whose run showed something new, "+
		"and inject its faults at another time and for another length")
	fs.BoolVar(&h.lab, "lab", false, "run in the virtual machine of reckon lab, where a seed gives the same run again")
}

// seedRange returns the first and the last seed. It also validates --until and --jobs.
func (h *Hunt) seedRange() (first, last uint64, err error) {
	first, last, ok := seed.Range(h.seeds)
	if !ok {
		return 0, 0, fmt.Errorf("--seeds %q: want the first and the last, as in 1..100", h.seeds)
	}
	return first, last, checkUntilAndJobs(h.until, h.jobs)
}

func checkUntilAndJobs(until string, jobs int) error {
	switch {
	case until != "" && until != results.StatusInvalid.String():
		return fmt.Errorf("--until %q: want invalid", until)
	case jobs < 1:
		return fmt.Errorf("--jobs %d: must be at least 1", jobs)
	}
	return nil
}

// Run makes the runs, and removes the records of valid ones. If any run was invalid, so is the exit status.
func (h *Hunt) Run(p *plan.Plan, location string) error {
	first, last, err := h.seedRange()
	if err != nil {
		return err
	}
	if slices.Contains(p.Given, "seed") {
		return errors.New("--seed: hunt takes a range of seeds; use --seeds, as in --seeds 1..100")
	}
	shard, err := matrix.AskedShard(h.shard, os.Getenv, os.Stderr)
	if err != nil {
		return err
	}
	if err := launch.ReadyForJobs(p, h.lab, h.jobs); err != nil {
		return err
	}
	location = launch.Place(location, "hunt")
	unlock, err := launch.Lock(location, shard)
	if err != nil {
		return err
	}
	defer unlock()
	given := simplify.Given(p.Args, p.Flags, p.Given)
	c, err := openHunt(location, given.Arguments(), conditions.OnlyInputs(results.NewPlanFile(p, location)))
	if err != nil {
		return err
	}
	defer c.close()
	if len(c.done) > 0 && conditions.HasUserProgram(p.Args, p.Flags) {
		conditions.NoteReusedSince(os.Stderr, len(c.done), c.madeWith.Started, conditions.NewDirectoryAdvice)
	}
	given.Flags = plan.WithEtcdVerifyAll(p.Args.System, given.Flags)
	plans := func(yield func(outcome, series.Plan) bool) {
		for n := first; ; n++ {
			if !c.hasRun(n) && shard.Takes(n-first) {
				o := outcome{number: n, NovelTry: h.nextTry(c, n, given, p.Options.Duration)}
				run := series.Plan{Name: o.name(), Args: applyTry(given, o.NovelTry).Arguments()}
				_ = discard(filepath.Join(location, run.Name)) // otherwise an interrupted run would be set aside
				if !yield(o, run) {
					return
				}
			}
			if n == last {
				return
			}
		}
	}
	// An inconclusive run is not retried: the next seed is as good.
	s := &series.Series{Location: location, Jobs: h.jobs, Lab: h.lab}
	err = launch.Series(s, func(ctx context.Context) error {
		return series.All(ctx, s, plans, func(o outcome, r series.Run, err error) error {
			if err != nil {
				return err
			}
			return h.recordRun(c, o, r, results.ShellJoin(s.Command(r.Args)...))
		})
	})
	if err != nil {
		return err
	}
	return c.conclude()
}

// name returns the name of the run's directory.
func (o outcome) name() string {
	if o.Varied() {
		return fmt.Sprintf("seed-%d-varied-%d", o.Seed, o.number)
	}
	return fmt.Sprintf("seed-%d", o.number)
}

// recordRun adds a finished run to the log. command is the command line that repeats the run.
func (h *Hunt) recordRun(c *huntLog, o outcome, r series.Run, command string) error {
	shown, err := readTraits(r.Dir)
	if err != nil { // the run counts all the same
		fmt.Fprintf(os.Stderr, "seed %d: what it showed cannot be read: %v\n", o.number, err)
	}
	o.verdict = r.Summary.Verdict.String()
	if err := c.add(o, shown, r.Dir, command, r.Summary.Reason); err != nil {
		return cli.HarnessError(err)
	}
	if h.until != "" && r.Summary.Verdict == results.StatusInvalid {
		return series.ErrEnough
	}
	return nil
}

// nextTry returns the seed and fault times of run n. That is plain seed n without --vary, or if the varied plan is
// refused.
func (h *Hunt) nextTry(c *huntLog, n uint64, given simplify.Case, load time.Duration) hunt.NovelTry {
	if h.vary {
		t := c.picker.Next(n, load)
		if _, err := plan.New(given.Args, applyTry(given, t).Flags); err == nil {
			return t
		}
	}
	return hunt.NovelTry{Seed: n}
}

// applyTry returns a copy of the case with the flags of t.
func applyTry(c simplify.Case, t hunt.NovelTry) simplify.Case {
	c.Flags = maps.Clone(c.Flags)
	maps.Copy(c.Flags, t.Flags())
	return c
}

// discard removes a run's directory, and the lab's host file beside it.
func discard(dir string) error {
	err := os.Remove(launch.LabHostFile(dir))
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err := resources.RemoveScratch(filepath.Join(dir, results.ScratchDir)); err != nil {
		return err // dir stays, because only its links lead to the folders that are left
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return err
}

func readTraits(path string) ([]string, error) {
	dir, err := results.Open(path)
	if err != nil {
		return nil, err
	}
	return hunt.Traits(dir)
}
