package results

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The parts of a history have each operation and change of one key once, and what is done to several keys each.
func TestParts(t *testing.T) {
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	keys := []string{"", "0", "1", "a \"key\":\"0\"", "ä", "<b>", "\\", strings.Repeat("long", 1<<17)}
	const rounds, parts = 20, 3
	for i := range rounds * len(keys) {
		o := history.Op{Kind: history.Write, Key: keys[i%len(keys)], Value: strings.Repeat("v", i), Outcome: history.OK}
		require.NoError(t, dir.Op(o))
		require.NoError(t, dir.Change(history.Change{Revision: int64(i + 2), Key: o.Key, Value: o.Value, Member: "n1"}))
	}
	several := history.Op{Kind: history.Write, Txn: &history.Txn{Then: []history.Action{{Do: history.Put, Key: "0", Value: "x"}}}}
	require.NoError(t, dir.Op(several))
	require.NoError(t, dir.Event(history.NewCollected("n1", rounds*len(keys), 0)))
	require.NoError(t, dir.Close())
	rec, err := OpenRecording(dir)
	require.NoError(t, err)
	in := map[string]int{} // the part of each key
	n := 0
	for i := range parts {
		h, err := rec.Part(i, parts)
		require.NoError(t, err)
		var changed, written []string
		for _, c := range h.Changes {
			changed = append(changed, c.Key)
		}
		txns := 0
		for _, o := range h.Each() {
			if o.Txn != nil {
				txns++
				continue
			}
			written = append(written, o.Key)
			if part, known := in[o.Key]; known && part != i {
				t.Errorf("key %.20q is in two parts", o.Key)
			}
			in[o.Key] = i
		}
		n += len(written)
		assert.Equal(t, 1, txns, "i %d", i)
		assert.True(t, slices.Equal(changed, written),
			"i %d, txns %d, len(written) %d, len(changed) %d", i, txns, len(written), len(changed))
		assert.Equal(t, len(changed), h.Events[0].Changes(), "i %d", i)
	}
	assert.Equal(t, rounds*len(keys), n)
	assert.Len(t, in, len(keys))
}
