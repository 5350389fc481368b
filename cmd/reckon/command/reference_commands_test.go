package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// commandSections returns an index of the commands, and a section for each command and subcommand.
func commandSections() string {
	root := newRoot()
	root.InitDefaultCompletionCmd()
	var index, sections strings.Builder
	for _, group := range root.Groups() {
		table := human.NewMarkdownTable(strings.ToLower(strings.TrimSuffix(group.Title, ":")), "what it does")
		for _, cmd := range availableCommands(root) {
			if cmd.GroupID == group.ID {
				table.AddRow(fmt.Sprintf("[`%s`](#reckon-%[1]s)", cmd.Name()), tableCell(cmd.Short))
				writeCommand(&sections, cmd, "##")
			}
		}
		fmt.Fprintf(&index, "\n%s", table)
	}
	return index.String() + sections.String()
}

// availableCommands returns them by name. cobra sorts them only until this process has run a command.
func availableCommands(parent *cobra.Command) []*cobra.Command {
	isHidden := func(c *cobra.Command) bool { return !c.IsAvailableCommand() }
	all := slices.DeleteFunc(slices.Clone(parent.Commands()), isHidden)
	slices.SortFunc(all, func(a, b *cobra.Command) int { return strings.Compare(a.Name(), b.Name()) })
	return all
}

// writeCommand writes the section of the command, and those of its subcommands.
func writeCommand(b *strings.Builder, cmd *cobra.Command, heading string) {
	fmt.Fprintf(b, "\n%s %s\n\n%s.\n", heading, cmd.CommandPath(), tableCell(cmd.Short))
	if cmd.Name() == "completion" { // its help is cobra's
		fmt.Fprintf(b, "\n```text\n%s bash|zsh|fish|powershell\n```\n", cmd.CommandPath())
		return
	}
	usage := cmd.Parent().CommandPath() + " " + cmd.Use
	parts := []string{strings.ReplaceAll(usage, "\n  ", "\n"), strings.TrimSpace(cmd.Long)}
	if cmd.Example != "" {
		parts = append(parts, "Examples:\n"+strings.TrimRight(cmd.Example, "\n"))
	}
	parts = slices.DeleteFunc(parts, func(p string) bool { return p == "" })
	fmt.Fprintf(b, "\n```text\n%s\n```\n", strings.Join(parts, "\n\n"))

	ofRun := newRoot().Flags()
	takesRunFlags := cmd.Flags().Lookup("link-latency") != nil
	table := human.NewMarkdownTable("flag", "meaning", "default")
	rows := 0
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		same := cmp.Or(ofRun.Lookup(f.Name), new(pflag.Flag))
		if isOfRun := takesRunFlags && same.Usage == f.Usage; !f.Hidden && !isOfRun {
			table.AddRow(flagRow(f, nil)...)
			rows++
		}
	})
	if rows > 0 {
		fmt.Fprintf(b, "\n%s", table)
	}
	if takesRunFlags {
		b.WriteString("\nIt takes [the flags of a run](flags.md).\n")
	}
	for _, sub := range availableCommands(cmd) {
		writeCommand(b, sub, "###")
	}
}
