package launch

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// A machine that cannot reset connections refuses every plan that asks for that, before anything is
// started, and says which flag or which entry of a timeline does.
func TestPlansAreRefusedByName(t *testing.T) {
	planned := func(fault string, flags plan.Flags) *plan.Plan {
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: fault}, flags)
		require.NoError(t, err)
		return p
	}
	without := []Finding{
		{What: reckon.ConnectionResets, Detail: "the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{What: reckon.KernelLinks, Detail: "the kernel has no CONFIG_NET_SCH_NETEM"},
		{What: reckon.DirectLinks, Detail: "the kernel has no CONFIG_NET_ACT_MIRRED"},
	}
	mixed := "[{fault: leader, at: 1s, for: 1s}, {fault: partial-partition, at: 5s, for: 1s, with: {cut: reset}}]"
	plain := "[{fault: partial-partition, at: 5s, for: 1s}]"
	for _, c := range []struct {
		fault string
		flags plan.Flags
		want  string
	}{
		{"partial-partition", plan.Flags{"cut": {"reset"}}, "--cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"intermittent-full", plan.Flags{"cut": {"reset"}}, "--cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"constrained", plan.Flags{"cut": {"reset"}, "number-nodes": {"5"}}, "--cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"churn", plan.Flags{"cut": {"reset"}}, "--cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"leader,isolate", plan.Flags{"cut": {"reset"}}, "--cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"timeline", plan.Flags{"faults": {mixed}}, "--faults, entry 2, partial-partition: --cut reset: the kernel has no CONFIG_INET_DIAG_DESTROY"},
		{"leader", plan.Flags{"links": {"netem"}}, "--links netem: the kernel has no CONFIG_NET_SCH_NETEM"},
		{"leader", plan.Flags{"links": {"direct"}}, "--links direct: the kernel has no CONFIG_NET_ACT_MIRRED"},
		{"timeline", plan.Flags{"faults": {plain}}, ""},
		{"partial-partition", plan.Flags{"cut": {"drop"}}, ""},
		{"isolate", plan.Flags{"cut": {"link-down"}}, ""},
	} {
		p := planned(c.fault, c.flags)
		got := ""
		if err := checkRequirements(p.Requires(), without); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s %v: got %q, want %q", c.fault, c.flags, got, c.want)
		}
		if err := checkRequirements(p.Requires(), []Finding{{What: reckon.ConnectionResets, OK: true}, {What: reckon.KernelLinks, OK: true}, {What: reckon.DirectLinks, OK: true}}); err != nil {
			t.Errorf("%s %v: refused by a machine that can do all: %v", c.fault, c.flags, err)
		}
	}
	err := checkRequirements(nil, []Finding{{What: "hosts", Needed: true, Detail: "no veth"}})
	assert.EqualError(t, err, "hosts: no veth", "without what every run needs")
}

// What only root may do is tried again as root: the same command, by the program that the environment names.
func TestRefusedCommandIsStartedAgainAsRoot(t *testing.T) {
	if os.Getenv(asRootVariable) != "" { // this is the process that the test starts
		reexecAsRoot(errors.New("only root may do that"))
		os.Exit(1)
	}
	echo, err := exec.LookPath("echo")
	require.NoError(t, err)
	binary, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.Command(binary, "-test.run=^"+t.Name()+"$", "two words")
	cmd.Env = append(os.Environ(), asRootVariable+"="+echo)
	out, err := cmd.CombinedOutput()
	want := "only root may do that\nStarting again as root.\n" + strings.Join(cmd.Args, " ") + "\n"
	assert.NoError(t, err)
	assert.Equal(t, want, string(out))
}
