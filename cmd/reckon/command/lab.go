package command

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func newLab(runFlags *pflag.FlagSet) *cobra.Command {
	var o lab.Options
	cmd := &cobra.Command{
		Use: "lab <system> <topology> <workload> <fault>",
		Short: "Run in a virtual machine whose clock counts instructions: " +
			"the same seed gives the same run, byte for byte",
		GroupID: groupVirtual,
		Example: `  reckon lab --seed 7 etcd simple uniform leader --duration 6s --result-location runs/seven
  reckon lab replay runs/seven                           run it again, and compare every file
  reckon lab replay runs/seven --break-at fault          stop at the fault, and show a prompt`,
	}
	o.Bind(cmd.Flags())
	cmd.AddCommand(newReplay())
	omitRunFlags(cmd, runFlags, "from-snapshot")
	acceptRunArgs(cmd, runFlags, plan.New, func(_ *cobra.Command, p *plan.Plan, l localFlags) error {
		o.Location = l.location
		o.KeepData = l.keepData
		o.Verbose = l.verbose
		return lab.Run(p, o)
	})
	refuseFlags(cmd, "debug", "record-only", "threshold")
	return cmd
}

func newReplay() *cobra.Command {
	var o lab.Options
	cmd := &cobra.Command{
		Use:   "replay DIR",
		Short: "Run a recorded run of the lab again: compare every file, or stop at a point and inspect it",
		Args:  requireOneDir, RunE: func(_ *cobra.Command, args []string) error {
			dir, err := results.Open(args[0])
			if err != nil {
				return err
			}
			return lab.Replay(dir, o)
		},
	}
	o.BindBreak(cmd.Flags())
	cmd.Flags().StringVar(&o.Location, "result-location", "",
		"the new run's directory, which must not exist (default runs/TIME-ARGUMENTS)")
	return cmd
}
