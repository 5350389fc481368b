package conditions

import (
	"maps"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestFlagsOfANewWorkloadNeedNoEntry(t *testing.T) {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{Name: "new", New: func(fs *pflag.FlagSet) reckon.Workload {
		for _, name := range []string{"kept", "changed", "cleared", "long", "file"} {
			fs.String(name, "usual", "")
		}
		return nil
	}})
	p := &plan.Parts{
		Args:  plan.Args{Workload: "other,new"},
		Given: []string{"kept", "changed", "cleared", "long", "file", "seed", "op-timeout"},
		Flags: plan.Flags{
			"kept": {"usual"}, "changed": {"a", "b"}, "long": {strings.Repeat("x\n", 100)}, "file": {"its content"},
			"seed": {"7"}, "op-timeout": {"5s"}, "duration": {"the default of an earlier release"},
		},
	}
	want := map[string]string{
		"changed": "a,b", "cleared": "none", "long": strings.Repeat("x ", 29) + "x…", "file": "delays.txt",
	}
	if got := ChangedFlags(p, map[string]plan.InputFile{"file": {Name: "delays.txt"}}); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
