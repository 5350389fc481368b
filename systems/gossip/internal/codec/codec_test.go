package codec

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// FuzzReader: fields are read as they were written; bytes that are cut short are an error, and
// never cost more memory than they are.
func FuzzReader(f *testing.F) {
	f.Add(uint64(7), "text", true, []byte{1, 2, 3, 4, 5, 6, 7, 8, 9})
	f.Fuzz(func(t *testing.T, n uint64, s string, flag bool, raw []byte) {
		ids := []uint64{n, n + 1, 0}
		b := AppendIDs(AppendBool(AppendString(AppendUint(AppendUint64(nil, n), n), s), flag), ids)
		r := NewReader(b)
		assert.Equal(t, n, r.Uint64(), "fields changed on the way")
		assert.Equal(t, n, r.Uint(), "fields changed on the way")
		assert.Equal(t, s, r.String(), "fields changed on the way")
		assert.Equal(t, flag, r.Bool(), "fields changed on the way")
		assert.True(t, slices.Equal(r.IDs(), ids), "fields changed on the way")
		assert.NoError(t, r.End(), "fields changed on the way")
		for cut := range len(b) {
			r := NewReader(b[:cut])
			r.Uint64()
			r.Uint()
			_ = r.String()
			r.Bool()
			got := r.IDs()
			assert.Error(t, r.End(), "%d of %d bytes were enough", cut, len(b))
			assert.LessOrEqual(t, len(got), len(b), "%d of %d bytes were enough", cut, len(b))
		}
		g := NewReader(raw)
		for range 4 {
			if got := g.IDs(); len(got) > len(raw) {
				t.Error("more ids than bytes")
			}
			g.Bytes()
		}
	})
}
