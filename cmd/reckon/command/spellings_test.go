package command

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestEveryFlagFindsARegionByAnySpelling(t *testing.T) {
	for _, c := range []struct{ fault, flag, typed, region string }{
		{"leader", "leader", "Washington-DC", "washington-dc"},
		{"lose-region", "fault-region", "LON DON", "london"},
		{"cut-region", "fault-region", "Tokyo", "tokyo"}, // it has only clients
		{"cut", "fault-from", "Madrid", "madrid"},
		{"cut", "fault-between", "Madrid", "madrid"},
	} {
		effect := func(name string) string {
			args := plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: c.fault}
			p, err := plan.New(args, plan.Flags{
				"wan-regions": {"madrid", "london", "washington-dc"}, "client-regions": {"tokyo", "madrid"},
				c.flag: {name},
			})
			require.NoError(t, err)
			return preview.Of(p)[0].Reachability.String()
		}
		if got, want := effect(c.typed), effect(c.region); got != want {
			t.Errorf("--%s %s: got\n%s\nwant\n%s", c.flag, c.typed, got, want)
		}
	}
}

func TestSizesAreRecordedAsNumbers(t *testing.T) {
	for _, c := range []struct{ fault, flag, typed, want string }{
		{"none", "payload-size", "64KiB", "[65536]"},
		{"none", "payload-size", "1024", "[1024]"},
		{"none", "payload-size", "0x10", "[16]"},
		{"none", "payload-size", "64K", "a size such as"},
		{"none", "payload-size", "10.5", "--payload-size 10.5: "},
		{"none", "payload-size", "2MiB", "must be from 1 to"},
		{"none", "link-mtu", "1.4kB", "[1400]"},
		{"lossy", "fault-mtu", "1KiB", "[1024]"},
		{"bit-rot", "rot-byte", "1KiB", "[1024]"},
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: c.fault}
		p, err := plan.New(args, plan.Flags{c.flag: {c.typed}})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(p.Flags[c.flag])
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("--%s %s: got %s, want %s", c.flag, c.typed, got, c.want)
		}
	}
}

func TestParsedValuesDecideOnAControl(t *testing.T) {
	for args, want := range map[string]string{
		"netem=loss 0% limit 1000": "as a control", "netem=delay 0ms loss 0% seed 7": "as a control",
		"loss=0": "as a control", "loss=0;jitter=0": "as a control", "loss=0;latency=0;jitter=10%": "as a control",
		"jitter=0":                 "loss 10%",
		"netem=loss 1% limit 1000": "loss 1%", "loss=0;latency=5": "5ms",
		"netem=limit 1000": "nothing is done", "jitter=10%": "no effect",
	} {
		flags := plan.Flags{}
		for arg := range strings.SplitSeq(args, ";") {
			name, value, _ := strings.Cut(arg, "=")
			flags["fault-"+name] = []string{value}
		}
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "lossy"}, flags)
		got := fmt.Sprint(err)
		if err == nil {
			got = p.Injections[0].Name
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}
