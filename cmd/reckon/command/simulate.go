package command

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// realOnlyFlags are the flags of real runs that simulated ones do not have.
var realOnlyFlags = []string{"keep-data"}

// unsimulatedFlags ask for something that the simulator refuses.
var unsimulatedFlags = []string{"auth", "client-cmd", "database-size", "etcd-binary", "from-snapshot", "pcap", "tls"}

func newSimulate(runFlags *pflag.FlagSet) *cobra.Command {
	var o simulate.Options
	cmd := &cobra.Command{
		Use:     "simulate <system> <topology> <workload> <fault>",
		Short:   "Run in virtual time, on simulated hosts, disks and links",
		GroupID: groupMany,
		Example: `  reckon simulate etcd wan uniform leader                        one run, with its directory and report
  reckon simulate etcd wan uniform leader --runs 1000            many seeds: verdicts and distributions
  reckon simulate etcd wan uniform leader --break-at 12.5s       stop there, and show a prompt
  reckon simulate trials --runs 10000                            etcd in scenarios drawn from the seeds`,
	}
	o.Bind(cmd.Flags())
	cmd.AddCommand(simulate.Trials(), simulate.Scenarios())
	omitRunFlags(cmd, runFlags, unsimulatedFlags...)
	acceptRunArgs(cmd, runFlags, plan.Simulated, func(cmd *cobra.Command, p *plan.Plan, l localFlags) error {
		o.Location = l.location
		o.Debug = l.debug
		o.Record = l.record
		o.Limits = &l.limits
		o.Verbose = l.verbose
		return simulate.Run(cmd, p, o)
	})
	refuseFlags(cmd, realOnlyFlags...)
	cmd.Flags().Lookup("debug").Usage = "show a prompt before anything happens, " +
		"or run the commands of a script on standard input (help lists the commands)"
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error { return o.Seed(cmd.Flags()) }
	return cmd
}
