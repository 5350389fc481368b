package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Stored matrices may have such text. yaml/v4 refuses it and has no option to accept it, so go.mod keeps v3.
func TestLooseYAMLIsRead(t *testing.T) {
	const text = "system: etcd\ntopology: simple\nworkload: uniform\nfault: \"leader\"# a comment\n"
	f, err := Parse("m.yaml", []byte(text))
	require.NoError(t, err)
	cells, err := f.Cells()
	if assert.NoError(t, err, "want one cell with the fault leader") {
		if assert.Len(t, cells, 1, "want one cell with the fault leader") {
			assert.Equal(t, "leader", cells[0].Args.Fault, "want one cell with the fault leader")
		}
	}
}
