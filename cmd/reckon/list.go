package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/internal/command/words"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/measure"
)

func newList() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List every system, topology, workload and fault, with its flags", GroupID: groupStart, Args: cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) { list(cmd.OutOrStdout(), words.All()) },
	}
	cmd.AddCommand(&cobra.Command{
		Use: "measures", Short: "List the measures that --threshold, plot, compare and runs take, with their units",
		Args: cobra.NoArgs, Run: func(cmd *cobra.Command, _ []string) { listMeasures(cmd.OutOrStdout()) },
	})
	return cmd
}

// listMeasures prints every measure by its shorter name, with its unit and meaning.
func listMeasures(w io.Writer) {
	nameWidth := 0
	for _, m := range measure.All() {
		nameWidth = max(nameWidth, len(m.Called()))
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
		title := fmt.Sprintf("%-*s  %-5s", nameWidth, m.Called(), cmp.Or(unit, "count"))
		paragraphs(w, title, len(title), m.Doc)
	}
	fmt.Fprint(w, "\nUse them as in --threshold 'p99 < 200ms' or reckon plot DIR --measure goodput.\n")
}

// list prints the words of each kind, and the flags that every run takes.
func list(w io.Writer, all []words.Word) {
	widest := map[string]int{} // by kind
	for _, x := range all {
		widest[x.Kind] = max(widest[x.Kind], len(names(x)))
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
		paragraphs(w, names(x), widest[kind], append(texts, words.FlagNames(x.Flags))...)
	}
	every := parts.OptionFlags()
	new(local).bind(every)
	fmt.Fprint(w, "\nEVERY RUN\n")
	paragraphs(w, "", 0, words.FlagNames(every))
	fmt.Fprint(w, "\nWorkloads and faults may be comma lists: the workloads run together, and the\nfaults are injected together. reckon list measures lists what a run measures.\n")
}

func names(x words.Word) string { return strings.Join(append([]string{x.Name}, x.Aliases...), ", ") }

// paragraphs prints texts beside a title, within the 80 columns of a terminal.
func paragraphs(w io.Writer, title string, width int, texts ...string) {
	for _, text := range texts {
		for _, line := range canvas.Wrap(text, 80-width-4, len(text)) {
			fmt.Fprintf(w, "  %-*s  %s\n", width, title, line)
			title = ""
		}
	}
}
