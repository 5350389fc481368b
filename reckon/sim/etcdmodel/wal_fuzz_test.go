package etcdmodel

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// FuzzOpen opens logs whose first segment is anything: it is refused, or opens again as the same.
func FuzzOpen(f *testing.F) {
	fresh := func() *disk.Disk { return disk.New(loop.New(1), 0, "n1", disk.NVMe) }
	d := fresh()
	state := &raftpb.HardState{Term: new(uint64(1)), Vote: new(uint64(0)), Commit: new(uint64(1))}
	_, err := createWAL(d, state, WALOptions{}, alive)
	require.NoError(f, err)
	content, err := d.ReadFile(segmentName(0))
	require.NoError(f, err)
	f.Add(content)
	f.Add(content[:len(content)/2])
	f.Add([]byte{0xff, 0xff, 0xff, 0x7f, 0, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, content []byte) {
		d := fresh()
		_, err := createWAL(d, state, WALOptions{}, alive)
		require.NoError(t, err) // with its snapshot
		require.NoError(t, d.Truncate(segmentName(0), 0))
		if err := d.Write(segmentName(0), 0, content, func(error) {}); err != nil {
			return
		}
		_, c, err := openWAL(d, WALOptions{}, alive)
		if err != nil {
			return
		}
		_, again, err := openWAL(d, WALOptions{}, alive)
		require.NoError(t, err, "%x", content)
		require.Len(t, again.Entries, len(c.Entries), "%x", content)
		require.Equal(t, c.Snapshot, again.Snapshot, "%x", content)
	})
}
