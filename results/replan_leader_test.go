package results_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestStoredRunsKeepTheirFirstLeader(t *testing.T) {
	summarise := func(d *results.Dir) error {
		list := []results.Leadership{{At: -1, Node: "n3"}, {At: 1, Node: "n1"}}
		return d.WriteSummary(results.Summary{Leaders: results.Leaders{List: list}})
	}
	record := func(d *results.Dir) error {
		return errors.Join(d.Event(history.NewLeads("n3", 2).When(1)), d.Event(history.NewPhase("load").When(2)),
			d.Event(history.NewLeads("n1", 3).When(3)), d.Sync())
	}
	for _, tc := range []struct {
		name, preferred                 string
		old, simulated                  bool
		wantRecorded, wantAgain, inLine string
		write                           func(*results.Dir) error
	}{
		{name: "the seed's", wantRecorded: "n2", wantAgain: "n2"},
		{name: "preferred", preferred: "n3", wantRecorded: "n3", wantAgain: "n3", inLine: "n3"},
		{name: "elected", preferred: "any", write: summarise, inLine: "any"},
		{name: "of an earlier release", old: true, write: summarise, wantAgain: "n3", inLine: "n3"},
		{name: "only recorded by an earlier release", old: true, write: record, wantAgain: "n3", inLine: "n3"},
		{name: "only planned by an earlier release", old: true, inLine: "any"},
		{name: "simulated by an earlier release", old: true, simulated: true, write: summarise, inLine: "any"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			flags := plan.Flags{"seed": {"2"}}
			if tc.preferred != "" {
				flags[plan.LeaderFlag] = []string{tc.preferred}
			}
			p, err := plan.New(plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "none"}, flags)
			require.NoError(t, err)
			dir, err := results.Create(t.TempDir() + "/run")
			require.NoError(t, err)
			defer dir.Close()
			file := results.NewPlanFile(p, dir.Path())
			_, isFlag := file.Flags[plan.LeaderFlag]
			assert.False(t, isFlag, "the preference is among the recorded flags, where it would be an axis")
			assert.NotContains(t, file.Given, plan.LeaderFlag,
				"the preference is among the recorded flags, where it would be an axis")
			if tc.simulated {
				file = results.NewSimulatedFile(p, dir.Path())
			}
			if tc.old {
				file.FirstLeader = ""
			}
			require.NoError(t, dir.WritePlan(file))
			if tc.write != nil {
				require.NoError(t, tc.write(dir))
			}
			recorded, _, err := dir.Plan()
			require.NoError(t, err, "recorded plan: want the first leader %q", tc.wantRecorded)
			require.Equal(t, tc.wantRecorded, recorded.FirstLeader,
				"recorded plan: want the first leader %q", tc.wantRecorded)
			again, _, err := dir.PlanAgain()
			require.NoError(t, err)
			_, rest, _ := strings.Cut(results.CommandLine(again), "--"+plan.LeaderFlag+"=")
			inLine, _, _ := strings.Cut(rest, " ")
			assert.Equal(t, tc.wantAgain, again.FirstLeader, "again")
			assert.Equal(t, tc.inLine, inLine, "again")
		})
	}
}

func TestClientsOfARoleKeepTheirNode(t *testing.T) {
	for balance, want := range map[string]string{"leader": "n2", "follower": "n3"} {
		for flag, value := range map[string]string{plan.LeaderFlag: "n2", "seed": "2", "leader": "n2", "block": "1.2"} {
			args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}
			p, err := plan.New(args, plan.Flags{"balance": {balance}, flag: {value}})
			require.NoError(t, err)
			dir, err := results.Create(t.TempDir() + "/run")
			require.NoError(t, err)
			defer dir.Close()
			require.NoError(t, dir.WritePlan(results.NewPlanFile(p, dir.Path())))
			for _, rebuild := range []func() (*plan.Plan, results.PlanFile, error){dir.Plan, dir.PlanAgain} {
				again, _, err := rebuild()
				require.NoError(t, err)
				got := again.Setting.NodeOf("c1")
				assert.Equal(t, want, got, "--balance %s --%s %s", balance, flag, value)
				assert.Equal(t, "n2", again.Leader(), "--balance %s --%s %s", balance, flag, value)
			}
		}
	}
}
