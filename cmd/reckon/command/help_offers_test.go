package command

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

func TestHelpOffersWhatAFaultTakes(t *testing.T) {
	checked := 0
	for _, fault := range reckon.RealFaults() {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		var trial reckon.Trial
		if f, ok := fault.New(fs).(reckon.Trialer); ok {
			trial = f.Trial()
		}
		accepts := func(flag, value string) bool {
			given := plan.Flags{}
			maps.Copy(given, trial.Flags)
			given[flag] = []string{value}
			if flag == "fault-target" && trait.Has(fault.Name, reckon.TargetOrEnds) {
				maps.DeleteFunc(given, func(name string, _ []string) bool { return slices.Contains(trait.EndFlags, name) })
			}
			_, err := plan.New(plan.Args{
				System: "etcd", Topology: cmp.Or(trial.Topology, "simple"), Workload: cmp.Or(trial.Workload, "uniform"),
				Fault: fault.Name,
			}, given)
			return err == nil
		}
		if !accepts("seed", "1") { // it needs more than its trial says, such as another version
			continue
		}
		checked++
		fs.AddFlagSet(plan.OptionFlags())
		shown := cli.NarrowFlags(fs, []cli.Registration{{Kind: "fault", Name: fault.Name}})
		candidates := map[string]string{"cut": "reset link-down", "fault-target": "leader follower all n2,n3"}
		for flag, values := range candidates {
			f := shown.Lookup(flag)
			for value := range strings.FieldsSeq(values) {
				word := regexp.MustCompile(`\b` + value + `\b`)
				got := f != nil && !f.Hidden && word.MatchString(f.Usage+" "+f.Value.Type())
				if want := accepts(flag, value); got != want {
					t.Errorf("%s --%s %s: offered is %v, accepted is %v", fault.Name, flag, value, got, want)
				}
			}
		}
	}
	if all := len(reckon.RealFaults()); checked < all*3/4 {
		t.Errorf("checked %d of %d faults, want most", checked, all)
	}
}
