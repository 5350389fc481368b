package fleet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// Workers may be fewer, or others, when a pass is verified than when it was generated: who did that
// is known as long as the operation's key is there.
func TestWhoGeneratedAPass(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	_, found, err := caller.Generated(t.Context(), 1)
	assert.False(t, found, "before all")
	assert.NoError(t, err, "before all")
	c.worker(Worker{Node: "a", Roots: []string{c.root("data")}})
	leave := c.worker(Worker{Node: "b", Roots: []string{c.root("data")}})
	op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	leave()
	c.worker(Worker{Node: "d", Roots: []string{c.root("data")}})
	verified := c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Failed) // d has no tree
	other := small
	other.Pass++
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: other}, Success)

	g, found, err := caller.Generated(t.Context(), small.Pass)
	assert.NoError(t, err)
	assert.True(t, found)
	assert.Equal(t, op.OpID, g.OpID)
	assert.Equal(t, Success, g.Status)
	assert.Equal(t, []string{"a", "b"}, g.Nodes)
	assert.LessOrEqual(t, time.Since(g.When(time.Now())), time.Hour)
	gone, added := g.Compare(verified.Starting)
	assert.Equal(t, []string{"b"}, gone)
	assert.Equal(t, []string{"d"}, added)
}
