package kibishii

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/bits"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// maxExplainBytes limits how much of a damaged block explain examines.
const maxExplainBytes = 1 << 20

// explain describes what was found in place of block n. It recognizes other blocks by their text.
func (w *worker) explain(n int64, block io.ReaderAt) string {
	size := min(w.spec.BlockSize, maxExplainBytes)
	got := make([]byte, size)
	if _, err := block.ReadAt(got, 0); err != nil {
		return ""
	}
	g := newGenerator(&blockCache{spec: w.spec})
	g.line = w.generator.line
	want := g.chunk(n*w.spec.BlockSize, int(size))
	first := -1
	last := 0
	wrong := 0
	flipped := 0
	for i := range got {
		if got[i] != want[i] {
			if first < 0 {
				first = i
			}
			last = i
			wrong = wrong + 1
			flipped = flipped + bits.OnesCount8(got[i]^want[i])
		}
	}
	if first < 0 {
		return "" // the damage is beyond maxExplainBytes
	}
	where := fmt.Sprintf("bytes %d to %d of block %d", first, last, n)
	if first == last {
		where = fmt.Sprintf("byte %d of block %d", first, n)
	}
	if first <= headerSize && last >= int(size)-sumSize {
		where = fmt.Sprintf("block %d", n)
	}
	damaged := got[first : last+1]
	switch match := blockTextPattern.FindSubmatch(damaged); {
	case len(bytes.Trim(damaged, "\x00")) == 0 && wrong > 1:
		return where + ": zeros"
	case match != nil && (string(match[1]) != fmt.Sprint(w.spec.Pass) || string(match[2]) != fmt.Sprint(n)):
		return fmt.Sprintf("%s: block %s of pass %s%s", where, match[2], match[1], ownerSuffix(got, w.spec, string(match[2])))
	case wrong <= sumSize:
		return fmt.Sprintf("%s: %s", where, countNoun(int64(flipped), "bit differs", "bits differ"))
	case first > headerSize || match != nil:
		return fmt.Sprintf("%s: %d bytes differ", where, wrong)
	}
	return where + ": nothing that Kibishii writes"
}

// blockTextPattern matches the text that a block repeats, and captures the pass and the block's number.
var blockTextPattern = regexp.MustCompile(`iGeekTest-(-?\d+)-(\d+)i`)

// ownerSuffix returns " of " and the identity line if b is a whole block with the number n and an identity. Otherwise
// it returns "".
func ownerSuffix(b []byte, s Spec, n string) string {
	end := textEnd(s.BlockSize)
	if len(b) < headerSize || int64(len(b)) < end || strconv.FormatUint(binary.BigEndian.Uint64(b[8:]), 10) != n {
		return ""
	}
	if line := identityLine(b[max(0, end-maxLineBytes):end]); strings.Contains(line, ":") {
		return " of " + line
	}
	return ""
}

// describeModTime describes when a file was last written, which identifies the pass that did it.
func describeModTime(at, now time.Time) string {
	return fmt.Sprintf("last written %v ago, at %s", now.Sub(at).Round(time.Second), at.UTC().Format(time.RFC3339))
}
