// Command reckon measures what a replicated store does while its network and
// its processes fail:
//
//	reckon etcd wan uniform leader
//
// It turns its arguments into a plan, runs it in a separate process tree, and checks and draws the record. It is the
// only package that knows all systems, topologies, workloads and faults. It never touches the machine's own network,
// other processes, or files outside the run's directory.
package main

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
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/machine/batch"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/systems/etcdserver"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func init() {
	reexec.Register(shell.Role, shell.Main)
	reexec.Register(shell.PingRole, shell.PingMain)
	reexec.Register(lab.GuestRole, lab.GuestMain)
	reexec.Register(batch.Role, func() { os.Exit(batch.Serve(Main)) })
	reexec.Register(batch.LongRole, func() { os.Exit(batch.ServeLong(Main)) })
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

func main() {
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
	os.Exit(Main(os.Args[1:]))
}

// Main runs the command and returns its exit status: 0 valid, 1 invalid, 2 usage, 3 inconclusive, 4 unknown.
func Main(args []string) int {
	cobra.EnableCommandSorting = false // help lists them in the order of use
	flags.ForgetOpened()
	root := newRoot()
	prepareCompletion(root, args)
	root.SetOut(cli.Data(os.Stdout))
	root.SetErr(cli.Data(os.Stderr))
	err := executeLine(root, args)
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
