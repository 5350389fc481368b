package command

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/reckon-bench/reckon/results"
)

// newMan returns the command that make install uses: it writes a manual page for every command.
func newMan() *cobra.Command {
	return &cobra.Command{
		Use: "man DIR", Short: "Write the manual pages, one for each command, to a directory", Hidden: true,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := cmd.Root()
			root.Use = "reckon SYSTEM TOPOLOGY WORKLOAD FAULT" // the page would take words in angle brackets for markup
			root.Long += "\n\n" + exitStatuses
			root.DisableAutoGenTag = true // with SOURCE_DATE_EPOCH, the same version writes the same pages
			header := &doc.GenManHeader{
				Title: "RECKON", Section: "1", Source: "reckon " + results.Release, Manual: "reckon",
			}
			return doc.GenManTree(root, header, args[0])
		},
	}
}
