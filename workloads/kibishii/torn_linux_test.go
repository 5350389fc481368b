package kibishii

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func ofPass(s Spec, pass int32) Spec {
	s.Pass = pass
	return s
}

// A file is overwritten up to any byte, or in any of its sectors. Pass 10 has a longer text than pass 9.
func TestSnapshotAcceptsTornBlocks(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	o := Options{Identity: ours, Snapshot: true, Cached: true}
	for _, size := range []int64{100, 1000, 4096, chunkSize + 700} {
		s := Spec{Files: 1, Length: 12 * size, BlockSize: size}
		tree := grown(t)
		older := content(ofPass(s, 9), ours, "file0")
		newer := content(ofPass(s, 10), ours, "file0")
		for round := range 20 {
			torn := slices.Clone(older)
			copy(torn, newer[:headerSize+rng.Int64N(11*size)])
			for at := sectorSize; round%2 == 0 && at+sectorSize < 11*int(size); at += sectorSize * (1 + rng.IntN(3)) {
				copy(torn[at:at+sectorSize], newer[at:])
			}
			tree.write("file0", torn)
			r := tree.verify(s, o)
			require.True(t, r.Success(),
				"blocks of %d, round %d: passes %v, damage %v", size, round, r.Passes, r.Damage)
			require.Equal(t, PassRange{9, 10}, *r.Passes, "blocks of %d, round %d: %v", size, round, r.Damage)
			if tree.verify(ofPass(s, 10), o).Success() {
				t.Fatalf("blocks of %d, round %d: parts of pass 9 pass for pass 10", size, round)
			}
			torn[rng.IntN(len(torn))] ^= 0x80
			tree.write("file0", torn)
			if tree.verify(s, o).Success() {
				t.Fatalf("blocks of %d, round %d: a flipped bit is accepted", size, round)
			}
		}
	}
}

func TestSnapshotTellsUnwrittenFromWrong(t *testing.T) {
	s := Spec{Files: 1, Length: 4096, BlockSize: 2048, Pass: 5}
	good := content(s, ours, "file0")
	for name, c := range map[string]struct {
		content   []byte
		unwritten int64
	}{
		"short":           {good[:1024], 1},
		"zeros":           {slices.Concat(good[:1024], make([]byte, 3072)), 1},
		"an earlier pass": {content(ofPass(s, 2), ours, "file0"), 1},
		"long":            {slices.Concat(good, good), 0},
		"another node's":  {content(s, theirs, "file0"), 0},
		"swapped blocks":  {slices.Concat(good[2048:], good[:2048]), 0},
	} {
		tree := grown(t)
		tree.write("file0", c.content)
		r := tree.verify(s, Options{Identity: ours, Snapshot: true})
		assert.Equal(t, int64(1), r.CorruptedFiles, "%s: %+v", name, r.VerifyCounts)
		assert.Equal(t, c.unwritten, r.UnwrittenFiles, "%s: %+v", name, r.VerifyCounts)
	}
}
