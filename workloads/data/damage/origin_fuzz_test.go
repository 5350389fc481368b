package damage

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// FuzzScan traces a piece of a generated file between any bytes, of which some of the piece's may be
// overwritten: all bytes are told of once and in order, zeros are zeros, and the file that is named
// holds the very bytes, at the offset and in the generations that are named.
func FuzzScan(f *testing.F) {
	s := spec(1)
	s.Size = 1 << 20
	s.Files = 12
	s.Directories = 2
	s.Duplication = 2
	s.Holes = stream.DrawRateOf(0.1)
	tr, err := tree.New(s, 3)
	require.NoError(f, err)
	v, err := tr.At(2)
	require.NoError(f, err)
	type content interface {
		io.ReaderAt
		Size() int64
	}
	var files []content
	for d := range uint64(3) {
		for e := range v.Entries(d) {
			if e.Kind != tree.File || v.Size(e) == 0 {
				continue
			}
			held, err := v.File(e)
			require.NoError(f, err)
			files = append(files, held)
		}
	}
	if len(files) < 5 {
		f.Fatalf("%d files", len(files))
	}
	f.Add([]byte("foreign bytes"), []byte{}, uint8(1), uint16(5), uint16(3000), uint16(0))
	f.Add(make([]byte, 100), []byte("damage"), uint8(4), uint16(4096), uint16(200), uint16(77))
	f.Add([]byte{}, make([]byte, 300), uint8(2), uint16(0), uint16(17), uint16(16))
	f.Fuzz(func(t *testing.T, before, damage []byte, file uint8, off, n, damageAt uint16) {
		from := files[int(file)%len(files)]
		piece := make([]byte, n)
		read, err := from.ReadAt(piece, int64(off)%from.Size())
		if err != nil && err != io.EOF {
			t.Fatal(err)
		}
		piece = piece[:read]
		copy(piece[min(int(damageAt), read):], damage)
		b := append(before[:len(before):len(before)], piece...)
		end := int64(0)
		err = NewTracer(tr).Scan(bytes.NewReader(b), 0, int64(len(b)), func(f Found) bool {
			require.Equal(t, end, f.Off)
			require.Positive(t, f.Len)
			end += f.Len
			switch f.Kind {
			case Generated:
				checkOrigin(t, []*tree.Tree{tr}, b, f)
			case Zeros:
				if len(bytes.Trim(b[f.Off:end], "\x00")) > 0 {
					t.Fatalf("%+v are no zeros", f)
				}
			}
			return true
		})
		require.NoError(t, err, "scanned %d of %d bytes", end, len(b))
		require.Equal(t, int64(len(b)), end, "scanned %d of %d bytes", end, len(b))
	})
}
