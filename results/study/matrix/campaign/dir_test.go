package campaign

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestIndexIsEncodedAsAWholeWouldBe(t *testing.T) {
	_, cells := parsed(t, "{system: etcd, topology: simple, workload: uniform, fault: leader, repeats: 3}")
	for n := range len(cells) + 1 {
		x := index.Index{Notes: []string{"\n \"cells\": []"}, Cells: index.Cells(cells[:n]), OtherCells: cells[n:]}
		for _, c := range x.Cells {
			c.Outcome = index.Judge(c, invented(c))
		}
		want, err := json.MarshalIndent(x, "", " ")
		require.NoError(t, err)
		got, err := encodeIndex(x)
		assert.NoError(t, err, "%d cells", n)
		assert.Equal(t, string(want)+"\n", string(got), "%d cells", n)
	}
}
