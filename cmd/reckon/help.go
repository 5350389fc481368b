package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/command/words"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/reckon/sim/simulate"
)

// everyRun is the title of the flags that do not belong to a word.
const everyRun = "Flags of every run:"

// helpAll is the flag that has help list the flags of every run too that few people need.
const helpAll = "help-all"

// mostUsed are those that it lists in any case.
var mostUsed = []string{"duration", "seed", "failure-timeout", "op-timeout", "fault-at", "fault-for", "fault-target"}

// help prints what the command is for, and the flags that the line before -h understand, by word.
func help(cmd *cobra.Command, args []string) {
	out := cmd.OutOrStdout()
	line := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, "-") })
	given := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "-h" || a == "--help" || a == "--"+helpAll })
	if len(line) > 0 && line[0] == cmd.Name() {
		line = line[1:]
	}
	if cmd.Parent() == nil && len(line) == 0 {
		fmt.Fprint(out, overview(cmd, false))
		return
	}
	fmt.Fprintf(out, "%s\n\nUsage:\n  %s\n", cmd.Short, cmd.UseLine())
	if cmd.HasParent() { // the root's commands and examples are in its overview
		for _, c := range cmd.Commands() {
			if c.IsAvailableCommand() {
				fmt.Fprintf(out, "  %s\n", c.UseLine())
			}
		}
		if cmd.HasExample() {
			fmt.Fprintf(out, "\nExamples:\n%s\n", cmd.Example)
		}
	}
	known := append(words.All(), words.Word{Name: everyRun, Flags: parts.OptionFlags()})
	seen, more := map[string]bool{}, 0
	for _, k := range known {
		if k.Name != everyRun && !k.In(line) {
			continue
		}
		fs := pflag.NewFlagSet(k.Name, pflag.ContinueOnError)
		k.Flags.ParseErrorsAllowlist.UnknownFlags = true
		_ = k.Flags.Parse(given) // what is wrong does not matter to -h
		k.Flags.VisitAll(func(f *pflag.Flag) {
			if p, ok := f.Value.(interface{ Applies() bool }); ok && !p.Applies() {
				return // a parameter of what another flag does not say
			}
			if k.Name == everyRun && !slices.Contains(mostUsed, f.Name) && !slices.Contains(args, "--"+helpAll) {
				more++
				return
			}
			if !seen[f.Name] {
				seen[f.Name] = true
				fs.AddFlag(f)
			}
		})
		title := k.Name
		if k.Kind != "" {
			title = fmt.Sprintf("%s %s: %s", k.Kind, k.Name, k.Doc)
		}
		if k.Source != "" {
			title += "\n  Source: " + k.Source
		}
		fmt.Fprintf(out, "\n%s\n%s", title, fs.FlagUsagesWrapped(100))
	}
	if own := ownFlags(cmd); own.HasAvailableFlags() {
		fmt.Fprintf(out, "\nFlags of this command:\n%s", own.FlagUsagesWrapped(100))
	}
	if more > 0 {
		fmt.Fprintf(out, "\n--%s lists %d more, for every run.\n", helpAll, more)
	}
	if len(line) == 0 {
		fmt.Fprintf(out, "\nWith arguments before it, -h also shows the flags that they take: %s etcd simple uniform leader -h\n", cmd.CommandPath())
	}
}

// ownFlags returns the flags of the command that are no part of a run's plan.
func ownFlags(cmd *cobra.Command) *pflag.FlagSet {
	ofRuns, own := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	words.AddFlags(ofRuns)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if ofRuns.Lookup(f.Name) == nil && f.Name != "help" && f.Name != "version" && f.Name != helpAll {
			own.AddFlag(f)
		}
	})
	return own
}

// refused marks flags that every command with words has, and this one refuses.
const refused = "refused"

// refuse has the command refuse the flags, and leave them out of its help.
func refuse(cmd *cobra.Command, names ...string) {
	hide(cmd, names...)
	for _, name := range names {
		_ = cmd.Flags().SetAnnotation(name, refused, []string{}) // the flag is there
	}
}

func hide(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		_ = cmd.Flags().MarkHidden(name) // the flag is there
	}
}

// refusedFlag returns an error if a flag was given that the command refuses.
func refusedFlag(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Annotations[refused] != nil && err == nil {
			err = onlyReal(f.Name, cmd.CommandPath())
		}
	})
	return err
}

// onlyReal is the error for a flag that only applies to real runs, given for something else.
func onlyReal(flag, other string) error {
	return fmt.Errorf("--%s: is for a run on this machine's own kernel, not for %s", flag, other)
}

// bindOwn declares flags of the command that are no part of a run's plan.
func bindOwn(cmd *cobra.Command, bind func(*pflag.FlagSet)) {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	bind(own)
	own.VisitAll(func(f *pflag.Flag) {
		cmd.Flags().AddFlag(f)
		_ = cmd.Flags().SetAnnotation(f.Name, simulate.NotOfTheRun, []string{}) // the flag is there
	})
}

// ofStudy words the help of a command that makes many runs, and goes on with those in its directory.
func ofStudy(cmd *cobra.Command, location string) {
	refuse(cmd, "debug", "keep-data", "record-only", "threshold")
	cmd.Flags().Lookup("result-location").Usage = "the directory of the runs; those that it has are not repeated (default " + location + ")"
}

// groups are the kinds of commands, in the order of use. The first three are all that the bare command
// shows.
var groups = []*cobra.Group{
	{ID: groupStart, Title: "Run:"},
	{ID: groupRead, Title: "Read what was recorded:"},
	{ID: groupMany, Title: "Many runs, or simulated ones:"},
	{ID: groupBugs, Title: "Find bugs:"},
	{ID: groupVirtual, Title: "In virtual time:"},
	{ID: groupRecords, Title: "Records:"},
	{ID: groupData, Title: "Tools of their own:"},
	{ID: groupAbout, Title: "About reckon:"},
}

const shownAtFirst = 3

// overview returns the help of the bare command: the commands that people need first, or all. Its
// flags are the words', and too many to show at once.
func overview(root *cobra.Command, all bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\nUsage:\n  %s\n  reckon COMMAND\n\nExamples:\n%s\n", root.Long, root.UseLine(), root.Example)
	shown := groups
	if !all {
		shown = groups[:shownAtFirst]
	}
	for _, g := range shown {
		fmt.Fprintf(&b, "\n%s\n", g.Title)
		for _, c := range root.Commands() {
			if c.GroupID == g.ID && c.IsAvailableCommand() {
				fmt.Fprintf(&b, "  %-12s %s\n", c.Name(), c.Short)
			}
		}
	}
	if !all {
		b.WriteString("\nreckon help all lists the other commands: to find bugs, in virtual time, for records and data.\n")
	}
	return b.String() + "\n" + exitStatuses
}

const exitStatuses = `Exit status: 0 valid; 1 invalid (the store violated a guarantee) or a --threshold missed; 2 wrong usage, or a
machine that cannot run it (nothing was started); 3 inconclusive (reckon itself misbehaved, or the machine was
too busy); 4 unknown. compare ends with 0 unless --fail-on regression finds one; kibishii has its own (reckon kibishii -h).
`

// newHelp returns the command help, which also knows "all".
func newHelp() *cobra.Command {
	return &cobra.Command{
		Use: "help [COMMAND | all]", Short: "Explain a command, or list all", GroupID: groupAbout,
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			if len(args) == 1 && args[0] == "all" {
				_, err := fmt.Fprint(cmd.OutOrStdout(), overview(root, true))
				return err
			}
			found, _, err := root.Find(args)
			if err != nil {
				return err
			}
			found.InitDefaultHelpFlag()
			return found.Help()
		},
	}
}
