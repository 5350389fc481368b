package sim

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	simulated "github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// The delay of a slow disk is the same for each flush, as that of a real one, and the hook that stands for it in a
// scenario has both times.
func TestSlowDisk(t *testing.T) {
	l := loop.New(1)
	n := &node.Node{Name: "n1", Disk: simulated.New(l, 1, "n1", simulated.NVMe)}
	c := NewCluster(&world.World{Loop: l, Network: network.New(l, []string{"n1"}), Nodes: []*node.Node{n}}, 0)
	require.NoError(t, n.Disk.Write("wal/0", 0, []byte("x"), nil))
	slow := reckon.DiskFault{Kind: reckon.DiskSlow, Delay: 100 * time.Millisecond}
	_, err := c.injectDiskFault(n, slow)
	require.NoError(t, err)
	for range 100 {
		before := l.Now()
		err := errors.New("never answered")
		n.Disk.Sync("wal/0", func(e error) { err = e })
		stopped := l.Run(loop.Stop{})
		require.NoError(t, err)
		require.NoError(t, stopped)
		took := l.Now() - before
		require.GreaterOrEqual(t, took, 100*time.Millisecond, "want 100 ms more than its own")
		require.LessOrEqual(t, took, 110*time.Millisecond, "want 100 ms more than its own")
	}
	slow.Spread = 50 * time.Millisecond
	h, err := c.injectDiskFault(n, slow)
	require.NoError(t, err)
	require.Equal(t, []string{"n1 disk slow-syncs 100ms 50ms"}, h.calls)
}
