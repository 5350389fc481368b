package kibishii

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// judgeBlock reports whether block n is valid although it differs from what Generate writes. If not, it records the
// damage.
func (w *worker) judgeBlock(f *file, n int64, block io.ReaderAt) bool {
	what := w.inspect(f, n, block)
	if what == "" {
		return true
	}
	if w.options.Snapshot {
		switch mix, ok := w.decompose(n, block); {
		case !ok:
		case mix.zeros || mix.passes.Oldest < w.spec.Pass:
			f.unwrittenBlocks.Add(1)
		default:
			w.passes = w.passes.With(mix.passes.Oldest).With(mix.passes.Newest)
			return true
		}
	}
	f.recordBadBlock(n, what, func() string { return w.explain(n, block) })
	return false
}

// inspect describes the damage in block n, whose bytes differ from those that Generate writes. It returns "" if the
// block is valid anyway, which is possible because any text is accepted when no identity is asked for.
func (w *worker) inspect(f *file, n int64, block io.ReaderAt) string {
	size := w.spec.BlockSize
	end := textEnd(w.spec.BlockSize)
	var head [headerSize]byte
	var sum [sumSize]byte
	text := make([]byte, min(end-headerSize, maxLineBytes)) // the end of the block's text
	w.hash.Reset()
	if w.hashBuffer == nil {
		w.hashBuffer = make([]byte, min(size, chunkSize))
	}
	_, err := io.CopyBuffer(w.hash, io.NewSectionReader(block, 0, size-sumSize), w.hashBuffer)
	for _, part := range []struct {
		p  []byte
		at int64
	}{{head[:], 0}, {sum[:], size - sumSize}, {text, end - int64(len(text))}} {
		if err == nil {
			_, err = block.ReadAt(part.p, part.at)
		}
	}
	want := w.spec
	held := w.spec
	held.Pass = headerPass(head)
	if w.options.Snapshot {
		want.Pass = max(want.Pass, held.Pass)
	}
	switch {
	case err != nil:
		return describeReadError(n, err)
	case !bytes.Equal(w.hash.Sum(nil), sum[:]):
		return describeWrongHash(n)
	case head != header(want, n):
		if !w.options.Snapshot && head == header(held, n) && bytes.HasSuffix(text, w.generator.line) {
			f.recordOtherPass(held.Pass)
		}
		return describeCorrupt(n, w.wrongHeader(n, head))
	case !bytes.HasSuffix(text, w.generator.line):
		return fmt.Sprintf("identity: block %d is %s, want %s",
			n, identityLine(text), strings.TrimSpace(string(w.generator.line)))
	case w.options.OptionalIdentity && len(w.generator.line) == 0 && identityLine(text) != noIdentity:
		return fmt.Sprintf("identity: block %d is %s, want none in this tree", n, identityLine(text))
	}
	w.passes = w.passes.With(want.Pass)
	return ""
}

func headerPass(head [headerSize]byte) int32 { return int32(binary.BigEndian.Uint32(head[16:])) }

// inspectLarge inspects a block that is larger than one chunk, after the chunk at offset failed to match. It returns
// the number of bytes from offset to the end of the block.
func (w *worker) inspectLarge(f *file, offset int64, got, want []byte) int64 {
	size := w.spec.BlockSize
	n := offset / size
	block := io.NewSectionReader(&w.reader, n*size, size)
	if w.judgeBlock(f, n, block) {
		if _, err := w.reader.ReadAt(got, offset); err == nil && bytes.Equal(got, want) {
			f.recordBadBlock(n, describeCorrupt(n, "read twice, and not the same"), func() string { return "" })
		}
	}
	return (n+1)*size - offset
}

// wrongHeader returns the first wrong field of the header, with the value expected.
func (w *worker) wrongHeader(n int64, head [headerSize]byte) string {
	offset := int64(binary.BigEndian.Uint64(head[0:]))
	number := int64(binary.BigEndian.Uint64(head[8:]))
	switch {
	case offset != n*w.spec.BlockSize:
		return fmt.Sprintf("offset %d, want %d", offset, n*w.spec.BlockSize)
	case number != n:
		return fmt.Sprintf("number %d, want %d", number, n)
	}
	return fmt.Sprintf("pass %d, want %d", headerPass(head), w.spec.Pass)
}

// describeReadError returns the damage of a block that could not be read.
func describeReadError(n int64, err error) string {
	if errors.Is(err, io.EOF) {
		return describeCorrupt(n, "the file was cut while it was read")
	}
	return fmt.Sprintf("unreadable: block %d: %v", n, err)
}

// maxLineBytes is the number of bytes at the end of a text that are searched for the identity line.
const maxLineBytes = 1 << 10

const noIdentity = "nobody's"

// identityLine returns the line at the end of a text, which names the owner of the block, or else noIdentity.
func identityLine(text []byte) string {
	before, ends := bytes.CutSuffix(text, []byte("\n"))
	_, last, begins := bytes.CutLast(before, []byte("\n"))
	if !ends || !begins {
		return noIdentity
	}
	line := string(last)
	if quoted := strconv.Quote(line); quoted != `"`+line+`"` {
		return quoted
	}
	return line
}

// lacksIdentity reports whether most of a few files below the root d were written without an identity. That only
// decides which files of a mixed tree count as damaged, because the verify then holds every block to the same.
func (d *dir) lacksIdentity(s Spec) bool {
	const samplesPerDir = 8
	votes := 0
	for _, path := range []string{"", "dir0/"} {
		for i := range int64(min(s.Files, samplesPerDir)) {
			fd, err := unix.Openat(d.fd, path+fileName(i), unix.O_RDONLY|fileFlags, 0)
			if err != nil {
				continue // the verify reports it
			}
			var last [1]byte // of the first block's text; it stays 0 if that is unreadable or unwritten
			_, _ = unix.Pread(fd, last[:], textEnd(s.BlockSize)-1)
			unix.Close(fd)
			if last[0] == '\n' {
				votes--
			} else if last[0] != 0 {
				votes++
			}
		}
	}
	return votes > 0
}
