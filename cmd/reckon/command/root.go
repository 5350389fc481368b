package command

import (
	"cmp"
	"errors"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/compare"
	"github.com/reckon-bench/reckon/cmd/reckon/crashstates"
	"github.com/reckon-bench/reckon/cmd/reckon/data"
	"github.com/reckon-bench/reckon/cmd/reckon/drill"
	"github.com/reckon-bench/reckon/cmd/reckon/gossip"
	"github.com/reckon-bench/reckon/cmd/reckon/hunt"
	"github.com/reckon-bench/reckon/cmd/reckon/kibishii"
	"github.com/reckon-bench/reckon/cmd/reckon/matrix"
	"github.com/reckon-bench/reckon/cmd/reckon/observe"
	"github.com/reckon-bench/reckon/cmd/reckon/runs"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate/atlas"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

const (
	groupStart   = "start"
	groupRead    = "read"
	groupMany    = "many"
	groupBugs    = "bugs"
	groupVirtual = "virtual"
	groupRecords = "records"
	groupData    = "data"
	groupAbout   = "about"
)

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "reckon <system> <topology> <workload> <fault>",
		Short: "Measure and verify what a replicated store does while its network and processes fail",
		Long: `reckon starts a real cluster on an emulated network, sends load and injects
faults. It records every operation, verifies the record, and draws it.`,
		Example: `  reckon etcd simple uniform leader           kill the leader of three nodes
  reckon etcd wan uniform partial-partition   cut one of its links, in a WAN
  reckon etcd wan uniform kill-n -h           the flags of these arguments
  reckon etcd wan uniform kill-n --kill-n 2 --number-nodes 5 --repeats 10
  reckon etcd simple uniform,kibishii intermittent-full --number-clients 2
  reckon etcd wan uniform --faults 'leader at=10s for=5s; lossy at=30s for=9s'`,
		Version:       results.ThisVersions()["reckon"],
		SilenceErrors: true, SilenceUsage: true,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: false},
	}
	root.AddGroup(groups...)
	// The commands share one set, because only one of them runs and declaring the flags is the slowest part of startup.
	runFlags := newRunFlags()
	acceptRunArgs(root, runFlags, plan.New, addRepeatFlags(root))
	run := &cobra.Command{
		Use:   "run <system> <topology> <workload> <fault>",
		Short: "Start a cluster, inject a fault and report (the default command)", GroupID: groupStart,
	}
	acceptRunArgs(run, runFlags, plan.New, addRepeatFlags(run))
	planCmd := &cobra.Command{
		Use:   "plan <system> <topology> <workload> <fault>",
		Short: "Print a run's hosts, links and timeline without running it", GroupID: groupStart,
	}
	acceptRunArgs(planCmd, runFlags, plan.New, ignoreRepeatFlags(planCmd, printPlan))
	hideFlags(planCmd, "debug", "keep-data", "record-only", "result-location", "threshold")
	runsCmds := runs.Commands(groupRead) // runs, then what shows them as pages
	for _, c := range runsCmds[1:] {
		c.GroupID = groupRecords
	}
	// In the order of use, in which help lists them.
	root.AddCommand(run, drill.New(groupStart, runFlags))
	root.AddCommand(observe.New(groupStart), planCmd, newDoctor(), newList())
	root.AddCommand(runsCmds[0], newCheck(), newReport(), newLogs(), compare.New(groupRead, simulate.Plans{}))
	root.AddCommand(matrix.New(groupMany, simulate.Plans{}), compare.NewPlot(groupMany), newSimulate(runFlags))
	root.AddCommand(newHunt(runFlags), hunt.NewSearch(groupBugs), hunt.NewShrink(groupBugs))
	root.AddCommand(hunt.NewZoo(groupBugs)...)
	root.AddCommand(crashstates.New(groupBugs), newLab(runFlags), newTwin(runFlags), newTune(runFlags))
	root.AddCommand(atlas.New(groupVirtual))
	root.AddCommand(newRerun(), newExport(), observe.NewMark(groupRecords))
	root.AddCommand(runsCmds[1:]...)
	root.AddCommand(matrix.NewMerge(groupRecords, simulate.Plans{}), data.New(groupData), kibishii.New(groupData))
	root.AddCommand(alsoAsSystem(gossip.New(groupData), runFlags), alsoAsSystem(newProgram(groupData), runFlags))
	root.AddCommand(newVersion(), newMan())
	root.SetHelpCommand(newHelp())
	root.SetHelpCommandGroupID(groupAbout)
	root.SetCompletionCommandGroupID(groupAbout)
	fitHelp(root)
	return root
}

// localFlags holds the flags that affect only this invocation and are not part of the run's plan.
type localFlags struct {
	verbose  bool
	location string
	keepData bool
	record   bool
	debug    bool
	limits   launch.Thresholds
	origin   plan.Origin
	attempts *attempts // nil unless the run may be repeated
}

func (l *localFlags) bind(fs *pflag.FlagSet) {
	l.limits.Bind(fs)
	launch.BindOrigin(fs, &l.origin)
	cli.BindVerbose(fs, &l.verbose)
	fs.StringVar(&l.location, "result-location", "",
		"the run's directory, which must not exist (default runs/TIME-ARGUMENTS)")
	fs.BoolVar(&l.keepData, "keep-data", false,
		"keep the data of nodes and workers; an invalid or unknown run keeps it anyway, unless it is private "+
			"or the run has --record-only")
	fs.BoolVar(&l.record, "record-only", false,
		"only record the run; reckon check can check and draw it later, on any machine and without root")
	fs.BoolVarP(&l.debug, "debug", "d", false,
		"start the cluster and open a prompt, where you send load and inject faults by hand. It also reads a "+
			"script from standard input")
}

// validate returns an error for flags that are malformed or conflict. It is called before anything is started.
func (l *localFlags) validate() error {
	thresholds, err := l.limits.Parse()
	if err == nil && len(thresholds) > 0 && (l.record || l.debug) {
		err = errors.New("--threshold cannot be combined with --record-only or --debug, which measure nothing; " +
			"reckon check DIR takes it too")
	}
	return err
}

// newRunFlags returns the flags of all systems, topologies, workloads and faults.
func newRunFlags() *pflag.FlagSet {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.AddArgFlags(fs)
	launch.TrackFiles(fs)
	return fs
}

// A planner makes the plan of a run.
type planner = func(plan.Args, plan.Flags) (*plan.Plan, error)

// A planAction is what a command does with the plan of a run.
type planAction = func(*cobra.Command, *plan.Plan, localFlags) error

// acceptRunArgs makes the command accept the four arguments and all flags of a run. The command builds a plan with
// newPlan and passes it to do.
func acceptRunArgs(cmd *cobra.Command, runFlags *pflag.FlagSet, newPlan planner, do planAction) {
	var l localFlags
	l.bind(cmd.Flags())
	cmd.Flags().AddFlagSet(runFlags)
	flags.AddAliases(cmd.Flags())
	cmd.Flags().BoolFunc(helpAll, "as --help, with every flag", func(string) error {
		return cmd.Flags().Set("help", "true")
	})
	hideFlags(cmd, helpAll)
	cmd.Args = cobra.ArbitraryArgs // checked below, where the error can give an example
	cmd.ValidArgsFunction = cli.CompleteArgs
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 && cmd.Flags().NFlag() == 0 && !cmd.HasParent() {
			return cmd.Help()
		}
		if err := refusedFlag(cmd); err != nil {
			return err
		}
		runArgs, err := cli.ParseArgs(cmd, args)
		if err != nil {
			return cmp.Or(argumentsHint(cmd, args), err)
		}
		if err := l.validate(); err != nil {
			return err
		}
		done := cli.Announce(cmd.ErrOrStderr(), cli.Patience,
			"planning "+runArgs.String()+": many hosts or faults take a while")
		p, err := newPlan(runArgs, givenRunFlags(cmd.Flags()))
		done()
		if err != nil {
			return cmp.Or(argumentsHint(cmd, args), err)
		}
		p.Origin = launch.CompleteOrigin(l.origin, cmd.Flags())
		p.Origin.Warnings = append(p.Origin.Warnings, flags.SyntaxWarnings(cmd.Flags())...)
		if err := launch.CheckOverlaps(p, cmd.Flags()); err != nil {
			return err
		}
		l.limits.Control = p.Origin.Control
		if err := l.limits.Check(p); err != nil {
			return err
		}
		return do(cmd, p, l)
	}
	cmd.SetFlagErrorFunc(plainFlagError)
	defaultHelp := new(cobra.Command).HelpFunc()
	cmd.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c != cmd { // subcommands inherit the help function, but take no arguments of a run
			defaultHelp(c, args)
			return
		}
		help(c, args)
	})
}

// givenRunFlags returns the flags of the run that were given on the command line.
func givenRunFlags(fs *pflag.FlagSet) plan.Flags {
	local := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(localFlags).bind(local)
	return cli.GivenFlags(fs, func(f *pflag.Flag) bool {
		isHelp := f.Name == "help" || f.Name == helpAll
		return isHelp || local.Lookup(f.Name) != nil || f.Annotations[simulate.NotOfTheRun] != nil
	})
}
