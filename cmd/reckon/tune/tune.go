// Package tune is the command that answers which election timeout an etcd should have: how long it is
// down after its leader dies, and how often it replaces a healthy leader, for many settings, in virtual
// time; some settings are confirmed by real runs.
package tune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/command/launch"
	"github.com/reckon-bench/reckon/internal/flushtime"
	"github.com/reckon-bench/reckon/reckon/child"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/matrix"
	"github.com/reckon-bench/reckon/results/study"
)

// Options are the command's own flags.
type Options struct {
	timeouts []string
	runs     int // in which the leader is killed
	calm     time.Duration
	flush    time.Duration
	fsyncs   flushtime.Distribution // measured ones, in place of flush
	repeats  int                    // real ones
	quick    bool
	shard    string
	dryRun   bool
}

// usual are the election timeouts that are tried: from the shortest that suits a data centre to etcd's
// advice for links around the world.
var usual = []string{"100ms", "200ms", "300ms", "500ms", "700ms", "1s", "1.5s", "2s", "3s", "5s"}

// Bind declares the flags.
func (o *Options) Bind(fs *pflag.FlagSet) {
	fs.BoolVar(&o.quick, "quick", false, "answer within a minute: with pre-vote and ten heartbeats, try timeouts "+
		"from ten round trips upwards until one replaces no healthy leader")
	fs.StringSliceVar(&o.timeouts, "election-timeouts", usual,
		"those to be tried; ones too short for a round trip are left out")
	fs.IntVar(&o.runs, "runs", 50, "how many simulated runs of each setting have the leader killed")
	flags.Former(fs, "deaths", "runs")
	flags.SecondsVar(fs, &o.calm, "calm", 10*time.Hour,
		"fault-free virtual time per setting, in which needless elections are counted")
	flags.SecondsVar(fs, &o.flush, "flush-spread", 0, "each flush of a disk takes a random time longer, of this mean")
	fs.Var(&o.fsyncs, "disk-distribution", flushtime.Usage)
	fs.IntVar(&o.repeats, "repeats", 0, "confirm some settings by real runs, so many of each")
	flags.Former(fs, "confirm", "repeats")
	fs.StringVar(&o.shard, "shard", "all", "i/n: make the i-th of n parts of the runs")
	fs.BoolVar(&o.dryRun, "dry-run", false, "print how many runs there are, and how long they take")
}

// A tuner carries a study out.
type tuner struct {
	Options
	words    plan.Words
	given    plan.Flags // what describes links and load
	location string
	setups   []Setup
	untried  []Setup        // with quick: those that are tried next, in this order
	floor    time.Duration  // below which no election timeout is advised
	longer   map[Setup]bool // with quick: the settings that get all of calm
	record   *study.Record
}

// own are flags that the study sets.
var own = []string{"failure-timeout", "duration", "seed", "fault-at", "fault-for", "etcd-flag", "rate", "faults"}

// Run carries the study out, or goes on with the one in the directory.
func (o *Options) Run(out, progress io.Writer, p *plan.Plan, location string) error {
	t := &tuner{Options: *o, words: p.Words, given: plan.Flags{}, location: location, longer: map[Setup]bool{}}
	if err := t.plan(p); err != nil {
		return err
	}
	shard, err := matrix.ParseShard(o.shard)
	if err != nil {
		return fmt.Errorf("--shard: %w", err)
	}
	sim.CollectRarely()
	t.location = launch.Place(t.location, "tune")
	trials := t.trials()
	if o.dryRun {
		return t.estimate(out, trials, shard)
	}
	if t.record, err = study.Open(t.location, t.form(), shard); err != nil {
		return fmt.Errorf("--result-location: %w", err)
	}
	defer t.record.Close()
	ctx, stop := signal.NotifyContext(context.Background(), child.Interrupts()...)
	defer stop()
	if !o.quick && shard.Of <= 1 {
		fmt.Fprintf(progress, "simulating %d settings; --quick gives a first answer sooner\n", len(t.setups))
	}
	if err := t.simulate(ctx, trials, shard, progress); err != nil {
		return exit.Harness(err)
	}
	if ctx.Err() != nil {
		fmt.Fprintf(out, "interrupted after %d of %d runs; the same command with --result-location %s goes on\n",
			len(t.record.Done), len(trials), results.Quote(t.location))
		return exit.Status(results.StatusUnknown.Exit())
	}
	if shard.Of > 1 && len(t.record.Done) < len(trials) {
		fmt.Fprintf(out, "%d of %d runs are done: copy the files of all shards into one directory, and call reckon tune with that\n", len(t.record.Done), len(trials))
		return nil
	}
	stop() // from here on real runs get the interrupts
	return t.conclude(out, progress)
}

// simulate makes the runs that are missing. A quick study goes on to longer timeouts until it has one to advise, and
// then gives that one all of --calm: rare elections do not show in the short time that the others get.
func (t *tuner) simulate(ctx context.Context, trials []trial, shard matrix.Shard, progress io.Writer) error {
	add := func(r trial, came string) error { return t.record.Add(r.String(), came) }
	for {
		if err := study.Simulate(ctx, t.missing(trials, shard), t.one, add, progress); err != nil || ctx.Err() != nil {
			return err
		}
		if len(t.missing(trials, matrix.Shard{})) > 0 {
			return nil // other shards have them
		}
		all, err := t.points()
		if err != nil {
			return err
		}
		best, ok := Advise(all, t.floor)
		switch {
		case len(t.untried) > 0 && (!ok || t.untried[0].Election < best.Election):
			t.setups, t.untried = append(t.setups, t.untried[0]), t.untried[1:]
			slices.SortFunc(t.setups, byElection)
		case ok && best.Calm+stretch <= t.calm:
			fmt.Fprintf(progress, "first answer: an election timeout of %v; watching it for %v of virtual time\n",
				best.Election, t.calm)
			t.longer[best.Setup] = true
		default:
			return nil
		}
		trials, shard = t.trials(), matrix.Shard{}
	}
}

// trips is how many round trips an election timeout is at least, as etcd's guide to tuning wants it.
const trips = 10

// plan takes from the command line's plan what the study keeps, and works out the settings.
func (t *tuner) plan(p *plan.Plan) error {
	system, _, _ := strings.Cut(t.words.System, "@")
	switch {
	case system != "etcd":
		return fmt.Errorf("system %s: tune varies the settings of etcd: want etcd", t.words.System)
	case t.words.Fault != "leader":
		return fmt.Errorf("fault %s: tune kills the leader: want leader", t.words.Fault)
	case t.runs < 5:
		return fmt.Errorf("--runs %d: must be at least 5", t.runs)
	case t.calm < stretch:
		return fmt.Errorf("--calm %v: must be at least %v", t.calm, stretch)
	case t.repeats < 0 || t.flush < 0:
		return errors.New("--repeats, --flush-spread: not negative")
	case t.flush > 0 && t.fsyncs.String() != "":
		return errors.New("--disk-distribution says how long fsyncs take: leave --flush-spread out")
	}
	for _, name := range p.Given {
		if slices.Contains(own, name) {
			return fmt.Errorf("--%s: the study sets it", name)
		}
		t.given[name] = p.Flags[name]
	}
	farthest := time.Duration(0)
	for _, a := range p.Members {
		for _, b := range p.Members {
			if a.Name != b.Name {
				there := link.Path{From: a.Name, To: b.Name}
				farthest = max(farthest, p.Links[there].Delay+p.Links[there.Back()].Delay)
			}
		}
	}
	t.floor = trips * farthest
	for _, s := range t.timeouts {
		d, err := time.ParseDuration(strings.TrimSpace(s))
		if err != nil || d < 50*time.Millisecond || d%(50*time.Millisecond) != 0 || d > 50*time.Second {
			return fmt.Errorf("--election-timeouts %s: want times from 50ms to 50s that are multiples of 50ms, such as 500ms,1s", s)
		}
		switch {
		case d <= 2*farthest, t.quick && d < t.floor:
		case t.quick:
			t.setups = append(t.setups, Setup{Election: d, Heartbeat: d / 10, PreVote: true})
		default:
			for _, beats := range []time.Duration{10, 5} {
				for _, preVote := range []bool{true, false} {
					t.setups = append(t.setups, Setup{Election: d, Heartbeat: d / beats, PreVote: preVote})
				}
			}
		}
	}
	if len(t.setups) == 0 {
		return fmt.Errorf("--election-timeouts: a round trip takes %v, and each must be above twice that, "+
			"with --quick at least ten times", farthest)
	}
	if t.quick { // it begins with the shortest, and etcd's default to compare with
		slices.SortFunc(t.setups, byElection)
		shortest := t.setups[0]
		first := func(s Setup) bool { return s == shortest || s == etcdDefault }
		t.untried = slices.DeleteFunc(slices.Clone(t.setups), first)
		t.setups = slices.DeleteFunc(t.setups, func(s Setup) bool { return !first(s) })
	}
	return nil
}

func byElection(a, b Setup) int { return cmp.Compare(a.Election, b.Election) }

// form returns the study's title and the columns of its record.
func (t *tuner) form() study.Form {
	args := []string{"reckon tune", t.words.String()}
	for _, name := range slices.Sorted(maps.Keys(t.given)) {
		for _, v := range t.given[name] {
			args = append(args, "--"+name+"="+v)
		}
	}
	if times := t.fsyncs.String(); times != "" {
		args = append(args, "--disk-distribution="+times)
	}
	return study.Form{
		Title:   strings.Join(append(args, fmt.Sprintf("--flush-spread=%v", t.flush)), " "),
		Columns: "election timeout, ms\theartbeat, ms\tpre-vote\tleader killed\tseed\toutage, ms, or new leaders", Run: 5,
	}
}

func (t *tuner) missing(all []trial, shard matrix.Shard) []trial {
	return study.Missing(all, shard, func(r trial) bool { _, done := t.record.Done[r.String()]; return done })
}

// sampled is how many runs a dry run makes to see how long they take.
const sampled = 20

func (t *tuner) estimate(out io.Writer, trials []trial, shard matrix.Shard) (err error) {
	if t.record, err = study.Read(t.location, t.form()); err != nil {
		return fmt.Errorf("--result-location: %w", err)
	}
	left := t.missing(trials, shard)
	took, err := study.Estimate(left, sampled, t.one)
	if err != nil {
		return exit.Harness(err)
	}
	fmt.Fprintf(out, "%d settings, %d runs, of which %d are to be made here: some %v on this machine as it is now\n", len(t.setups), len(trials), len(left), took)
	return nil
}
