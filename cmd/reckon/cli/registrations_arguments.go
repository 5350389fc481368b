package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// FaultsFlag names a schedule of faults, which takes the place of the fault argument.
const FaultsFlag = "faults"

// ScheduleFault returns the name of the fault that accepts --faults.
func ScheduleFault() string {
	faults := reckon.Faults.All()
	takesFlag := func(w reckon.Word[reckon.Fault]) bool { return w.Flags().Lookup(FaultsFlag) != nil }
	return faults[slices.IndexFunc(faults, takesFlag)].Name
}

// ParseArgs returns the four arguments of a run. With --faults, the fourth may be left out.
func ParseArgs(cmd *cobra.Command, args []string) (plan.Args, error) {
	if cmd.Flags().Changed(FaultsFlag) {
		fault := ScheduleFault()
		switch len(args) {
		case 3:
			args = append(args, fault)
		case 4:
			if !slices.Contains(strings.Split(args[3], ","), fault) {
				return plan.Args{}, fmt.Errorf("--%s takes the place of the fault argument: "+
					"leave %q out, or write %q to have both", FaultsFlag, args[3], args[3]+","+fault)
			}
		}
	}
	if len(args) != 4 {
		path := cmd.CommandPath()
		if len(args) > 0 && args[0] == cmd.Name() { // the command is also the name of a system
			path = cmd.Root().Name()
		}
		return plan.Args{}, fmt.Errorf("want four arguments, <system> <topology> <workload> <fault>, and got %d; "+
			"for example: %s etcd simple uniform leader (reckon list names them all)", len(args), path)
	}
	return plan.Args{System: args[0], Topology: args[1], Workload: args[2], Fault: args[3]}, nil
}

// GivenFlags returns the flags that were given on the command line, without those that are not part of a run's plan.
func GivenFlags(fs *pflag.FlagSet, isLocal func(*pflag.Flag) bool) plan.Flags {
	given := plan.Flags{}
	fs.Visit(func(f *pflag.Flag) {
		if !flags.IsAlias(f) && !isLocal(f) {
			given[f.Name] = plan.FlagValues(f)
		}
	})
	return given
}
