package command

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate/tune"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func newTune(runFlags *pflag.FlagSet) *cobra.Command {
	var o tune.Options
	cmd := &cobra.Command{
		Use:   "tune etcd <topology> <workload> leader",
		Short: "Find the election timeout and heartbeat that suit links and disks", GroupID: groupVirtual,
		Example: `  reckon tune etcd wan uniform leader --wan-regions frankfurt,london,madrid --quick
  reckon tune etcd wan uniform leader --wan-matrix mine.csv --disk-distribution metrics.txt
  reckon tune etcd simple uniform leader --link-latency 500us --dry-run`,
	}
	bindOwnFlags(cmd, o.Bind)
	ofFault := []string{"fault-target", "fault-every", "fault-when", "fault-within"} // the trials have their own faults
	omitRunFlags(cmd, runFlags, slices.Concat(tune.ReservedFlags, ofFault, unsimulatedFlags)...)
	acceptRunArgs(cmd, runFlags, plan.Approximated, func(cmd *cobra.Command, p *plan.Plan, l localFlags) error {
		cli.PlanWarnings(cmd.ErrOrStderr(), p)
		return o.Run(cmd.OutOrStdout(), cmd.ErrOrStderr(), p, l.location)
	})
	adaptForStudy(cmd, "runs/TIME-tune")
	return cmd
}
