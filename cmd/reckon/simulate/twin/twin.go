// Package twin implements reckon twin, which runs one plan both simulated and for real, and says whether they agree.
package twin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// Options are the command's own flags.
type Options struct {
	Location string // the directory of the real runs; default runs/TIME-twin-ARGUMENTS
	runs     uint64
	repeats  int
	jobs     int
	lab      bool
	shard    string
	dryRun   bool
}

// Bind declares the flags.
func (o *Options) Bind(fs *pflag.FlagSet) {
	fs.Uint64Var(&o.runs, "runs", 200, "how many simulated runs, with consecutive seeds from --seed")
	fs.IntVar(&o.repeats, "repeats", 20, "how many real runs, with consecutive seeds from --seed")
	fs.IntVar(&o.jobs, "jobs", 1, "how many real runs at a time")
	fs.BoolVar(&o.lab, "lab", false, "make the real runs in the lab (reckon lab), where how busy this machine is does not matter")
	fs.StringVar(&o.shard, "shard", "all", "i/n: make the i-th of n parts of the real runs")
	fs.BoolVar(&o.dryRun, "dry-run", false, "say how long it takes, and run nothing")
}

// maxRuns bounds --runs and --repeats, because all summaries are held in memory.
const maxRuns = 10_000

func (o *Options) validate() error {
	switch {
	case o.runs < leastRuns || o.runs > maxRuns:
		return fmt.Errorf("--runs %d: must be from %d to %d", o.runs, leastRuns, maxRuns)
	case o.repeats < 1 || o.repeats > maxRuns:
		return fmt.Errorf("--repeats %d: must be from 1 to %d; with fewer than %d nothing is decided", o.repeats, maxRuns, leastRuns)
	case o.jobs < 1:
		return fmt.Errorf("--jobs %d: must be at least 1", o.jobs)
	}
	return nil
}

// Run makes the runs that are not there yet, and compares. Its exit status is 0 where both sides agree, 1
// where they do not, and 4 where there is not enough to tell.
func (o *Options) Run(p *plan.Plan) error {
	if err := o.validate(); err != nil {
		return err
	}
	shard, err := matrix.ParseShard(o.shard)
	if err != nil {
		return fmt.Errorf("--shard: %w", err)
	}
	simPlan, err := simulate.Seeded(p, p.Options.Seed)
	if err != nil {
		return err
	}
	s, err := sim.New(simPlan)
	if err != nil {
		return err
	}
	s.Close()
	o.Location = launch.Place(o.Location, "twin-"+launch.InPath(p.Args.String()))
	runs := &series.Series{Location: o.Location, Jobs: o.jobs, Repeats: series.Usual, Lab: o.lab}
	if o.dryRun {
		return o.printDryRun(p, runs.Missing(launch.Seeds(nil, p.Options.Seed, o.repeats, shard)))
	}
	if err := launch.ReadyForJobs(p, o.lab, o.jobs); err != nil {
		return err
	}
	args := simplify.Given(p.Args, p.Flags, p.Given).Arguments()
	unlock, err := launch.Claim(o.Location, runs.Command(args), shard)
	if err != nil {
		return err
	}
	defer unlock()
	measured, err := launch.List(runs, launch.Seeds(args, p.Options.Seed, o.repeats, shard), nil)
	if err != nil {
		return err
	}
	if len(measured) < o.repeats {
		fmt.Printf("%d of %d real runs are done: copy the runs of all shards into one directory, "+
			"and call reckon twin with that\n", len(measured), o.repeats)
		return nil
	}
	proc.SurviveClosedOutput()
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	m, err := calibrate(ctx, p, measured)
	if err != nil {
		return err
	}
	simulated, err := simulateAll(ctx, p, o.runs, m)
	if err != nil {
		return err
	}
	return o.conclude(p, simulated, measured, m)
}

// printDryRun prints how long the simulated runs and the missing real runs would take. It times one simulated run.
func (o *Options) printDryRun(p *plan.Plan, realRuns int) error {
	began := time.Now()
	if _, _, _, err := simulate.Seed(context.Background(), p, p.Options.Seed, sim.Machine{}); err != nil {
		return err
	}
	simulated := time.Duration(o.runs) * time.Since(began) / time.Duration(runtime.GOMAXPROCS(0))
	turns := (realRuns + o.jobs - 1) / o.jobs
	measured := time.Duration(turns) * (p.Options.Duration + launch.PerRun)
	fmt.Printf("%d simulated runs, about %v, and %d real ones, %d at a time, about %v\n",
		o.runs, simulated.Round(time.Second), realRuns, o.jobs, measured.Round(time.Second))
	if o.lab {
		fmt.Println("in the lab a run takes several times as long")
	}
	return nil
}

// simulateAll makes the simulated runs on all cores. It never reuses earlier ones: they take less time than one real
// run, and the simulator may have changed.
func simulateAll(ctx context.Context, p *plan.Plan, runs uint64, m sim.Machine) (all []results.Summary, err error) {
	sim.Campaign[results.Summary]{
		From: p.Options.Seed, Runs: runs, Workers: runtime.GOMAXPROCS(0),
		Run: func(ctx context.Context, seed uint64) (results.Summary, error) {
			s, _, _, err := simulate.Seed(ctx, p, seed, m)
			return s, err
		},
		Done: func(seed uint64, s results.Summary, failed error) bool {
			all = append(all, s)
			if failed != nil {
				err = cli.HarnessError(fmt.Errorf("simulate seed %d: %w", seed, failed))
			}
			return err == nil
		},
	}.Go(ctx)
	if ctx.Err() != nil {
		return nil, cli.ExitStatus(results.StatusUnknown.Exit())
	}
	return all, err
}

// conclude prints the comparison, saves it as twin.tsv, and returns the exit status.
func (o *Options) conclude(p *plan.Plan, simulated, measured []results.Summary, m sim.Machine) error {
	simulated, simulatedTally := series.Conclusive(simulated)
	measured, realTally := series.Conclusive(measured)
	fmt.Printf("%s\n  real       %s\n  simulated  %s; a flush takes %v and a message waits %v for a CPU, "+
		"as in the real runs before the fault\n\n",
		p.Args, realTally, simulatedTally, m.Flush.Round(10*time.Microsecond), m.Wait.Round(10*time.Microsecond))
	rows, together := compare(simulated, measured, float64(p.Setting.ElectionTimeout.Milliseconds())/10)
	printAgreement(os.Stdout, rows)
	if err := o.writeTSV(rows); err != nil {
		return cli.HarnessError(err)
	}
	fmt.Printf("\n%s: a median agrees within %.0f %% of the real one, a 90th percentile within %.0f %%\n",
		together, 100*medianWithin, 100*p90Within)
	switch together {
	case agrees:
		return nil
	case differs:
		return cli.ExitStatus(results.StatusInvalid.Exit())
	}
	if !slices.ContainsFunc(rows, func(r row) bool { return !r.Median.Near || !r.P90.Near }) {
		fmt.Print("all are within that, but chance could have it so: ")
	}
	fmt.Printf("more --repeats may decide it; at least %d real runs with a result are needed\n", leastRuns)
	return cli.ExitStatus(results.StatusUnknown.Exit())
}

// writeTSV writes the rows to twin.tsv in the runs' directory.
func (o *Options) writeTSV(rows []row) error {
	var b bytes.Buffer
	write(&b, rows)
	path := filepath.Join(o.Location, "twin.tsv")
	return errors.Join(results.WriteFile(path, b.Bytes()), files.GiveToOwner(path, o.Location))
}
