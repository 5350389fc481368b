package sim_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// faultKind is what no registered fault does: it happens to the hosts while the load lasts.
type faultKind func(s *sim.Simulation)

// at has f happen at that time of the simulation; the load begins within its first second.
func at(s *sim.Simulation, t time.Duration, f func()) {
	s.Loop.At(t, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, f)
}

// outage cuts the power of all hosts while their disks are slow, so that much is on its way there.
func outage(s *sim.Simulation) {
	at(s, 2*time.Second, func() {
		for _, n := range s.Nodes {
			n.Disk.Slow(30)
		}
	})
	at(s, 4*time.Second, func() { powerCut(s, func(*node.Node) {}) })
}

// powerCut loses what was not synced, and starts the hosts again after changing them.
func powerCut(s *sim.Simulation, change func(*node.Node)) {
	for _, n := range s.Nodes {
		n.PowerCut(disk.Lose)
		change(n)
		n.Start(100 * time.Millisecond)
	}
}

// lostDisk is an outage after which the first member has an empty disk; the others' are slow, and
// it waits for them.
func lostDisk(s *sim.Simulation) {
	at(s, 2*time.Second, func() {
		for _, n := range s.Nodes[1:] {
			n.Disk.Slow(200)
		}
	})
	at(s, 4*time.Second, func() {
		powerCut(s, func(n *node.Node) {
			if n == s.Nodes[0] {
				n.Disk = disk.New(s.Loop, n.ID, "another of "+n.Name, disk.NVMe)
			}
		})
	})
}

// rollback gives a member its disk of some seconds before.
func rollback(s *sim.Simulation) {
	n := s.Nodes[0]
	var backup *disk.Disk
	at(s, 3*time.Second, func() { backup = n.Disk.Clone(n.ID, "backup of "+n.Name) })
	at(s, 8*time.Second, func() {
		n.Kill()
		n.Disk = backup
		n.Start(100 * time.Millisecond)
	})
}

// gossipDefects has, for each defect that gossip can be built with, a run in which the check of the
// name finds it, and in which a gossip without it is valid.
var gossipDefects = map[string]struct {
	args  string
	flags plan.Flags
	fault faultKind
	found string
}{
	"arrival-order":      {"simple sessions leader", nil, nil, "lost-update"},
	"forget-log":         {"simple set restart-all", nil, nil, "set"},
	"no-timer":           {"simple set majority", nil, nil, "converges"},
	"failed-is-done":     {"simple set majority", nil, nil, "converges"},
	"no-timeout":         {"simple set majority", plan.Flags{"duration": {"18s"}}, nil, "converges"},
	"never-collect":      {"simple sessions none", nil, nil, "invariants"},
	"one-stamp-a-second": {"simple sessions none", nil, nil, "lost-update"},
	"fixed-grace":        {"simple sessions isolate", plan.Flags{"duration": {"18s"}}, nil, "no-resurrection"},
	"volatile-acks":      {"simple set none", plan.Flags{"ack": {"majority"}}, lostDisk, "set"},
	"trust-old-disk":     {"simple sessions none", nil, rollback, "no-resurrection"},
	"ack-first":          {"simple set none", nil, outage, "set"},
	"wall-clock-stamps":  {"simple sessions clock-jump", plan.Flags{"clock-by": {"400ms"}}, nil, "lost-update"},
}

// TestGossipDefects: every defect is found by name, and nothing is found without it.
func TestGossipDefects(t *testing.T) {
	gossip, err := reckon.Systems.Lookup("gossip")
	require.NoError(t, err)
	fs := pflag.NewFlagSet("gossip", pflag.ContinueOnError)
	gossip.New(fs)
	_, names, _ := strings.Cut(strings.TrimSuffix(fs.Lookup("gossip-defect").Usage, "]"), "[")
	if names == "" {
		t.Fatal("the flag names no defects")
	}
	for d := range strings.FieldsSeq(names) {
		t.Run(d, func(t *testing.T) {
			t.Parallel()
			c, ok := gossipDefects[d]
			if !ok {
				t.Fatal("no run shows it")
			}
			for _, built := range []string{d, ""} {
				flags := plan.Flags{"duration": {"9s"}, "seed": {"1"}, "gossip-defect": {built}}
				maps.Copy(flags, c.flags)
				s, err := sim.New(planOf(t, "gossip "+c.args, flags))
				require.NoError(t, err)
				t.Cleanup(s.Close)
				if c.fault != nil {
					c.fault(s)
				}
				_ = s.RunPlan() // what it found is among the verdicts
				var found []string
				for _, r := range s.Verdicts(context.Background()) {
					if r.Verdict != check.Valid && !r.NotGuaranteed {
						found = append(found, r.Name)
						t.Logf("with %q: %v", built, r)
					}
				}
				assert.False(t, built != "" && !slices.Contains(found, c.found),
					"with %q: %q are not valid; %s finds it", built, found, c.found)
				assert.False(t, built == "" && len(found) > 0,
					"with %q: %q are not valid; %s finds it", built, found, c.found)
			}
		})
	}
}
