// Package suite makes the commands that have commands of their own, such as reckon data.
package suite

import (
	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// New gives the parent its commands, and returns it. Alone it prints its help; another word than
// theirs is refused with the nearest.
func New(parent *cobra.Command, commands ...*cobra.Command) *cobra.Command {
	parent.Args = cobra.ArbitraryArgs // judged here, where a command can be suggested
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
