package command

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// helpAll is the flag that makes help list the rarely needed flags too.
const helpAll = "help-all"

// helpWidth is the number of columns at which the descriptions of flags are wrapped, unless the terminal is narrower.
const helpWidth = 100

// fitHelp makes the help of the command and of all its subcommands fit the terminal.
func fitHelp(cmd *cobra.Command) {
	for _, c := range cmd.Commands() {
		fitHelp(c) // first, so that a subcommand does not inherit a function that fits already
	}
	printHelp := cmd.HelpFunc()
	cmd.SetHelpFunc(func(c *cobra.Command, args []string) {
		out := c.OutOrStdout()
		defer c.SetOut(out)
		var text strings.Builder
		c.SetOut(cli.Sized{Writer: &text, Columns: cli.Columns(out)})
		printHelp(c, args)
		const boolHint = "[=true|false]" // pflag adds it to every switch
		printFitted(out, strings.ReplaceAll(text.String(), boolHint, strings.Repeat(" ", len(boolHint))))
	})
}

// printFitted prints text within the width of the terminal.
func printFitted(out io.Writer, text string) { fmt.Fprint(out, cli.Fit(text, cli.Columns(out))) }

// help prints what the command is for, the common flags, and the flags of the arguments before -h.
func help(cmd *cobra.Command, args []string) {
	out := cmd.OutOrStdout()
	if !cmd.HasParent() && len(positional(cmd, args)) == 0 {
		fmt.Fprint(out, overview(cmd, false))
		return
	}
	printUsage(out, cmd)
	named := namedArguments(cmd, args)
	shown := shownFlags{}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			shown[f.Name] = true
		}
	})
	sections := flagSections(cmd, named)
	omitted := 0
	if !slices.Contains(args, "--"+helpAll) {
		omitted = shown.omitRare(sections)
	}
	for _, s := range sections {
		switch usages := shown.usages(s.flags); {
		case s.reg != nil:
			fmt.Fprintf(out, "\n%s%s", describe(out, *s.reg), usages)
		case usages != "":
			fmt.Fprintf(out, "\n%s:\n%s", s.title, usages)
		}
	}
	if omitted > 0 {
		fmt.Fprintf(out, "\n--%s lists %d more.\n", helpAll, omitted)
	}
	if len(named) == 0 {
		fmt.Fprintf(out, "\nAfter arguments, -h also shows their flags: %s etcd simple uniform leader -h\n",
			cmd.CommandPath())
	}
}

func printUsage(out io.Writer, cmd *cobra.Command) {
	fmt.Fprintf(out, "%s\n\nUsage:\n  %s\n", cmd.Short, cmd.UseLine())
	if !cmd.HasParent() {
		return // its commands and examples are in the overview
	}
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			fmt.Fprintf(out, "  %s\n", c.UseLine())
		}
	}
	if cmd.HasExample() {
		fmt.Fprintf(out, "\nExamples:\n%s\n", cmd.Example)
	}
}

// describe returns the full description of an argument, with its source, for printing to out.
func describe(out io.Writer, w cli.Registration) string {
	width := min(helpWidth, cmp.Or(cli.Columns(out), helpWidth))
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s:\n", w.Kind, nameAndAliases(w))
	texts := []string{w.Doc}
	if len(w.Forms) > 0 {
		texts = append(texts, "To run a different one: "+strings.Join(w.Forms, " or "))
	}
	if isFault(w) && trait.Has(w.Name, reckon.Instant) {
		texts = append(texts, "It is instant, so nothing happens when --fault-for ends.")
	}
	if len(w.Draws) > 0 {
		texts = append(texts, "It draws from: "+strings.Join(w.Draws, ", "))
	}
	if w.Source != "" {
		texts = append(texts, "Source: "+w.Source)
	}
	for _, text := range texts {
		for _, line := range canvas.Wrap(text, width-2, len(text)) {
			fmt.Fprintf(&b, "  %s\n", line)
		}
	}
	return b.String()
}

// positional returns the arguments that are neither flags nor their values.
func positional(cmd *cobra.Command, args []string) (found []string) {
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			found = append(found, args[i])
		} else if f := cmd.Flags().Lookup(strings.TrimPrefix(args[i], "--")); f != nil && f.NoOptDefVal == "" {
			i++
		}
	}
	return found
}

// namedArguments returns the systems, topologies, workloads and faults on the line. Flags that the line's other flags
// make meaningless are left out of them.
func namedArguments(cmd *cobra.Command, args []string) (named []cli.Registration) {
	line := positional(cmd, args)
	given := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "-h" || a == "--help" })
	for _, w := range cli.AllRegistrations() {
		if !w.In(line) {
			continue
		}
		all := w.Flags
		all.ParseErrorsAllowlist.UnknownFlags = true
		_ = all.Parse(given) // a wrong value must not prevent help
		w.Flags = pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		all.VisitAll(func(f *pflag.Flag) {
			if p, ok := f.Value.(flags.ConditionalFlag); !ok || p.Applies() {
				w.Flags.AddFlag(f)
			}
		})
		named = append(named, w)
	}
	return named
}

func isFault(w cli.Registration) bool { return w.Kind == "fault" }

// shownFlags has the names of the flags that a help text has explained so far.
type shownFlags map[string]bool

// usages returns the help for those flags of the set that have not been shown yet, and marks them as shown.
func (shown shownFlags) usages(fs *pflag.FlagSet) string {
	unshown := pflag.NewFlagSet("", pflag.ContinueOnError)
	unshown.SortFlags = false
	fs.VisitAll(func(f *pflag.Flag) {
		if shown[f.Name] || f.Hidden {
			return
		}
		shown[f.Name] = true
		short := *f
		short.Usage = flagUsage(f)
		if _, ok := f.Value.(flags.Chooser); ok && !strings.Contains(f.Usage, "`") {
			// A long list of choices in the first column would squeeze every description.
			short.Usage += " [" + f.Value.Type() + "]"
			short.Value = choiceValue{f.Value}
		} else if f.Value.Type() == "bool" { // so would the values of a switch
			short.Value = struct{ pflag.Value }{f.Value}
		}
		unshown.AddFlag(&short)
	})
	return unshown.FlagUsagesWrapped(helpWidth)
}

// choiceValue shortens the type that help prints for a flag with choices.
type choiceValue struct{ pflag.Value }

func (choiceValue) Type() string { return "name" }

// flagUsage returns the description of a flag of a run, with its alias.
func flagUsage(f *pflag.Flag) string {
	for _, a := range flags.Aliases {
		switch {
		case a.Flag == f.Name && a.Unit != "":
			return fmt.Sprintf("%s; also --%s, where a bare number is %s", f.Usage, a.Name, a.Unit)
		case a.Flag == f.Name:
			return f.Usage + "; also --" + a.Name
		}
	}
	return f.Usage
}

// ownFlags returns the flags of the command that are not part of a run's plan.
func ownFlags(cmd *cobra.Command) *pflag.FlagSet {
	ofRuns := pflag.NewFlagSet("", pflag.ContinueOnError)
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.AddArgFlags(ofRuns)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		builtIn := f.Name == "help" || f.Name == "version" || f.Name == helpAll
		if ofRuns.Lookup(f.Name) == nil && !builtIn {
			own.AddFlag(f)
		}
	})
	return own
}

// refusedAnnotation marks the flags of runs that a command does not accept.
const refusedAnnotation = "refused"

// refuseFlags makes the command reject the flags and omit them from its help.
func refuseFlags(cmd *cobra.Command, names ...string) {
	hideFlags(cmd, names...)
	for _, name := range names {
		_ = cmd.Flags().SetAnnotation(name, refusedAnnotation, []string{}) // fails only for an undeclared flag
	}
}

// omitRunFlags keeps flags out of the command's help that it refuses with its own reason. It must precede
// acceptRunArgs. It hides copies, because all commands share runFlags.
func omitRunFlags(cmd *cobra.Command, runFlags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		cmd.Flags().AddFlag(new(*runFlags.Lookup(name)))
	}
	hideFlags(cmd, names...)
}

func hideFlags(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		_ = cmd.Flags().MarkHidden(name) // fails only for an undeclared flag
	}
}

// refusedFlag returns an error if a flag was given that the command refuses.
func refusedFlag(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Annotations[refusedAnnotation] != nil && err == nil {
			err = realRunsOnlyError(f.Name, cmd.CommandPath())
		}
	})
	return err
}

// realRunsOnlyError returns the error for a flag that only applies to real runs but was given for something else.
func realRunsOnlyError(flag, other string) error {
	return fmt.Errorf("--%s: is for a run on this machine's own kernel, not for %s", flag, other)
}

// bindOwnFlags declares flags of the command that are not part of a run's plan.
func bindOwnFlags(cmd *cobra.Command, bind func(*pflag.FlagSet)) {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	bind(own)
	own.VisitAll(func(f *pflag.Flag) {
		cmd.Flags().AddFlag(f)
		_ = cmd.Flags().SetAnnotation(f.Name, simulate.NotOfTheRun, []string{}) // fails only for an undeclared flag
	})
}

// adaptForStudy adapts the flags of a command that makes many runs and resumes from those in its directory.
func adaptForStudy(cmd *cobra.Command, location string) {
	refuseFlags(cmd, "debug", "keep-data", "record-only", "threshold")
	cmd.Flags().Lookup("result-location").Usage = "the directory of the runs; " +
		"those that it has are not repeated (default " + location + ")"
}

// groups are the kinds of commands, in the order of use. The first three are all that the bare command
// shows.
var groups = []*cobra.Group{
	{ID: groupStart, Title: "Run:"},
	{ID: groupRead, Title: "Read what was recorded:"},
	{ID: groupMany, Title: "Many runs, figures and simulation:"},
	{ID: groupBugs, Title: "Find bugs:"},
	{ID: groupVirtual, Title: "In virtual time:"},
	{ID: groupRecords, Title: "Records:"},
	{ID: groupData, Title: "Tools of their own:"},
	{ID: groupAbout, Title: "About reckon:"},
}

// overviewGroupCount is how many groups the bare command shows.
const overviewGroupCount = 3

// overview returns the help of the bare command: the commands that people need first, or all. Its
// flags are those of all arguments, and too many to show at once.
func overview(root *cobra.Command, all bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\nUsage:\n  %s\n  reckon COMMAND\n\nExamples:\n%s\n", root.Long, root.UseLine(), root.Example)
	shown := groups
	if !all {
		shown = groups[:overviewGroupCount]
	}
	for _, g := range shown {
		fmt.Fprintf(&b, "\n%s\n", g.Title)
		for _, c := range root.Commands() {
			if c.GroupID == g.ID && c.IsAvailableCommand() {
				fmt.Fprintf(&b, "  %-12s  %s\n", c.Name(), c.Short)
			}
		}
	}
	if !all {
		b.WriteString("\nreckon help all lists the rest, such as kibishii (workers) and data (files).\n")
	}
	return b.String() + "\n" + exitStatuses
}

const exitStatuses = `Exit status: 0 valid; 1 invalid (a violated guarantee) or a --threshold missed;
2 wrong usage, an unfit machine, or a node or application that did not start;
3 inconclusive (reckon misbehaved, or the run was disturbed); 4 unknown. compare
fails only with --fail-on, or if it makes an invalid run; kibishii has its own.
`

// newHelp returns the command help, which also explains the arguments of a run.
func newHelp() *cobra.Command {
	return &cobra.Command{
		Use: "help [COMMAND | ARGUMENT | all]", Short: "Explain a command, system, topology, workload or fault",
		GroupID: groupAbout,
		ValidArgsFunction: func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			return completeFrom(helpTopics(cmd.Root()))(cmd, args, prefix)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			if len(args) == 1 && args[0] == "all" {
				printFitted(cmd.OutOrStdout(), overview(root, true))
				return nil
			}
			if len(args) == 1 && kinds[args[0]] != "" {
				selected, err := selectArguments(args)
				listSummaries(cmd.OutOrStdout(), selected)
				return err
			}
			found, _, err := root.Find(args)
			if err != nil {
				return err
			}
			if found == root && len(args) > 0 {
				return explainArguments(root, args)
			}
			found.InitDefaultHelpFlag()
			return found.Help()
		},
	}
}

// helpTopics returns the names of all commands and arguments.
func helpTopics(root *cobra.Command) []string {
	topics := append([]string{"all"}, slices.Sorted(maps.Keys(kinds))...)
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			topics = append(topics, c.Name())
		}
	}
	for _, w := range cli.AllRegistrations() {
		topics = append(topics, w.Name)
	}
	return topics
}

// explainArguments prints the description and the flags of each named system, topology, workload or fault.
func explainArguments(root *cobra.Command, args []string) error {
	for _, arg := range args {
		if len(namedArguments(root, []string{arg})) == 0 {
			hint := cmp.Or(flags.DidYouMean(arg, helpTopics(root)), ";")
			return fmt.Errorf("unknown help topic %q%s reckon help all and reckon list print the topics", arg, hint)
		}
	}
	out := root.OutOrStdout()
	shown := shownFlags{}
	named := namedArguments(root, args)
	for _, w := range named {
		fmt.Fprintf(out, "%s\n", describe(out, w))
		usages := shown.usages(cli.NarrowFlags(w.Flags, named))
		if usages != "" {
			printFitted(out, "Flags:\n"+usages+"\n")
		}
	}
	if slices.ContainsFunc(named, isFault) {
		placement := pflag.NewFlagSet("", pflag.ContinueOnError)
		for _, name := range []string{"fault-at", "fault-for", "fault-target"} {
			placement.AddFlag(root.Flags().Lookup(name))
		}
		printFitted(out, "When and where:\n"+shown.usages(cli.NarrowFlags(placement, named)))
	}
	return nil
}
