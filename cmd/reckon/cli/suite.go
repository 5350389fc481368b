package cli

import (
	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// NewSuite adds the subcommands to parent and returns it. Without arguments, parent prints its help. For an unknown
// subcommand it returns an error that suggests the closest one.
func NewSuite(parent *cobra.Command, commands ...*cobra.Command) *cobra.Command {
	parent.Args = cobra.ArbitraryArgs // checked in RunE, where a command can be suggested
	parent.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cmd.Help()
		}
		var known []string
		for _, c := range cmd.Commands() {
			known = append(known, c.Name())
		}
		return flags.Suggest("command", args[0], known)
	}
	parent.AddCommand(commands...)
	return parent
}
