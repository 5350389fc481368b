package gossip

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// TestGossip: what is written at one member is read at the others; the member that leads is the one
// that the seed draws, and another while that one is dead; and a member that comes back has what it
// missed.
func TestGossip(t *testing.T) {
	c := systemtest.Start(t, systemtest.New(t, "gossip", "--gossip-interval=50ms", "--seed=3"), 3)
	first := c.Dial(c.Members[0])
	op := c.Write(first, "k", "v")
	assert.Equal(t, "n1", op.Member)
	assert.NotZero(t, op.Revision)
	reads := func(i int, want string) {
		t.Helper()
		client := c.Dial(c.Members[i])
		c.Eventually("it is read at "+c.Members[i].Name, func() error {
			if op := client.Do(c.Ctx(), reckon.Op{Kind: history.Read, Key: "k"}); op.Outcome != history.OK || op.Value != want {
				return fmt.Errorf("%v", op)
			}
			return nil
		})
	}
	reads(1, "v")
	reads(2, "v")
	leader, err := c.Leads()
	require.NoError(t, err)
	c.Kill(leader)
	next, err := c.Leads()
	assert.NoError(t, err)
	assert.NotEqual(t, leader.Name, next.Name)
	for i, m := range c.Members {
		if m.Name != leader.Name {
			c.Write(c.Dial(c.Members[i]), "k", "w")
			break
		}
	}
	c.Run(leader)
	c.Ready(c.Members...)
	for i := range c.Members {
		reads(i, "w")
	}
	again, err := c.Leads()
	assert.NoError(t, err, "with all alive leads %s, and before %s", again.Name, leader.Name)
	assert.Equal(t, leader.Name, again.Name, "with all alive leads %s, and before %s", again.Name, leader.Name)
}

// TestGossipRefusesTuning: nonsense is refused before anything is started.
func TestGossipRefusesTuning(t *testing.T) {
	for _, flag := range []string{"--gossip-interval=1ms", "--gossip-contacts=0", "--gossip-fanout=-1", "--ack-timeout=0", "--max-clock-offset=2h", "--gossip-defect=none"} {
		if err := systemtest.New(t, "gossip", flag).(reckon.Validator).Validate(reckon.Setting{}); err == nil {
			t.Errorf("%s was taken", flag)
		}
	}
	if err := systemtest.New(t, "gossip").(reckon.Validator).Validate(reckon.Setting{}); err != nil {
		t.Error(err)
	}
}

// TestGossipRefusals: each refusal that counts as definite is worded as the store words it, so that
// none becomes unknown in silence.
func TestGossipRefusals(t *testing.T) {
	for _, err := range []error{core.ErrNotReady, core.ErrCatching, core.ErrLeaving, core.ErrForgotten, core.ErrFull, core.ErrDisk} {
		if !slices.Contains(gossipRefusals, "gossip: "+err.Error()) {
			t.Errorf("%v is no refusal", err)
		}
	}
	assert.NotContains(t, gossipRefusals, "gossip: "+core.ErrUnknown.Error())
	assert.Len(t, gossipRefusals, 6)
}
