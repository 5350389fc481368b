package sim

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
)

func TestABadSectorHitsTheLogOfAnyStore(t *testing.T) {
	for want, sizes := range map[string]map[string]int{
		"wal/2":    {"wal/1": 90, "wal/2": 10, "snap/1": 500},
		"data/log": {"data/LOCK": 0, "data/config": 5, "data/log": 90, "data/log.index": 10},
		"journal":  {"journal": 1},
	} {
		s, err := scenario.Read(strings.NewReader("cluster: {members: 1, election-timeout: 1s}\nlasts: 1s"))
		require.NoError(t, err)
		w, err := s.World()
		require.NoError(t, err)
		defer w.Close()
		n := w.Nodes[0]
		for name, size := range sizes {
			require.NoError(t, n.Disk.Write(name, 0, make([]byte, size), nil))
		}
		_, err = NewCluster(w, 0).injectDiskFault(n, reckon.DiskFault{Kind: reckon.DiskBadSector})
		require.NoError(t, err, "%v", sizes)
		for name := range sizes {
			if _, err := n.Disk.ReadFile(name); (err != nil) != (name == want) {
				t.Errorf("read %s: got %v, want an error only for %s", name, err, want)
			}
		}
	}
}
