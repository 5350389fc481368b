package app

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	maxLogBytes  = 32 << 20 // of an instance, over all its processes
	tailBytes    = 4 << 10
	maxLineBytes = 200 // of a line that is quoted in the record
	// floodDelay slows down each write past the limit, so that a flood does not take the CPU from the run.
	floodDelay = time.Millisecond
)

// boundedLog passes on the beginning of a process's output, and remembers the end. It is safe for concurrent use.
type boundedLog struct {
	file  io.Writer
	limit int64

	mu    sync.Mutex
	total int64
	tail  []byte
}

func (l *boundedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	kept := p[:max(0, min(int64(len(p)), l.limit-l.total))]
	l.total += int64(len(p))
	l.tail = append(l.tail, p[max(0, len(p)-tailBytes):]...)
	l.tail = l.tail[max(0, len(l.tail)-tailBytes):]
	l.mu.Unlock()
	if len(kept) < len(p) {
		time.Sleep(floodDelay)
	}
	if _, err := l.file.Write(kept); err != nil {
		return 0, err
	}
	return len(p), nil
}

// lastLines returns up to n last lines that are not blank. Long lines are cut.
func (l *boundedLog) lastLines(n int) (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(string(l.tail)) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, shorten(line))
		}
	}
	return lines[max(0, len(lines)-n):]
}

// lastLine returns the last line that is not blank, or "" if there is none.
func (l *boundedLog) lastLine() string { return strings.Join(l.lastLines(1), "") }

// finish adds the end of the output to a log that was cut.
func (l *boundedLog) finish() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.total <= l.limit {
		return nil
	}
	_, err := fmt.Fprintf(l.file, "\n[reckon: cut after %d of %d bytes; the last lines follow]\n%s",
		l.limit, l.total, l.tail)
	return err
}

// shorten cuts the line after maxLineBytes, and replaces control characters with spaces.
func shorten(line string) string {
	if len(line) > maxLineBytes {
		line = line[:maxLineBytes] + "…"
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(line, ""))
}
