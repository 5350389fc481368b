package command

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/hunt"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
)

func init() { launch.Judge.Notes = zoo.Notes }

func newHunt(runFlags *pflag.FlagSet) *cobra.Command {
	var h hunt.Hunt
	cmd := &cobra.Command{
		Use:   "hunt <system> <topology> <workload> <fault>",
		Short: "Run one plan with many seeds, and keep the runs that are not valid", GroupID: groupBugs,
		Example: `  reckon hunt etcd simple mixed churn --duration 20s --seeds 1..200 --until invalid`,
	}
	bindOwnFlags(cmd, h.Bind)
	omitRunFlags(cmd, runFlags, "seed")
	acceptRunArgs(cmd, runFlags, plan.New, func(_ *cobra.Command, p *plan.Plan, l localFlags) error {
		cli.PlanWarnings(cmd.ErrOrStderr(), p)
		return h.Run(p, l.location)
	})
	adaptForStudy(cmd, "runs/TIME-hunt")
	return cmd
}
