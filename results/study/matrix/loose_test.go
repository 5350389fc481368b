package matrix

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Stored matrices may have such text. yaml/v4 refuses it and has no option to accept it, so go.mod keeps v3.
func TestLooseYAMLIsRead(t *testing.T) {
	const text = "system: etcd\ntopology: simple\nworkload: uniform\nfault: \"leader\"# a comment\n"
	f, err := Parse("m.yaml", []byte(text))
	require.NoError(t, err)
	if cells, err := f.Cells(); err != nil || len(cells) != 1 || cells[0].Args.Fault != "leader" {
		t.Errorf("got %v and %v, want one cell with the fault leader", cells, err)
	}
}
