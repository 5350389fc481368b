package simplify

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// What fails without any fault is said to.
func TestReduceToNoFault(t *testing.T) {
	c := Case{Args: plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "churn"}, Flags: plan.Flags{"mtbf": {"3s"}}}
	runs := 0
	small := Reduce(c, func(c Case) bool {
		runs++
		return c.Args.Fault != "none" || len(c.Flags["mtbf"]) == 0 // which the fault none refuses
	})
	got := strings.Join(small.Arguments(), " ")
	assert.True(t, strings.HasPrefix(got, "etcd simple uniform none"), "%s after %d runs", got, runs)
	assert.LessOrEqual(t, runs, 12)
}

// What does not matter goes, and what does stays: here a killed leader, three members, and one of the
// store's flags, at any rate from 10 on.
func TestReduce(t *testing.T) {
	c := Case{
		Args: plan.Args{System: "etcd", Topology: "simple", Workload: "uniform,lock", Fault: "timeline"},
		Flags: plan.Flags{
			"faults":       {"pause at=1s; leader at=3s; cut between=n1,n2 at=5s; lossy at=6s"},
			"etcd-flag":    {"snapshot-count=100", "max-txn-ops=9", "pre-vote=false"},
			"number-nodes": {"5"}, "rate": {"800"}, "duration": {"40s"}, "write-ratio": {"0.9"}, "seed": {"7"},
		},
	}
	runs := 0
	small := Reduce(c, func(c Case) bool {
		runs++
		nodes := 3
		rate := 100.0
		if v := c.Flags["number-nodes"]; len(v) > 0 {
			nodes, _ = strconv.Atoi(v[0])
		}
		if v := c.Flags["rate"]; len(v) > 0 {
			rate, _ = strconv.ParseFloat(v[0], 64)
		}
		return len(c.Flags["faults"]) == 1 && strings.Contains(c.Flags["faults"][0], "leader") && slices.Contains(c.Flags["etcd-flag"], "pre-vote=false") &&
			nodes >= 3 && rate >= 10 && strings.Contains(c.Args.Workload, "lock")
	})
	want := "etcd simple lock timeline --duration=1s --etcd-flag=pre-vote=false --faults= leader at=3s"
	if got := strings.Join(small.Arguments(), " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if runs > 60 {
		t.Errorf("%d runs", runs)
	}
}

// A timeline is reduced as a run records it, too, and sizes that matter become as small as they can.
func TestReduceRecorded(t *testing.T) {
	c := Case{
		Args:  plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "timeline"},
		Flags: plan.Flags{"faults": {`[{"fault":"pause","at":1},{"fault":"leader","at":3}]`}, "rate": {"800"}, "duration": {"40s"}},
	}
	small := Reduce(c, func(c Case) bool {
		v := c.Flags["rate"]
		if len(v) != 1 || len(c.Flags["duration"]) != 1 || len(c.Flags["faults"]) != 1 {
			return false
		}
		rate, _ := strconv.ParseFloat(v[0], 64)
		return rate >= 200 && strings.Contains(c.Flags["faults"][0], "leader")
	})
	want := `etcd simple uniform timeline --duration=1s --faults=[{"fault":"leader","at":3}] --rate=200`
	if got := strings.Join(small.Arguments(), " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
