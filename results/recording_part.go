package results

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// RecordingSize returns how many bytes the operations and changes of the record take.
func RecordingSize(d *Dir) (bytes int64) {
	for _, name := range []string{OpsFile, ChangesFile} {
		if info, err := os.Stat(d.Path(name)); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// Part returns the i-th of n parts of the history, packed. A part has the operations and changes of some keys, and all
// those that concern several keys. A node's change history is complete in the part if it is complete in the whole.
func (r *Recording) Part(i, n int) (*history.History, error) {
	h := &history.History{Events: slices.Clone(r.sparse.Events)}
	_, err := readPart(r, OpsFile, i, n, func(in io.Reader) (err error) {
		h.Log, _, err = history.ReadLog(in)
		return err
	})
	if err != nil {
		return nil, err
	}
	unaccounted, err := readPart(r, ChangesFile, i, n, func(in io.Reader) (err error) {
		h.Changes, _, err = history.ReadLines[history.Change](in)
		return err
	})
	if err != nil {
		return nil, err
	}
	byMember := map[string]int{}
	for i := range h.Changes {
		byMember[h.Changes[i].Member]++
	}
	for _, e := range h.Events {
		if e.Kind == history.Collected {
			unaccounted -= e.Changes()
		}
	}
	for i, e := range h.Events {
		if e.Kind == history.Collected && unaccounted == 0 {
			h.Events[i].Data = maps.Clone(e.Data)
			h.Events[i].Data["changes"] = float64(byMember[e.Subject])
		}
	}
	return h, nil
}

// readPart passes the lines of part i of n to read, and returns the number of lines in the whole file.
func readPart(r *Recording, name string, i, n int, read func(io.Reader) error) (lines int, err error) {
	f, err := OpenRegular(r.dir.Path(name))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, read(bytes.NewReader(nil))
	}
	if err != nil {
		return 0, err
	}
	defer f.Close()
	s := partReader{in: bufio.NewReaderSize(f, 1<<18), part: uint32(i), parts: uint32(n)}
	err = read(&s)
	return s.lines, err
}

// A partReader passes on only the lines that belong to one part.
type partReader struct {
	in          *bufio.Reader
	part, parts uint32
	lines       int
	rest        []byte // the unread rest of the current line
	err         error
}

func (r *partReader) Read(to []byte) (n int, err error) {
	for n < len(to) {
		if len(r.rest) == 0 {
			if r.err != nil {
				break
			}
			r.next()
		}
		m := copy(to[n:], r.rest)
		n = n + m
		r.rest = r.rest[m:]
	}
	if n == 0 && len(to) > 0 {
		return 0, r.err
	}
	return n, nil
}

// next reads lines up to one that is kept.
func (r *partReader) next() {
	for r.err == nil {
		var line []byte
		if line, r.err = r.in.ReadSlice('\n'); r.err == bufio.ErrBufferFull {
			var more []byte
			line = slices.Clone(line)
			more, r.err = r.in.ReadBytes('\n')
			line = append(line, more...)
		}
		if r.err == nil {
			r.lines++
		}
		if key, one := keyOf(line); !one || crc32.ChecksumIEEE(key)%r.parts == r.part {
			r.rest = line
			return
		}
	}
}

// keyOf returns the key of an operation or change, and whether it is the only key. Searching for a quoted field name is
// safe, because quotes within strings are escaped.
func keyOf(line []byte) (key []byte, one bool) {
	if bytes.Contains(line, []byte(`"txn":`)) {
		return nil, false
	}
	if _, rest, ok := bytes.Cut(line, []byte(`"key":"`)); ok {
		needsDecoding := func(c byte) bool { return c == '\\' || c >= 0x80 }
		if key, _, ok = bytes.Cut(rest, []byte{'"'}); ok && !slices.ContainsFunc(key, needsDecoding) {
			return key, true
		}
	}
	var decoded struct{ Key string }
	if json.Unmarshal(line, &decoded) != nil {
		return nil, false // keep the line, so that its parser reports the error
	}
	return []byte(decoded.Key), true
}
