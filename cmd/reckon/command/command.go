// Package command is the command reckon, with all built-in systems, topologies, workloads and faults. A program that
// registers its own fault or workload and calls [Main] is a whole reckon.
//
// It turns its arguments into a plan, runs it in a separate process tree, and checks and draws the record. It never
// touches the machine's own network, other processes, or files outside the run's directory.
package command

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/moby/sys/reexec"
	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/shell"
	_ "github.com/reckon-bench/reckon/cmd/reckon/firstgc"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/batch"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/results/judge/measure"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/systems/etcdserver"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

func init() {
	reexec.Register(shell.Role, shell.Main)
	reexec.Register(shell.PingRole, shell.PingMain)
	reexec.Register(batch.Role, func() { os.Exit(batch.Serve(execute)) })
	reexec.Register(batch.LongRole, func() { os.Exit(batch.ServeLong(execute)) })
}

// runRole runs the role that the process's name selects, and reports whether there is one. A role is a part of a run
// or a tool such as etcdctl. A tool may be called by its path.
func runRole() bool {
	if reexec.Init() {
		return true
	}
	name := os.Args[0]
	defer func() { os.Args[0] = name }()
	os.Args[0] = filepath.Base(name)
	return reexec.Init()
}

// Main runs the command line of this process. Call it first in main, and do nothing after it: the processes of a run
// are the same program under other names.
func Main() {
	if runRole() {
		return
	}
	if host.First() {
		status, err := host.Init()
		if err != nil {
			fmt.Fprintln(os.Stderr, "reckon:", err)
			os.Exit(cli.HarnessStatus)
		}
		os.Exit(status)
	}
	os.Exit(execute(os.Args[1:]))
}

// execute runs the command and returns its exit status: 0 valid, 1 invalid, 2 usage, 3 inconclusive, 4 unknown.
func execute(args []string) int {
	measure.CheckRegistered()
	cobra.EnableCommandSorting = false // help lists them in the order of use
	flags.ForgetOpened()
	root := newRoot()
	prepareCompletion(root, args)
	out := cli.NewOutput(os.Stdout)
	root.SetOut(out.Writer())
	root.SetErr(cli.Data(os.Stderr))
	err := executeLine(root, args)
	if err == nil {
		err = out.Err()
	}
	status, unreported := cli.ExitCode(err)
	if unreported {
		fmt.Fprintln(os.Stderr, "reckon:", history.Printable(err.Error()))
	}
	return status
}

// executeLine runs the command that the arguments name.
func executeLine(root *cobra.Command, args []string) error {
	// The built-in etcdctl enables this globally, but "generat" is a mistake, not a command.
	cobra.EnablePrefixMatching = false
	root.SetArgs(args)
	cmd, err := root.ExecuteC()
	if output := cmd.Flags().Lookup("output"); output != nil && output.Value.String() != "" {
		cli.WarnIfTransient(os.Stderr, output.Value.String())
	}
	return explainFlagError(cmd, args, err)
}
