package disk

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
)

// Contents that share pages hold what plain slices of bytes do after the same random changes.
func TestContentsAreAsSlices(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var contents [3]content
	var slabs [3][]byte
	grow := func(i, size int) { slabs[i] = append(slabs[i], make([]byte, max(0, size-len(slabs[i])))...) }
	shared := 0
	for range 2_000 {
		i := rng.IntN(3)
		j := rng.IntN(3)
		from := rng.IntN(len(slabs[i]) + 1)
		switch rng.IntN(12) {
		case 0:
			contents[i].truncate(from)
			slabs[i] = slabs[i][:from:from]
		case 1:
			contents[i] = contents[j].clone()
			slabs[i] = slices.Clone(slabs[j])
		case 2, 3:
			if from < len(slabs[i]) {
				contents[i].flip(from, 4)
				slabs[i][from] ^= 4
			}
		case 4, 5, 6, 7:
			b := make([]byte, rng.IntN(2*PageSize))
			for k := range b {
				b[k] = byte(rng.Uint32())
			}
			from = min(from, 20*PageSize)
			contents[i].write(from, b)
			grow(i, from+len(b))
			copy(slabs[i][from:], b)
		default:
			from = rng.IntN(len(slabs[j]) + 1)
			to := from + rng.IntN(len(slabs[j])-from+1)
			contents[i].take(&contents[j], from, to)
			if from < to {
				grow(i, to)
				copy(slabs[i][from:to], slabs[j][from:to])
			}
		}
		for k := range contents {
			if got := contents[k].from(0); !bytes.Equal(got, slabs[k]) {
				t.Fatalf("content %d has %d bytes, others than the %d of the slice", k, len(got), len(slabs[k]))
			}
			for n := range contents[k].pages {
				if n < len(contents[(k+1)%3].pages) && contents[k].pages[n].bytes == contents[(k+1)%3].pages[n].bytes {
					shared++
				}
			}
		}
	}
	if shared == 0 {
		t.Error("no page was ever shared")
	}
}

// A file that is appended to and synced is held once, but for its last page.
func TestSyncedPagesAreHeldOnce(t *testing.T) {
	b := newBench(t, 1)
	record := bytes.Repeat([]byte("x"), 100)
	for at := 0; at < 10*PageSize; at += len(record) {
		b.must(b.Write("d/a", at, record, nil))
		b.must(b.SyncNow("d/a"))
	}
	f := b.files["d/a"]
	for n := range f.cache.pages[:len(f.cache.pages)-1] {
		if f.cache.pages[n].bytes != f.medium.pages[n].bytes {
			t.Errorf("page %d is held twice", n)
		}
	}
}
