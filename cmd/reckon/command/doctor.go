package command

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
)

func newDoctor() *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check what this machine supports, and how to fix what is missing", GroupID: groupStart,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			found, err := launch.ProbeCapabilities()
			if err != nil {
				return err
			}
			return printFindings(cmd.OutOrStdout(), found)
		},
	}
}

// printFindings prints what the machine supports. The error is the exit status of a machine that
// cannot run reckon, the same as that of a run which is refused there.
func printFindings(out io.Writer, all []launch.Finding) error {
	cannotRun := slices.ContainsFunc(all, func(f launch.Finding) bool { return f.Needed && !f.OK })
	if cannotRun {
		fmt.Fprint(out, "This machine cannot run real clusters as it is: see \"fix\" below.\n\n")
	} else {
		fmt.Fprint(out, "This machine can run reckon.\n\n")
	}
	for _, f := range all {
		label := fmt.Sprintf("%-22s ", f.What)
		switch {
		case f.OK:
			cli.Line(out, "yes  "+label, f.Detail)
		case f.Needed:
			cli.Line(out, "no   "+label, f.Detail)
			cli.Line(out, "     cost: ", f.Cost)
			cli.Line(out, "     fix:  ", f.Mend)
		default: // a run that needs it is refused with the Detail
			cli.Line(out, "no   "+label, f.Cost+"; fix: "+f.Mend)
		}
	}
	if cannotRun {
		fmt.Fprintln(out, "\nMeanwhile,", launch.SimulationHint())
		return cli.ExitStatus(cli.UsageStatus)
	}
	return nil
}
