package command

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestEveryFaultThatHealsCanRepeat(t *testing.T) {
	irreversible := strings.Fields(
		"corrupt-data downgrade lose-quorum lost-flush reconfigure restore-empty restore-snapshot rotate-ca upgrade")
	for _, w := range reckon.RealFaults() {
		args := plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: w.Name}
		flags := plan.Flags{}
		if f, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(reckon.Trialer); ok {
			maps.Copy(flags, f.Trial().Flags)
			args.Workload = cmp.Or(f.Trial().Workload, args.Workload)
		}
		maps.Copy(flags, plan.Flags{
			"duration": {"3m"}, "fault-at": {"20s"}, "fault-for": {"30s"}, "fault-every": {"1m"},
			"failure-timeout": {"500ms"}, // as trials assume
		})
		p, err := plan.New(args, flags)
		if slices.Contains(irreversible, w.Name) != (err != nil) {
			t.Errorf("%s: %v", w.Name, err)
		}
		if err != nil || w.Name == "none" {
			continue
		}
		var perMinute [3]int
		for _, s := range p.Injections {
			perMinute[s.From/time.Minute]++
		}
		if slices.Contains(perMinute[:], 0) {
			t.Errorf("%s has %v injections in the three minutes", w.Name, perMinute)
		}
	}
}

func TestChosenLinksInAListBelongToCut(t *testing.T) {
	for list, want := range map[string]string{
		"refuse,cut":   "refuse new connections to the leader",
		"refuse,reset": "refuse new connections from n3 to all others",
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: list}
		p, err := plan.New(args, plan.Flags{"fault-from": {"n3"}})
		require.NoError(t, err)
		if got := p.Injections[0].Name; got != want {
			t.Errorf("%s: %s, want %s", list, got, want)
		}
	}
}

func TestEtcdsAssertionsAreRepeatedFromTheRecord(t *testing.T) {
	for _, c := range []struct {
		system, environment, flag string
		hunt                      bool
		want                      string
	}{
		{system: "etcd"},
		{system: "etcd", environment: "ALL", want: "ETCD_VERIFY=all"},
		{system: "etcd", environment: "0"},
		{system: "etcd", environment: "all", flag: "none", want: "ETCD_VERIFY=none"},
		{system: "etcd-no-pre-vote", hunt: true, want: "ETCD_VERIFY=all"},
		{system: "etcd", hunt: true, environment: "assert", want: "ETCD_VERIFY=assert"},
		{system: "etcd", hunt: true, flag: "none", want: "ETCD_VERIFY=none"},
		{system: "memory", hunt: true, environment: "all"},
	} {
		t.Setenv(plan.EtcdVerifyVariable, c.environment)
		flags := plan.Flags{}
		if c.flag != "" {
			flags["etcd-verify"] = []string{c.flag}
		}
		if c.hunt {
			flags = plan.WithEtcdVerifyAll(c.system, flags)
		}
		p, err := plan.New(plan.Args{System: c.system, Topology: "simple", Workload: "uniform", Fault: "none"}, flags)
		require.NoError(t, err)
		t.Setenv(plan.EtcdVerifyVariable, "")
		p, err = plan.Again(p.Args, p.Flags, p.Given, false)
		require.NoError(t, err)
		if got := strings.Join(p.System.Command(p.Members[0], p.Members).Env, " "); got != c.want {
			t.Errorf("%+v: the environment is %q", c, got)
		}
	}
}

func TestWaitsFollowTheLongerElectionTimeout(t *testing.T) {
	settle := func(fault string, flags plan.Flags) (time.Duration, error) {
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: fault}, flags)
		if err != nil {
			return 0, err
		}
		return p.Bounds.Settle, nil
	}
	want, _ := settle("none", plan.Flags{"failure-timeout": {"4s"}})
	const raise = "reconfigure to-setting='election-timeout=4000 heartbeat-interval=400'"
	for _, tc := range []struct {
		fault string
		flags plan.Flags
	}{
		{"reconfigure", plan.Flags{"to-setting": {"heartbeat-interval=400", "election-timeout=4000"}}},
		{"reconfigure", plan.Flags{"to-setting": {"election-timeout=2000"}, "failure-timeout": {"4s"}}},
		{"timeline", plan.Flags{"faults": {raise}}},
	} {
		if got, err := settle(tc.fault, tc.flags); got != want {
			t.Errorf("%v: got %v and %v, want %v", tc.flags, got, err, want)
		}
	}
	if _, err := settle("timeline", plan.Flags{"faults": {raise + "; reconfigure to-setting=max-wals=9"}}); err == nil {
		t.Error("two reconfigurations with different settings are accepted")
	}
}

func TestABackupLeavesItsRegion(t *testing.T) {
	for node, want := range map[string]string{"n1": "backed up n1 to c2", "n2": "backed up n2 to c1"} {
		args := plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "backup"}
		p, err := plan.New(args, plan.Flags{"fault-target": {node}})
		require.NoError(t, err)
		if got := preview.Of(p)[0].Title(); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
