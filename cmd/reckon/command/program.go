package command

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/moby/sys/reexec"
	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// newProgram returns the command, in the group of commands.
func newProgram(group string) *cobra.Command {
	parent := &cobra.Command{
		Use: "program", Short: "Test the YAML file that describes your own store", GroupID: group,
		Long: "Test the YAML file that describes a store, before you use it in a run.",
		Example: `  reckon program check mystore.yaml
  reckon program check zookeeper
  reckon program simple uniform leader --program mystore.yaml`,
	}
	return cli.NewSuite(parent, newProgramCheck())
}

// rootFSFlags are the flags that give members a file system of their own.
var rootFSFlags = []string{"program-root", "program-image"}

func newProgramCheck() *cobra.Command {
	cmd := &cobra.Command{
		Use: "check <file or name>",
		Short: "Start the store's members, ask them for their state, write and read, " +
			"and name the key that is wrong",
		Long: `Start three members of the described store, as a run does, ask each for its state, write one key and read it
through each member. It names the key of the description to look at where something does not work.

Exit status: 0, or 1 if something does not work; 2 if nothing was started.`,
		Args: cobra.ExactArgs(1),
	}
	set := cmd.Flags().StringArray("program-set", nil, "override a setting of the --program file, as name=value; repeatable")
	cmd.Flags().String("program-root", "", "a directory that members have as their file system")
	cmd.Flags().String("program-image", "", "an image of the local Docker engine that members have as their file system")
	timeout := cmd.Flags().Duration("failure-timeout", 0, "the election timeout, which the description may use (default that of runs)")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		given := plan.Flags{"program": args}
		if len(*set) > 0 {
			given["program-set"] = *set
		}
		for _, name := range rootFSFlags {
			if f := cmd.Flags().Lookup(name); f.Changed {
				given[name] = []string{f.Value.String()}
			}
		}
		if *timeout != 0 {
			given["failure-timeout"] = []string{timeout.String()}
		}
		return checkProgram(given)
	}
	return cmd
}

// checkProgram tests the description in an isolated process tree, and removes all files afterwards.
func checkProgram(given plan.Flags) error {
	p, err := plan.New(plan.Args{System: "program", Topology: "simple", Workload: "uniform", Fault: "none"}, given)
	if err != nil {
		return err
	}
	if err := launch.Ready(p); err != nil {
		return err
	}
	parent, err := os.MkdirTemp("", "reckon-check-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(parent)
	dir, err := results.Create(filepath.Join(parent, "run"))
	if err != nil {
		return err
	}
	if err := dir.WritePlan(results.NewPlanFile(p, dir.Path())); err != nil {
		return err
	}
	cmd := reexec.Command(role, dir.Path())
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err = host.RunIsolated(cmd)
	var ended *exec.ExitError
	switch {
	case errors.As(err, &ended) && ended.ExitCode() == launch.NotPermitted: // the child has printed the reason
		return cli.ExitStatus(cli.UsageStatus)
	case errors.As(err, &ended):
		return cli.ExitStatus(1)
	case err != nil:
		return err
	}
	var run strings.Builder
	run.WriteString("reckon program simple uniform leader")
	for _, name := range append([]string{"program", "program-set"}, rootFSFlags...) {
		for _, value := range given[name] {
			run.WriteString(" --" + name + " " + results.Quote(value))
		}
	}
	fmt.Println("It works. A run: " + run.String())
	return nil
}
