package command

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate/twin"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func newTwin(runFlags *pflag.FlagSet) *cobra.Command {
	var o twin.Options
	cmd := &cobra.Command{
		Use:   "twin <system> <topology> <workload> <fault>",
		Short: "Run one plan both simulated and on real processes, and compare the results", GroupID: groupVirtual,
	}
	bindOwnFlags(cmd, o.Bind)
	omitRunFlags(cmd, runFlags, unsimulatedFlags...)
	acceptRunArgs(cmd, runFlags, plan.New, func(_ *cobra.Command, p *plan.Plan, l localFlags) error {
		cli.PlanWarnings(cmd.ErrOrStderr(), p)
		o.Location = l.location
		return o.Run(p)
	})
	adaptForStudy(cmd, "runs/TIME-twin")
	return cmd
}
