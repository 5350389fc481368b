package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/export"
)

// xShorthand names a flag that stands in for --x during completion.
const xShorthand = "x-shorthand"

// prepareCompletion adapts the commands to the line that the shell asks to complete. It does nothing for other calls,
// because cobra keeps every flag that has a completion in a global map, and a batch process would never free them.
func prepareCompletion(root *cobra.Command, args []string) {
	if len(args) < 2 || (args[0] != cobra.ShellCompRequestCmd && args[0] != cobra.ShellCompNoDescRequestCmd) {
		return
	}
	line := args[1 : len(args)-1] // the last argument is incomplete
	cmd, _, err := root.Find(line)
	if err != nil {
		return // cobra reports it
	}
	if cmd.Flags().Lookup(helpAll) != nil {
		hideInapplicable(cmd, line)
	}
	if x := cmd.Flags().Lookup("x"); x != nil && cmd.Flags().ShorthandLookup("x") == nil {
		// cobra looks up a name of one letter among the shorthands only.
		cmd.Flags().AddFlag(&pflag.Flag{Name: xShorthand, Shorthand: "x", Value: x.Value, Hidden: true})
	}
	targets := []string{"leader", "follower", "followers", "random", "majority", "all", "n1", "n2", "n3"}
	values := map[string][]string{
		"fault-target": targets, "measure": measureNames(), xShorthand: axisNames(), "colour": axisNames(),
	}
	if cmd.Name() == "export" {
		values["format"] = export.Formats()
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if c, ok := f.Value.(flags.Chooser); ok {
			values[f.Name] = c.Choices()
		}
	})
	for name, all := range values {
		_ = cmd.RegisterFlagCompletionFunc(name, completeFrom(all)) // fails if the command lacks the flag
	}
}

// hideInapplicable hides the flags that only apply to arguments that are not on the line.
func hideInapplicable(cmd *cobra.Command, line []string) {
	applicable := plan.OptionFlags()
	named := namedArguments(cmd, line)
	for _, w := range named {
		applicable.AddFlagSet(w.Flags)
	}
	hasFault := slices.ContainsFunc(named, isFault)
	newRunFlags().VisitAll(func(f *pflag.Flag) {
		replacesFault := f.Name == cli.FaultsFlag && !hasFault
		if applicable.Lookup(f.Name) == nil && !replacesFault {
			hideFlags(cmd, f.Name)
		}
	})
}

// completeFrom returns a function that completes an argument from the values.
func completeFrom(values []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		differs := func(v string) bool { return !strings.HasPrefix(v, prefix) }
		return slices.DeleteFunc(slices.Clone(values), differs), cobra.ShellCompDirectiveNoFileComp
	}
}

// measureNames returns the measures as completions, each with its description after a tab.
func measureNames() (names []string) {
	for _, m := range measure.All() {
		names = append(names, m.Called()+"\t"+m.Doc)
	}
	return names
}

// axisNames returns what can vary between runs: the four arguments and the flags.
func axisNames() []string {
	names := []string{"system", "topology", "workload", "fault"}
	newRunFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}
