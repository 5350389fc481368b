package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A counter is a member that has only a revision, and the system that starts it.
type counter struct {
	node.Member
	revision int64
}

func (c *counter) Start(*node.Env) (node.Program, error) { return c, nil }
func (c *counter) Status() node.Status                   { return node.Status{Revision: c.revision} }

// Writes count from 1 s on, and the wait lasts from 2 to 5 s. Of three nodes, n3 never runs.
func TestWatchWrites(t *testing.T) {
	const s = time.Second
	for _, tc := range []struct {
		name    string
		member  int // that gets the next revision
		at      time.Duration
		want    bool
		returns time.Duration
	}{
		{"before the delay", 0, s / 2, false, 5 * s},
		{"before the wait", 0, 3 * s / 2, true, 2 * s},
		{"during the wait", 0, 3 * s, true, 3 * s},
		{"after the limit", 0, 6 * s, false, 5 * s},
		{"a follower only catches up", 1, 3 * s, false, 5 * s},
	} {
		l := loop.New(1)
		members := []*counter{{revision: 7}, {revision: 6}, {revision: 9}}
		w := &world.World{Loop: l, Network: network.New(l, []string{"n1", "n2", "n3"})}
		for i, m := range members {
			w.Nodes = append(w.Nodes, node.New(l, w.Network, i, disk.New(l, i, w.Network.Host(i), disk.NVMe), m))
		}
		w.Nodes[0].Start(0)
		w.Nodes[1].Start(0)
		l.At(tc.at, loop.Label{}, func() { members[tc.member].revision++ })
		await := (&view{s: NewCluster(w, 0)}).WatchWrites(s)
		var got bool
		var returned time.Duration
		l.Go("fault", func(c *loop.Coroutine) {
			c.Await(2*s, func() bool { return false })
			got = await(withTask(t.Context(), c), 3*s)
			returned = l.Now()
		})
		err := l.Run(loop.Stop{})
		assert.NoError(t, err, tc.name)
		assert.Equal(t, tc.want, got, tc.name)
		assert.Equal(t, tc.returns, returned, tc.name)
	}
}
