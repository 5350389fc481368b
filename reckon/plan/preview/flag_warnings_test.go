package preview_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func planOfFault(fault string, flags plan.Flags) (*plan.Plan, error) {
	return plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: fault}, flags)
}

func TestFlagsThatTakeAwayAFaultsEffectAreWarnedOf(t *testing.T) {
	for _, c := range []struct {
		fault string
		flags plan.Flags
		want  string // "" for no warning
	}{
		{"lossy", plan.Flags{}, ""},
		{"isolate", plan.Flags{}, ""},
		{"timeline", plan.Flags{"faults": {"power-cut power-off=8s every=10s"}}, "entry 1: power-cut lasts 5s"},
	} {
		p, err := planOfFault(c.fault, c.flags)
		require.NoError(t, err)
		got := strings.Join(preview.FlagWarnings(p), "\n")
		assert.Equal(t, c.want == "", got == "", "c.fault %s, c.flags %v", c.fault, c.flags)
		assert.Contains(t, got, c.want, "c.fault %s, c.flags %v", c.fault, c.flags)
	}
}

func TestPowerCutWarnsExactlyIfItsIntervalShortensIt(t *testing.T) {
	for _, off := range []time.Duration{time.Second, 5 * time.Second, 8 * time.Second, 15 * time.Second} {
		for _, length := range [][]string{nil, {"8s"}} {
			p, err := planOfFault("power-cut",
				plan.Flags{"power-off": {off.String()}, "fault-every": {"10s"}, "fault-for": length})
			require.NoError(t, err)
			planned := p.Injections[0].To - p.Injections[0].From
			got := strings.Join(preview.FlagWarnings(p), "")
			if want := length == nil && planned < off; strings.Contains(got, "--fault-for") != want {
				t.Errorf("--power-off %v --fault-for %v lasts %v: got %q, want a warning: %v",
					off, length, planned, got, want)
			}
		}
	}
}

func TestAFlagBesideATimelineIsRefusedWithItsKey(t *testing.T) {
	for _, c := range []struct{ entry, flag, value, key string }{
		{"kill-n", "kill-n", "2", "kill-n=2"},
		{"lossy", "fault-netem", "loss 5%", `netem="loss 5%"`},
	} {
		_, err := planOfFault("timeline", plan.Flags{"faults": {c.entry}, c.flag: {c.value}})
		assert.ErrorContains(t, err, "write "+c.key+" in", "--%s: want advice to write %s", c.flag, c.key)
		if _, err := planOfFault("timeline", plan.Flags{"faults": {c.entry + " " + c.key}}); err != nil {
			t.Error(err)
		}
	}
}
