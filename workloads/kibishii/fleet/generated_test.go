package fleet

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// Workers may be fewer, or others, when a pass is verified than when it was generated: who did that
// is known as long as the operation's key is there.
func TestWhoGeneratedAPass(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	if _, found, err := caller.Generated(t.Context(), 1); found || err != nil {
		t.Errorf("before all: %v, %v", found, err)
	}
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
	if err != nil || !found || g.OpID != op.OpID || g.Status != Success || !slices.Equal(g.Nodes, []string{"a", "b"}) || time.Since(g.When(time.Now())) > time.Hour {
		t.Errorf("%+v, %v, %v", g, found, err)
	}
	gone, added := g.Compare(verified.Starting)
	if !slices.Equal(gone, []string{"b"}) || !slices.Equal(added, []string{"d"}) {
		t.Errorf("gone %v, added %v", gone, added)
	}
}
