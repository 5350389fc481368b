package workloads

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

type stopped struct{}

func (stopped) Now() time.Duration { return 0 }

// TestStrangers: what is recorded of an operation tells who was there when it started from who told
// of it later.
func TestStrangers(t *testing.T) {
	now := time.Now()
	node := func(name string) fleet.NodeOutcome {
		return fleet.NodeOutcome{Name: name, State: fleet.Succeeded, Started: now, Completed: now, Result: &kibishii.Result{}}
	}
	op := fleet.Operation{
		OpID: "1", Cmd: kibishii.CmdGenerate, Status: fleet.Success, Put: now, Ended: now,
		Starting: []string{"c1"}, Nodes: []fleet.NodeOutcome{node("c1"), node("c2")},
		Standing: fleet.Standing{NodesStarting: "1", NodesCompleted: "3", NodesSuccessful: "c1,c2", Status: fleet.Success},
	}
	p := (&workerGroup{env: worker.Env{Clock: stopped{}}}).passRecord(op, history.Load)
	r := check.Passes(&history.History{Passes: []history.Pass{p}, Events: []history.Event{history.NewWorked("c1", history.Started, "1")}})
	for _, want := range []string{
		"counts c2 as completed, which was not there when it started", "counts c2 as successful, which was not there when it started",
		"says that 3 completed, and 2 have given a result",
	} {
		assert.Equal(t, check.Invalid, r.Verdict)
		assert.Contains(t, r.Detail, want)
	}
}

// The reason why a pass did not end is in the operation, and is recorded once.
func TestPassWithoutEnd(t *testing.T) {
	op := fleet.Operation{OpID: "1", Cmd: kibishii.CmdVerify, Status: fleet.Unknown, Put: time.Now(), Error: "no answer"}
	p := (&workerGroup{env: worker.Env{Clock: stopped{}}}).passRecord(op, history.Load)
	assert.Equal(t, op.Error, p.Error)
	assert.Equal(t, history.Unknown, p.Outcome)
}

func TestSeedAndBalanceChooseEndpoints(t *testing.T) {
	s := reckon.Setting{
		Nodes: []string{"n1", "n2", "n3"}, Endpoints: []string{"1", "2", "3"}, Clients: []string{"c1", "c2"},
		Nearest: map[string]string{"c1": "n2", "c2": "n3"},
	}
	orders := func() string {
		return strings.Join(workerEndpoints(s, "c1"), "") + " " + strings.Join(workerEndpoints(s, "c2"), "")
	}
	seen := map[string]bool{}
	for s.Seed = range uint64(20) {
		first := orders()
		if seen[first] = true; orders() != first {
			t.Errorf("seed %d gives different endpoints", s.Seed)
		}
	}
	assert.Len(t, seen, 3, "balanced")
	assert.True(t, seen["123 231"], "balanced: %v", seen)
	assert.True(t, seen["231 312"], "balanced: %v", seen)
	assert.True(t, seen["312 123"], "balanced: %v", seen)
	s.WorkerSeed = 7
	ofBlock := orders()
	for s.Seed = range uint64(20) {
		if got := orders(); got != ofBlock {
			t.Errorf("seed %d in a block: got %s, want the block's %s", s.Seed, got, ofBlock)
		}
	}
	if s.Sticky = true; orders() != "231 312" {
		t.Errorf("sticky: %s", orders())
	}
	if s.Sticky, s.Pinned = false, true; orders() != "2 3" {
		t.Errorf("pinned: %s", orders())
	}
	if s.PinnedNode = "n1"; orders() != "1 1" {
		t.Errorf("pinned to a role: got %s, want 1 1", orders())
	}
}

func TestTreesMayHoldALostGenerate(t *testing.T) {
	for outcome, want := range map[history.Outcome]int32{history.Unknown: 2, history.Failed: 1} {
		g := &workerGroup{trees: map[string]kibishii.PassRange{"c1": {Oldest: 1, Newest: 1}}}
		g.trackTrees(&history.Pass{Command: "generate", Number: 2, Outcome: outcome})
		got := g.trees["c1"]
		assert.Equal(t, int32(1), got.Oldest, "after a generate that is %v: want passes 1 to %d", outcome, want)
		assert.Equal(t, want, got.Newest, "after a generate that is %v: want passes 1 to %d", outcome, want)
	}
}
