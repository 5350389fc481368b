package sim_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

func TestWhoIsReadInAClusterThatDoesNotSettle(t *testing.T) {
	for _, c := range []struct {
		args      string
		dead      int
		violation bool
		want      []string
	}{
		{"etcd simple set none", 1, false, []string{"n2", "n3"}},
		{"etcd simple set none", 2, false, nil},
		{"etcd simple set none", 0, true, nil},
		{"gossip simple set none", 1, false, nil}, // the dead node alone may have an acknowledged write
	} {
		s, err := sim.New(planOf(t, c.args, plan.Flags{"duration": {"1s"}}))
		require.NoError(t, err)
		defer s.Close()
		noteEvent := s.OnEvent
		s.OnEvent = func(e history.Event) {
			noteEvent(e)
			if e.Kind != history.Phase || e.Subject != "settle" {
				return
			}
			for _, n := range s.Nodes[:c.dead] {
				n.Kill()
			}
			if c.violation { // after the nodes have answered
				s.Loop.After(s.ElectionTimeout, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, func() {
					s.Fail("planted", "a violation")
				})
			}
		}
		if err := s.RunPlan(); (err != nil) != c.violation {
			t.Fatalf("%+v: got the error %v", c, err)
		}
		var read []string
		for _, o := range s.History.In(history.Final) {
			read = append(read, o.Client)
		}
		slices.Sort(read)
		_, began := s.History.PhaseStart("final")
		read = slices.Compact(read)
		assert.True(t, slices.Equal(read, c.want), "%+v: final reads began: %v, through %v", c, began, read)
		assert.Equal(t, c.want != nil, began, "%+v", c)
	}
}
