package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// alsoAsSystem lets a command whose name is also a system start a run when three more arguments follow it.
func alsoAsSystem(cmd *cobra.Command, runFlags *pflag.FlagSet) *cobra.Command {
	runCommand := cmd.RunE
	defaultHelp := new(cobra.Command).HelpFunc()
	acceptRunArgs(cmd, runFlags, plan.New, addRepeatFlags(cmd))
	run := cmd.RunE
	complete := cmd.ValidArgsFunction
	help := cmd.HelpFunc()
	withSystem := func(args []string) []string { return append([]string{cmd.Name()}, args...) }
	cmd.RunE = func(c *cobra.Command, args []string) error {
		if len(args) < 2 && c.Flags().NFlag() == 0 {
			return runCommand(c, args)
		}
		return run(c, withSystem(args))
	}
	cmd.ValidArgsFunction = func(c *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return complete(c, withSystem(args), prefix)
	}
	cmd.SetHelpFunc(func(c *cobra.Command, args []string) {
		positionals := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, "-") })
		switch {
		case c != cmd:
			defaultHelp(c, args)
		case len(positionals) > 1:
			help(c, withSystem(args))
		default:
			printSubcommands(cmd)
		}
	})
	return cmd
}

// printSubcommands prints the command's help and subcommands, without the flags of runs.
func printSubcommands(cmd *cobra.Command) {
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "%s\n\nExamples:\n%s\n\nCommands:\n", cmd.Long, cmd.Example)
	for _, c := range cmd.Commands() {
		fmt.Fprintf(out, "  %-8s %s\n", c.Name(), c.Short)
	}
	fmt.Fprintf(out, "\nWith three more arguments it is a run: reckon %s <topology> <workload> <fault>\n", cmd.Name())
}
