package command

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func newList() *cobra.Command {
	var full bool
	cmd := &cobra.Command{
		Use: "list [KIND | GROUP | NAME]", Short: "List the systems, topologies, workloads and faults",
		GroupID: groupStart,
		Example: `  reckon list faults       all faults, by group
  reckon list disk         one group: crash, network, disk, overload, admin or other
  reckon list --all        full descriptions, and the names of all flags`,
		Args: cobra.MaximumNArgs(1), ValidArgsFunction: completeFrom(listTopics()),
		RunE: func(cmd *cobra.Command, args []string) error {
			selected, err := selectArguments(args)
			if err != nil {
				return err
			}
			if full {
				listFull(cmd.OutOrStdout(), selected)
				return nil
			}
			if len(args) == 0 {
				listMainFaults(cmd.OutOrStdout())
			}
			listSummaries(cmd.OutOrStdout(), selected)
			return nil
		},
	}
	cmd.Flags().BoolVar(&full, "all", false, "print the full descriptions and the names of the flags")
	cmd.AddCommand(&cobra.Command{
		Use: "measures", Short: "List the measures that --threshold, plot, compare and runs take, with their units",
		Args: cobra.NoArgs, Run: func(cmd *cobra.Command, _ []string) { listMeasures(cmd.OutOrStdout()) },
	})
	return cmd
}

// kinds are the kinds of arguments, by the plural that selects them.
var kinds = map[string]string{"systems": "system", "topologies": "topology", "workloads": "workload", "faults": "fault"}

func listTopics() []string {
	topics := slices.Sorted(maps.Keys(kinds))
	for _, g := range trait.Groups {
		topics = append(topics, g.Name)
	}
	return topics
}

// selectArguments returns the arguments of the kind, group or name in args, or all of them.
func selectArguments(args []string) ([]cli.Registration, error) {
	if len(args) == 0 {
		return cli.AllRegistrations(), nil
	}
	topic := args[0]
	selected := slices.DeleteFunc(cli.AllRegistrations(), func(w cli.Registration) bool {
		ofKind := w.Kind == topic || w.Kind == kinds[topic]
		return !isInGroup(w, topic) && !ofKind && !w.In(args)
	})
	if len(selected) == 0 {
		return nil, flags.Suggest("list", topic, append(listTopics(), "measures"))
	}
	return selected, nil
}

// isInGroup reports whether w is a fault whose group has that name, or a title that begins with it.
func isInGroup(w cli.Registration, name string) bool {
	if !isFault(w) {
		return false
	}
	g := w.Group()
	return g.Name == name || strings.HasPrefix(strings.ToLower(g.Title)+" ", name+" ")
}

// maxNameWidth limits the column of names. With more, the longest summaries would not fit into 80 columns.
const maxNameWidth = 22

// listMainFaults prints the faults to begin with. Their groups list them again.
func listMainFaults(out io.Writer) {
	fmt.Fprintln(out, "MAIN FAULTS")
	for _, name := range trait.Main {
		fmt.Fprintf(out, "  %-*s  %s\n", maxNameWidth, name, trait.Summary(name))
	}
	fmt.Fprintln(out)
}

// listSummaries prints one line for each argument, and faults by group.
func listSummaries(out io.Writer, all []cli.Registration) {
	width := 0
	for _, w := range all {
		width = max(width, min(len(nameAndAliases(w)), maxNameWidth))
	}
	slices.SortStableFunc(all, func(a, b cli.Registration) int {
		return slices.Index(trait.Groups, a.Group()) - slices.Index(trait.Groups, b.Group())
	})
	last := ""
	for _, w := range all {
		heading := strings.ToUpper(w.Kind)
		if isFault(w) {
			heading += ": " + w.Group().Title
		}
		if heading != last {
			if last != "" {
				fmt.Fprintln(out)
			}
			fmt.Fprintln(out, heading)
			last = heading
		}
		name := nameAndAliases(w)
		summary := w.Summary()
		if len(name) > width && len(w.Aliases) > 0 {
			name = w.Name
			summary += " (" + strings.Join(w.Aliases, ", ") + ")"
		}
		fmt.Fprintf(out, "  %-*s  %s\n", width, name, summary)
	}
	fmt.Fprint(out, "\nreckon help NAME explains one of these and its flags. --fault-target moves most\n"+
		"faults to another node. Workloads and faults may be comma lists.\n"+
		"reckon list measures prints what a run measures.\n")
}

// newerMeasureNames replaces the names that files keep by those that the scorecard shows.
var newerMeasureNames = strings.NewReplacer(measure.Errors, measure.Unanswered, "ended leases", "lost leases")

// measureEntry returns the name under which a measure is listed, and its meaning.
func measureEntry(m measure.Measure) (name, meaning string) {
	name = newerMeasureNames.Replace(m.Called())
	if name == m.Called() || m.IsRegistered() {
		return m.Called(), m.Doc
	}
	return name, fmt.Sprintf("%s; also %q", m.Doc, m.Called())
}

// listMeasures prints every measure by its shorter name, with its unit and meaning.
func listMeasures(w io.Writer) {
	nameWidth := 0
	for _, m := range measure.All() {
		name, _ := measureEntry(m)
		nameWidth = max(nameWidth, len(name))
	}
	group := ""
	for _, m := range measure.All() {
		if m.Group != group {
			if group != "" {
				fmt.Fprintln(w)
			}
			group = m.Group
			fmt.Fprintln(w, strings.ToUpper(group))
		}
		unit, _ := m.Axis(0)
		name, meaning := measureEntry(m)
		title := fmt.Sprintf("%-*s  %-5s", nameWidth, name, cmp.Or(unit, "count"))
		printParagraphs(w, title, len(title), meaning)
	}
	fmt.Fprint(w, "\nUse them as in --threshold 'p99 < 200ms' or reckon plot DIR --measure goodput.\n"+
		"Latencies, throughput, unanswered and missed SLO take a selector, as in\n"+
		"'p99{region=tokyo,kind=write} during'. Its labels are region, client, node and\n"+
		"kind, and * is the worst. 'missed SLO{fault=*}' is the worst of several faults.\n")
}

// listFull prints the arguments with their full descriptions and flags, and the flags that every run takes.
func listFull(w io.Writer, all []cli.Registration) {
	widest := map[string]int{} // by kind
	for _, x := range all {
		widest[x.Kind] = max(widest[x.Kind], len(nameAndAliases(x)))
	}
	kind := ""
	for _, x := range all {
		if x.Kind != kind {
			if kind != "" {
				fmt.Fprintln(w)
			}
			kind = x.Kind
			fmt.Fprintln(w, strings.ToUpper(kind))
		}
		texts := []string{x.Doc}
		if len(x.Forms) > 0 {
			texts = append(texts, "to run a different one: "+strings.Join(x.Forms, " or "))
		}
		printParagraphs(w, nameAndAliases(x), widest[kind], append(texts, cli.FlagNames(x.Flags))...)
	}
	general := plan.OptionFlags()
	new(localFlags).bind(general)
	fmt.Fprint(w, "\nEVERY RUN\n")
	printParagraphs(w, "", 0, cli.FlagNames(general))
	fmt.Fprint(w,
		"\nWorkloads and faults may be comma lists: "+
			"the workloads run together, and the\nfaults are injected together. "+
			"reckon list measures lists what a run measures.\n")
}

func nameAndAliases(x cli.Registration) string {
	return strings.Join(append([]string{x.Name}, x.Aliases...), ", ")
}

// printParagraphs prints texts beside a title, within the 80 columns of a terminal.
func printParagraphs(w io.Writer, title string, width int, texts ...string) {
	const columns, padding = 80, 4
	for _, text := range texts {
		for _, line := range canvas.Wrap(text, columns-width-padding, len(text)) {
			fmt.Fprintf(w, "  %-*s  %s\n", width, title, line)
			title = ""
		}
	}
}
