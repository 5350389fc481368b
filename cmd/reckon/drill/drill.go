// Package drill is the command reckon drill. Package workloads/app/drill plans its scenarios.
package drill

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

func init() { campaign.Extend(drill.Extension{}) }

// call holds the drill's own flags.
type call struct {
	only                    []string
	location, resume, shard string
	failOn                  string
	dryRun, keepData        bool
	options                 campaign.Options

	viewDiff string // of the last run that compared views
}

// clusterFlags are the flags of a run that a drill takes, beside those of the workload app.
var clusterFlags = []string{
	"auth", "tls", "etcd-config", "etcd-flag", "failure-timeout", "link-latency", "number-clients", "number-nodes",
}

// New returns the command drill, in the group of commands. runFlags has the flags of all runs.
func New(group string, runFlags *pflag.FlagSet) *cobra.Command {
	var c call
	cmd := &cobra.Command{
		Use: "drill [SYSTEM]", GroupID: group,
		Short: "Put your application through etcd's failures, and judge it",
		Long: `drill first watches your application without a fault, and notes its leased keys and its watches.
It then starts it again for each scenario, and expects them back after the faults. It needs no probe.
SYSTEM is the built-in etcd unless you name another, such as etcd@v3.5, which shows less.

` + human.ManualPage("tasks/application") + ` describes the scenarios and the rules.
The exit status is 0 if all scenarios pass, 1 if one fails, 2 if the application cannot be judged,
3 if a scenario is inconclusive, and 4 if one is not finished or this machine cannot run it.`,
		Example: `  reckon drill --app './scheduler --etcd {endpoints}'
  reckon drill --compose compose.yaml
  reckon drill --compose compose.yaml --only quick
  reckon drill --compose compose.yaml --dry-run >drill.yaml    the scenarios as a matrix file`,
		Args: cobra.ArbitraryArgs, // checked below, so that the error can give an example
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.run(args, givenFlags(cmd.Flags(), runFlags))
		},
	}
	c.bind(cmd.Flags())
	runFlags.VisitAll(func(f *pflag.Flag) {
		family, _, _ := strings.Cut(f.Name, "-")
		setByDrill := f.Name == "app-rules" || f.Name == "app-drill"
		if (family == "app" && !setByDrill) || family == "compose" || slices.Contains(clusterFlags, f.Name) {
			cmd.Flags().AddFlag(withDrillDefault(*f))
		}
	})
	return cmd
}

func (c *call) bind(fs *pflag.FlagSet) {
	fs.StringSliceVar(&c.only, "only", nil, "run only these scenarios: "+strings.Join(drill.Names(), ", ")+
		"; or quick, for those that find most bugs in such an application")
	fs.StringVar(&c.location, "result-location", "",
		"the drill's directory, which must not exist (default runs/drill-TIME)")
	fs.StringVar(&c.resume, "resume", "", "continue the drill in this directory")
	fs.StringVar(&c.shard, "shard", "all", "run part i of n, as i/n; auto takes it from a CI service")
	fs.StringVar(&c.failOn, "fail-on", "", "warning: exit status 1 if a scenario has a warning")
	fs.BoolVar(&c.dryRun, "dry-run", false,
		"watch the application without a fault, and print the scenarios as a matrix file")
	fs.BoolVar(&c.keepData, "keep-data", false,
		"keep each scenario's private data: that of etcd, and the lines in which views differ")
	fs.IntVar(&c.options.Jobs, "jobs", 1, "how many scenarios to run at a time; their instances must share no files")
	fs.IntVar(&c.options.RetryInconclusive, "retry-harness", 2,
		"how often to repeat a scenario whose run was inconclusive")
}

// withDrillDefault returns the flag with the default that it has in a drill, for the help.
func withDrillDefault(f pflag.Flag) *pflag.Flag {
	switch f.Name {
	case "app-restart":
		f.DefValue = "true"
	case "app-recovery-timeout":
		f.DefValue = "0"
		f.Usage = f.Usage + " (default: 30s, plus its TTL, its warm-up and the length of the outage)"
	case "link-latency":
		f.DefValue = "0"
	case "number-clients":
		f.DefValue = "0"
		f.Usage = "how many instances of --app to run (default 1, or 2 with --app-leader)"
	}
	return &f
}

// givenFlags returns the flags of a run that were given. Compose files below the working directory get relative paths,
// so that the matrix file works in another checkout.
func givenFlags(fs, runFlags *pflag.FlagSet) plan.Flags {
	given := plan.Flags{}
	fs.Visit(func(f *pflag.Flag) {
		if runFlags.Lookup(f.Name) != nil {
			given[f.Name] = slices.Clone(plan.FlagValues(f))
		}
	})
	here, _ := os.Getwd() // without it, the paths stay absolute
	for i, path := range given["compose"] {
		if relative, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(relative) {
			given["compose"][i] = relative
		}
	}
	return given
}

func (c *call) validate(args []string, given plan.Flags) error {
	for _, name := range c.only {
		if known := append(drill.Names(), drill.Quick); !slices.Contains(known, name) {
			return fmt.Errorf("--only: %w", flags.Suggest("scenario", name, known))
		}
	}
	describesDrill := len(args)+len(given)+len(c.only) > 0 || c.location != "" || c.shard != "all" || c.dryRun
	switch {
	case c.failOn != "" && c.failOn != "warning":
		return fmt.Errorf("--fail-on %s: want warning", c.failOn)
	case c.options.Jobs < 1:
		return fmt.Errorf("--jobs %d: must be at least 1", c.options.Jobs)
	case c.options.RetryInconclusive < 0:
		return fmt.Errorf("--retry-harness %d: must not be negative", c.options.RetryInconclusive)
	case c.resume != "" && (describesDrill || c.keepData):
		return errors.New("--resume: a drill continues as it was begun; " +
			"only --jobs, --retry-harness and --fail-on may be added")
	case len(given["app-change"]) != len(given["app-view"]):
		return errors.New("a drill needs --app-view and --app-change together; " +
			"for example: --app-view 'cat out.conf' --app-change 'etcdctl del cfg/mode'")
	case c.resume == "" && (len(args) > 1 || len(given["app"])+len(given["compose"]) == 0):
		return errors.New("drill needs --app with one quoted command, or --compose; " +
			"for example: reckon drill --app './scheduler --etcd {endpoints}'")
	}
	return launch.CheckUnused(c.location, "a drill never overwrites another (--resume continues one)")
}

func (c *call) run(args []string, given plan.Flags) error {
	if err := c.validate(args, given); err != nil {
		return err
	}
	defer func() { printViewDiff(history.PrintableWriter(os.Stderr), c.viewDiff) }()
	if c.resume != "" {
		return c.resumeDrill()
	}
	config := drill.Config{System: defaultSystem, Flags: given, Only: c.only, Allowed: checkAllowed}
	if len(args) == 1 {
		config.System = args[0]
	}
	return c.begin(config)
}

const defaultSystem = "etcd"

// repeatCommand returns the command line of the drill, without --only.
func repeatCommand(config drill.Config) string {
	command := []string{"reckon", "drill"}
	if config.System != defaultSystem {
		command = append(command, config.System)
	}
	return results.ShellJoin(append(command, plan.Secrets{}.MaskArguments(config.Flags.Arguments())...)...)
}

func checkAllowed(args plan.Args, given plan.Flags) error {
	p, err := plan.New(args, given)
	if err != nil {
		return err
	}
	if err := launch.Allowed(p); err != nil {
		return fmt.Errorf("%w: %w", drill.ErrUnsupported, err)
	}
	return nil
}
