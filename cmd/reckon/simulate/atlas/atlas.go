// Package atlas has the command that simulates etcd's raft on every connectivity graph of a small
// cluster, from every place of the leader, with pre-vote and without, and holds it to theory.
package atlas

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// call holds the flags of one call.
type call struct {
	Study
	shard    string
	location string
	dryRun   bool
	sample   int
}

// New returns the command, in the group of commands.
func New(group string) *cobra.Command {
	var c call
	cmd := &cobra.Command{
		Use: "atlas", Short: "Simulate etcd's raft on every connectivity graph of three or five members", GroupID: group,
		Long: `A connectivity graph says which members' messages arrive at which others. From one moment on, a simulated
cluster is connected as the graph says, and clients, who reach every member, go on writing. Is there service,
after how long, and does it last? Every graph is tried with the leader at every place, with pre-vote and
without, and compared with what theory expects. The results are at
` + human.ManualPage("studies/atlas") + `

The directory gets a line for every run (runs-*.tsv), the tables (atlas.md) and a figure (atlas.svg). A call
with a directory that exists makes the runs that are missing there. To spread the runs over machines, give each
a --shard, copy all runs-*.tsv into one directory, and call reckon atlas once more with that.`,
		Example: `  reckon atlas --nodes 3 --repeats 20
  reckon atlas --nodes 5 --both-ways --repeats 10
  reckon atlas --nodes 5 --dry-run                       how many runs, and how long they take
  reckon atlas --nodes 5 --result-location runs/five     again, to continue
  reckon atlas --nodes 5 --both-ways --sample 20 | sh    twenty of them on real clusters`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return c.run(cmd.OutOrStdout(), cmd.ErrOrStderr()) },
	}
	fs := cmd.Flags()
	fs.IntVar(&c.Nodes, "nodes", 3, "members: 3 or 5")
	fs.BoolVar(&c.BothWays, "both-ways", false, "leave out graphs with a connection that works one way only, as none lasts over TCP")
	fs.IntVar(&c.Repeats, "repeats", 1, "runs of each graph, place of the leader, and setting of pre-vote")
	fs.Uint64Var(&c.Seed, "seed", 1, "the first of the runs' seeds")
	flags.SecondsVar(fs, &c.Duration, "duration", 30*time.Second, "how long service may take to come back; a run ends sooner once it is steady")
	fs.StringVar(&c.shard, "shard", "all", "i/n: make the i-th of n parts of the runs")
	fs.StringVar(&c.location, "result-location", "", "the directory of the results; runs that it has are not repeated (default runs/TIME-atlas)")
	fs.BoolVar(&c.dryRun, "dry-run", false, "print how many runs there are, and how long they take")
	fs.IntVar(&c.sample, "sample", 0, "simulate nothing, and print the commands that run so many cells, drawn at random, on real clusters")
	return cmd
}

// validate returns what is wrong with the flags, nil if nothing is.
func (c *call) validate() error {
	switch {
	case c.Nodes != 3 && c.Nodes != 5:
		return fmt.Errorf("--nodes %d: want 3 or 5", c.Nodes)
	case c.Repeats < 1 || c.Repeats > 10_000:
		return fmt.Errorf("--repeats %d: must be from 1 to 10,000", c.Repeats)
	case c.sample < 0:
		return fmt.Errorf("--sample %d: must be at least 0", c.sample)
	case c.Duration < steady || c.Duration > time.Hour:
		return fmt.Errorf("--duration %v: must be from %v to 1h", c.Duration, steady)
	}
	return nil
}

func (c *call) run(out, progress io.Writer) error {
	if err := c.validate(); err != nil {
		return err
	}
	shard, err := matrix.ParseShard(c.shard)
	if err != nil {
		return fmt.Errorf("--shard: %w", err)
	}
	sim.CollectRarely()
	c.location = launch.Place(c.location, "atlas")
	if c.sample > 0 {
		c.printSample(out)
		return nil
	}
	all := c.Runs()
	if c.dryRun {
		return c.estimate(out, all, shard)
	}
	unlock, err := launch.Lock(c.location, shard)
	if err != nil {
		return fmt.Errorf("--result-location: %v", err) // a usage error, whatever the cause
	}
	defer unlock()
	rec, err := open(c.location, c.Study, shard)
	if err != nil {
		return err
	}
	defer rec.Close()
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	err = simulate.SimulateStudy(ctx, missing(all, shard, rec.done), c.one, rec.add, progress)
	if err == nil {
		err = c.conclude(rec, len(all))
	}
	if err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(out, "%s of %s runs are done: %s\n", human.Count(len(rec.done)), human.Count(len(all)), filepath.Join(c.location, tableFile))
	if ctx.Err() != nil {
		fmt.Fprintf(out, "interrupted; to continue: reckon atlas %s --shard %s --result-location %s\n", c.Flags(), c.shard, results.Quote(c.location))
		return cli.ExitStatus(results.StatusUnknown.Exit())
	}
	return nil
}

// missing returns the shard's runs that are not done. Shards take turns along the shuffled order.
func missing(all []run, shard matrix.Shard, done map[run]outcome) []run {
	return simulate.MissingFromStudy(all, shard, func(r run) bool { _, ok := done[r]; return ok })
}

// one makes a run.
func (c *call) one(_ context.Context, r run) (outcome, error) {
	return cell{Graph: r.Graph, PreVote: r.PreVote}.simulate(r.Seed, c.Duration)
}

// tried is how many runs a dry run makes to see how long they take.
const tried = 50

func (c *call) estimate(out io.Writer, all []run, shard matrix.Shard) error {
	rec, err := read(c.location, c.Study)
	if err != nil {
		return err
	}
	left := missing(all, shard, rec.done)
	took, err := simulate.EstimateStudy(left, tried, c.one)
	if err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(out, "%s runs, of which %s are to be made here: some %v on this machine as it is now\n", human.Count(len(all)), human.Count(len(left)), took)
	return nil
}

// The files beside the record.
const (
	tableFile  = "atlas.md"
	figureFile = "atlas.svg"
)

// conclude writes the tables and the figure of what has been done of so many runs.
func (c *call) conclude(rec *record, of int) error {
	svg, err := figure(c.Study, rec.done)
	if err != nil {
		return err
	}
	return errors.Join(
		results.WriteFile(filepath.Join(c.location, tableFile), []byte(tables(c.Study, rec.done, of))),
		results.WriteFile(filepath.Join(c.location, figureFile), svg),
	)
}
