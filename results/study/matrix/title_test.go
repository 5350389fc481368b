package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNamedCombinations(t *testing.T) {
	const top = "{system: etcd, topology: simple, workload: uniform, fault: none, name: calm, include: "
	f, err := Parse("m.yaml", []byte(top+"[{fault: leader, name: a/b}, {fault: pause}]}"))
	require.NoError(t, err)
	cells, err := f.Cells()
	require.NoError(t, err)
	for i, want := range []string{"1-calm-r1", "2-a_b-r1", "3-etcd-simple-uniform-pause-r1"} {
		if cells[i].Name != want {
			t.Errorf("cell %s, want %s", cells[i].Name, want)
		}
	}
	for _, include := range []string{"{fault: leader, name: calm}", "{fault: [leader, pause], name: two}"} {
		_, err := Parse("m.yaml", []byte(top+include+"}"))
		assert.ErrorContains(t, err, "several", include)
	}
}
