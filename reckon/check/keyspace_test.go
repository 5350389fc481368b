package check

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The model keeps a key's writer and lease only if the adopted response shows the same write.
func TestAdoptedAnswerKeepsWhatItsWriteHad(t *testing.T) {
	stored := history.KV{Key: "k", Value: "a", Modified: 5, Version: 1, Lease: 7}
	sameWrite := history.KV{Key: "k", Value: "a", Modified: 5, Version: 2}
	laterWrite := history.KV{Key: "k", Value: "b", Modified: 6, Version: 2}
	for _, tc := range []struct {
		name     string
		returned history.KV
		lease    int64
		writer   int32
		live     bool
	}{
		{"the same write", sameWrite, 7, 3, true},
		{"a later write", laterWrite, 0, -1, true},
		{"a deletion", history.KV{}, 0, -1, false},
	} {
		k := newKeyspace()
		k.cells["k"] = &cell{KV: stored, live: true, writer: 3}
		adopted := k.adoptAnswer(&difference{key: "k", returned: tc.returned})
		c := k.cells["k"]
		assert.True(t, adopted, "%s: want lease %d, writer %d, live %t", tc.name, tc.lease, tc.writer, tc.live)
		assert.Equal(t, tc.lease, c.Lease,
			"%s: want lease %d, writer %d, live %t", tc.name, tc.lease, tc.writer, tc.live)
		assert.Equal(t, tc.writer, c.writer,
			"%s: want lease %d, writer %d, live %t", tc.name, tc.lease, tc.writer, tc.live)
		assert.Equal(t, tc.live, c.live, "%s: want lease %d, writer %d, live %t", tc.name, tc.lease, tc.writer, tc.live)
	}
}
