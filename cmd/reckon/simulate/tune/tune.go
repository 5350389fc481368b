// Package tune implements reckon tune, which recommends an election timeout for etcd. It simulates many settings, and
// measures for each how long the cluster is down after its leader dies, and how often it replaces a healthy leader.
// Real runs can confirm some of the settings.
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

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// Options are the command's own flags.
type Options struct {
	timeouts []string
	runs     int // simulated runs per setup in which the leader is killed
	calm     time.Duration
	flush    time.Duration
	fsyncs   flushtime.Distribution // measured fsync times, in place of flush
	repeats  int                    // real runs per confirmed setup
	quick    bool
	shard    string
	dryRun   bool
}

// defaultTimeouts range from the shortest election timeout that suits a data centre to etcd's advice for global links.
var defaultTimeouts = []string{"100ms", "200ms", "300ms", "500ms", "700ms", "1s", "1.5s", "2s", "3s", "5s"}

// Bind declares the flags.
func (o *Options) Bind(fs *pflag.FlagSet) {
	fs.BoolVar(&o.quick, "quick", false, "answer within a minute: with pre-vote and ten heartbeats, try timeouts "+
		"from ten round trips upwards until one replaces no healthy leader")
	fs.StringSliceVar(&o.timeouts, "election-timeouts", defaultTimeouts,
		"those to be tried; ones too short for a round trip are left out")
	fs.IntVar(&o.runs, "runs", 50, "how many simulated runs of each setting have the leader killed")
	flags.SecondsVar(fs, &o.calm, "calm", 10*time.Hour,
		"fault-free virtual time per setting, in which needless elections are counted")
	flags.SecondsVar(fs, &o.flush, "flush-spread", 0, "each flush of a disk takes a random time longer, of this mean")
	fs.Var(&o.fsyncs, "disk-distribution", flushtime.Usage)
	fs.IntVar(&o.repeats, "repeats", 0, "confirm some settings by real runs, so many of each")
	fs.StringVar(&o.shard, "shard", "all", "i/n: make the i-th of n parts of the runs")
	fs.BoolVar(&o.dryRun, "dry-run", false, "print how many runs there are, and how long they take")
	flags.TrackRepeats(fs)
}

// A tuner runs one study.
type tuner struct {
	Options
	args     plan.Args
	given    plan.Flags // the user's flags, which describe links and load
	notes    []string   // on how the user's files were read
	location string
	setups   []Setup
	untried  []Setup        // with quick: those that are tried next, in this order
	floor    time.Duration  // below which no election timeout is advised
	fullCalm map[Setup]bool // with quick: the settings that get all of calm
	record   *simulate.StudyRecord

	planWarnings []string // about the user's flags and files
}

// ReservedFlags are set by the study, so the user may not give them.
var ReservedFlags = []string{
	"failure-timeout", "duration", "seed", "fault-at", "fault-for", "etcd-flag", "rate", "faults",
}

// Run runs the study, or resumes the one in location.
func (o *Options) Run(out, progress io.Writer, p *plan.Plan, location string) error {
	t := &tuner{Options: *o, args: p.Args, given: plan.Flags{}, location: location, fullCalm: map[Setup]bool{}}
	if err := t.plan(p); err != nil {
		return err
	}
	shard, err := matrix.ParseShard(o.shard)
	if err != nil {
		return fmt.Errorf("--shard: %w", err)
	}
	for _, note := range t.notes {
		fmt.Fprintln(progress, "note:", history.Printable(note))
	}
	sim.CollectRarely()
	t.location = launch.Place(t.location, "tune")
	trials := t.trials()
	if o.dryRun {
		return t.estimate(out, trials, shard)
	}
	unlock, err := launch.Lock(t.location, shard)
	if err != nil {
		return fmt.Errorf("--result-location: %v", err) // a usage error, whatever the cause
	}
	defer unlock()
	if t.record, err = simulate.OpenStudy(t.location, t.form(), shard); err != nil {
		return fmt.Errorf("--result-location: %w", err)
	}
	defer t.record.Close()
	proc.SurviveClosedOutput()
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	if !o.quick && shard.Of <= 1 {
		fmt.Fprintf(progress, "simulating %d settings; --quick gives a first answer sooner\n", len(t.setups))
	}
	if err := t.simulate(ctx, trials, shard, progress); err != nil {
		return cli.HarnessError(err)
	}
	if ctx.Err() != nil {
		fmt.Fprintf(out, "interrupted after %d of %d runs; the same command with --result-location %s goes on\n",
			len(t.record.Done), len(trials), results.Quote(t.location))
		return cli.ExitStatus(results.StatusUnknown.Exit())
	}
	if shard.Of > 1 && len(t.record.Done) < len(trials) {
		fmt.Fprintf(out, "%d of %d runs are done: copy the files of all shards into one directory, "+
			"and call reckon tune with that\n", len(t.record.Done), len(trials))
		return nil
	}
	stop() // from here on real runs get the interrupts
	return t.conclude(out, progress)
}

// simulate makes the runs that are missing. A quick study goes on to longer timeouts until it has one to advise, and
// then gives that one all of --calm: rare elections do not show in the short time that the others get.
func (t *tuner) simulate(ctx context.Context, trials []trial, shard matrix.Shard, progress io.Writer) error {
	add := func(r trial, result string) error { return t.record.Add(r.key(), result) }
	for {
		if err := simulate.SimulateStudy(ctx, t.missingTrials(trials, shard), t.simulateTrial, add, progress); err != nil || ctx.Err() != nil {
			return err
		}
		if len(t.missingTrials(trials, matrix.Shard{})) > 0 {
			return nil // other shards have them
		}
		all, err := t.points()
		if err != nil {
			return err
		}
		best, ok := advise(all, t.floor)
		switch {
		case len(t.untried) > 0 && (!ok || t.untried[0].Election < best.Election):
			t.setups = append(t.setups, t.untried[0])
			t.untried = t.untried[1:]
			slices.SortFunc(t.setups, byElection)
		case ok && best.Calm+calmRunDuration <= t.calm:
			fmt.Fprintf(progress, "first answer: an election timeout of %v; watching it for %v of virtual time\n",
				best.Election, t.calm)
			t.fullCalm[best.Setup] = true
		default:
			return nil
		}
		trials = t.trials()
		shard = matrix.Shard{}
	}
}

// minRoundTrips is the shortest election timeout that etcd's tuning guide advises, in round trips. Below that, a few
// late packets can unseat a leader, and simulated links show this too rarely.
const minRoundTrips = 10

// plan validates the command line, copies the user's flags from p, and chooses the setups.
func (t *tuner) plan(p *plan.Plan) error {
	t.args.System = p.Import.GivenSystem(t.args.System)
	system, _, _ := strings.Cut(t.args.System, "@")
	switch {
	case system != "etcd":
		return fmt.Errorf("system %s: tune varies the settings of etcd: want etcd", t.args.System)
	case slices.Contains(p.Given, "faults"):
		return errors.New("--faults: tune only kills the leader; to compare timeouts under a timeline, give a matrix " +
			"file your faults and failure-timeout: [1s, 2s, 5s], and run reckon matrix FILE --simulate")
	case t.args.Fault != "leader":
		return fmt.Errorf("fault %s: tune kills the leader: want leader", t.args.Fault)
	case t.runs < 5:
		return fmt.Errorf("--runs %d: must be at least 5", t.runs)
	case t.calm < calmRunDuration:
		return fmt.Errorf("--calm %v: must be at least %v", t.calm, calmRunDuration)
	case t.repeats < 0 || t.flush < 0:
		return errors.New("--repeats and --flush-spread must not be negative")
	case t.flush > 0 && t.fsyncs.String() != "":
		return errors.New("--disk-distribution cannot be combined with --flush-spread")
	}
	if err := t.takeFlags(p); err != nil {
		return err
	}
	return t.chooseSetups(longestRoundTrip(p))
}

// takeFlags copies the user's flags. Of a configuration file, it leaves out the settings that the study varies.
func (t *tuner) takeFlags(p *plan.Plan) error {
	t.notes = preview.InputNotes(p)
	t.planWarnings = preview.FlagWarnings(p)
	var withoutFile plan.Flags
	if p.Import != nil {
		withoutFile = p.Import.FlagsBefore
		t.notes = append(t.notes, p.Import.File+": tune varies election-timeout, heartbeat-interval and pre-vote")
	}
	for _, name := range p.Given {
		switch before, fromFile := withoutFile[name]; {
		case fromFile && name == "failure-timeout":
		case fromFile && name == "etcd-flag" && len(before) == 0:
			t.given[name] = slices.DeleteFunc(slices.Clone(p.Flags[name]), func(flag string) bool {
				return strings.HasPrefix(flag, "heartbeat-interval=")
			})
		case slices.Contains(ReservedFlags, name):
			return fmt.Errorf("--%s: tune sets this flag itself; leave it out", name)
		default:
			t.given[name] = p.Flags[name]
		}
	}
	return nil
}

// longestRoundTrip returns the longest planned round-trip time between two nodes.
func longestRoundTrip(p *plan.Plan) (longest time.Duration) {
	for _, a := range p.Members {
		for _, b := range p.Members {
			if a.Name != b.Name {
				path := link.Path{From: a.Name, To: b.Name}
				longest = max(longest, p.Links[path].Delay+p.Links[path.Back()].Delay)
			}
		}
	}
	return longest
}

// chooseSetups sets t.floor, t.setups and t.untried from --election-timeouts and the longest round trip.
func (t *tuner) chooseSetups(roundTrip time.Duration) error {
	const step, maxTimeout = 50 * time.Millisecond, 50 * time.Second
	t.floor = minRoundTrips * roundTrip
	for _, s := range t.timeouts {
		d, err := time.ParseDuration(strings.TrimSpace(s))
		inRange := d >= step && d <= maxTimeout
		if err != nil || !inRange || d%step != 0 {
			return fmt.Errorf("--election-timeouts %s: want times from 50ms to 50s that are multiples of 50ms, such as 500ms,1s", s)
		}
		switch {
		case d <= 2*roundTrip, t.quick && d < t.floor: // too short to try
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
		return fmt.Errorf("--election-timeouts: all are too short for a round trip of %v; "+
			"want more than two round trips, or at least ten with --quick", roundTrip)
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
func (t *tuner) form() simulate.StudyForm {
	args := []string{"reckon tune", t.args.String()}
	for _, name := range slices.Sorted(maps.Keys(t.given)) {
		for _, v := range t.given[name] {
			args = append(args, "--"+name+"="+v)
		}
	}
	if times := t.fsyncs.String(); times != "" {
		args = append(args, "--disk-distribution="+times)
	}
	return simulate.StudyForm{
		Title:   strings.Join(append(args, fmt.Sprintf("--flush-spread=%v", t.flush)), " "),
		Columns: "election timeout, ms\theartbeat, ms\tpre-vote\tleader killed\tseed\toutage, ms, or new leaders", Run: 5,
	}
}

func (t *tuner) missingTrials(all []trial, shard matrix.Shard) []trial {
	return simulate.MissingFromStudy(all, shard, func(r trial) bool { _, done := t.record.Done[r.key()]; return done })
}

// estimateRuns is how many runs a dry run makes to see how long they take.
const estimateRuns = 20

func (t *tuner) estimate(out io.Writer, trials []trial, shard matrix.Shard) (err error) {
	if t.record, err = simulate.ReadStudy(t.location, t.form()); err != nil {
		return fmt.Errorf("--result-location: %w", err)
	}
	left := t.missingTrials(trials, shard)
	took, err := simulate.EstimateStudy(left, estimateRuns, t.simulateTrial)
	if err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(out, "%s, %s, of which %d are to be made here: some %v on this machine as it is now\n",
		human.CountOf(len(t.setups), "setting"), human.CountOf(len(trials), "run"), len(left), took)
	return nil
}
