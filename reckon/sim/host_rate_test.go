package sim_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Without a fault, the backlog consists of new entries, and the followers catch up. After a restart, Raft sends the
// whole backlog again at every heartbeat. A real node had not caught up a minute after that restart either.
func TestCatchingUpThroughASaturatedCard(t *testing.T) {
	for _, c := range []struct {
		fault, nodes, duration string
		catchesUp              bool
	}{{"none", "5", "60s", true}, {"leader", "3", "30s", false}} {
		s, err := carry(t, planOf(t, "etcd simple uniform "+c.fault, plan.Flags{
			"number-nodes": {c.nodes}, "duration": {c.duration}, "host-rate": {"4mbit"}, "rate": {"20"},
			"write-ratio": {"1"}, "payload-size": {"8000"}, "max-key": {"9"}, "seed": {"1"},
		}))
		require.NoError(t, err)
		wasLifted := slices.ContainsFunc(s.History.Events, func(e history.Event) bool { return e.Kind == history.Lifted })
		if wasLifted == c.catchesUp || !s.Agreed() {
			t.Errorf("%+v: the rate had to be lifted: %t; the nodes are at one revision: %t", c, wasLifted, s.Agreed())
		}
	}
}
