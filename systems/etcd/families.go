package etcd

import (
	"bufio"
	"bytes"
	"io"
	"sync"
)

// filterFamilies returns the lines of metrics in Prometheus' text format that belong to wanted
// families. A member of etcd writes more than a thousand lines, and parsing all of them every
// second takes the runner as much CPU time as everything else that it does.
func filterFamilies(r io.Reader, wanted func(family []byte) bool) (*bytes.Buffer, error) {
	var kept bytes.Buffer
	lines := bufio.NewScanner(r)
	buffer := scanBuffers.Get().(*scanBuffer)
	defer scanBuffers.Put(buffer)
	lines.Buffer(buffer[:], len(buffer))
	var last []byte // the name in the previous line, which most lines repeat
	keep := false
	for lines.Scan() {
		line := lines.Bytes()
		name := bytes.TrimPrefix(bytes.TrimPrefix(line, []byte("# HELP ")), []byte("# TYPE "))
		if i := bytes.IndexAny(name, " {"); i >= 0 {
			name = name[:i]
		}
		if !bytes.Equal(name, last) {
			last = append(last[:0], name...)
			keep = inWantedFamily(name, wanted)
		}
		if keep {
			kept.Write(line)
			kept.WriteByte('\n')
		}
	}
	return &kept, lines.Err()
}

// A scanBuffer is large enough to read a member's metrics in a few system calls.
type scanBuffer [256 << 10]byte

var scanBuffers = sync.Pool{New: func() any { return new(scanBuffer) }}

func inWantedFamily(name []byte, wanted func(family []byte) bool) bool {
	for _, part := range []string{"_bucket", "_sum", "_count"} { // of a histogram
		if family, ok := bytes.CutSuffix(name, []byte(part)); ok && wanted(family) {
			return true
		}
	}
	return wanted(name)
}
