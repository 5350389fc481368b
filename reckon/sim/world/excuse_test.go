package world_test

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// A program that ended because its disk failed is started again once the disk is mended, but not where
// another fault has killed it meanwhile, or before.
func TestAMendedDiskDoesNotStartWhatIsHeldDead(t *testing.T) {
	for name, c := range map[string]struct {
		before, after func(n *node.Node) // what is done to it once the disk fails, and once it has ended
		want          node.State
	}{
		"ended by itself":             {(*node.Node).Reboot, func(*node.Node) {}, node.Running},
		"killed":                      {(*node.Node).Kill, func(*node.Node) {}, node.Stopped},
		"ended by itself, and killed": {(*node.Node).Reboot, (*node.Node).Kill, node.Stopped},
	} {
		w := etcd(t)
		n := w.Nodes[0]
		run := func() { _ = w.Run(loop.Stop{Time: w.Loop.Now() + 3*time.Second}) }
		over := w.AllowExit(n, n.Disk.FailRandomly(1))
		c.before(n) // a start reads the disk
		run()
		if n.State() != node.Stopped {
			t.Fatalf("%s: it is %v on a disk that fails", name, n.State())
		}
		c.after(n)
		over()
		run()
		if n.State() != c.want {
			t.Errorf("%s: it is %v, want %v", name, n.State(), c.want)
		}
	}
}
