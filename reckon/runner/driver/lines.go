package driver

import (
	"bufio"
	"io"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
)

// readLines returns a channel of r's lines, which is closed when r ends.
func readLines(r io.Reader) <-chan string {
	c := make(chan string)
	go func() {
		defer close(c)
		br := bufio.NewReaderSize(r, 1<<20)
		for {
			s, err := br.ReadString('\n')
			if err != nil {
				return
			}
			c <- strings.TrimSuffix(s, "\n")
		}
	}()
	return c
}

// A lineWriter collects lines from many goroutines and writes them in the background, so that a briefly slow runner
// does not delay operations. It buffers up to maxBufferedBytes. Beyond that, adding a line blocks, which shows as lag.
type lineWriter struct {
	w io.Writer

	mu      sync.Mutex
	cond    sync.Cond // signals a change of the fields below
	buf     []byte
	added   int64 // total bytes added
	written int64 // total bytes written
	wanted  int64 // run writes until written reaches this
	err     error
}

// flushThreshold is the number of buffered bytes that triggers a write without a flush.
const (
	flushThreshold   = 64 << 10
	maxBufferedBytes = 64 << 20
)

func newLineWriter(w io.Writer) *lineWriter {
	l := &lineWriter{w: w}
	l.cond.L = &l.mu
	go l.run()
	return l
}

// op adds the operation as a line.
func (l *lineWriter) op(op reckon.Op) {
	l.add(func(b []byte) []byte { return op.AppendJSON(b) }, false)
}

// line adds a line and starts writing the buffer, without waiting for the write.
func (l *lineWriter) line(s string) {
	l.add(func(b []byte) []byte { return append(b, s...) }, true)
}

// fail reports the error, and returns when that is written.
func (l *lineWriter) fail(err error) {
	l.line("failed " + strings.ReplaceAll(err.Error(), "\n", " "))
	_ = l.flush() // an error means that nobody reads any more
}

// add appends the line that encode produces. If flush is true, it starts a write without waiting for it.
func (l *lineWriter) add(encode func([]byte) []byte, flush bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(l.buf) >= maxBufferedBytes && l.err == nil {
		l.cond.Wait()
	}
	before := len(l.buf)
	l.buf = append(encode(l.buf), '\n')
	l.added += int64(len(l.buf) - before)
	if flush || len(l.buf) >= flushThreshold {
		l.wanted = l.added
		l.cond.Broadcast()
	}
}

// flush returns when everything added before is written.
func (l *lineWriter) flush() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	until := l.added
	l.wanted = until
	l.cond.Broadcast()
	for l.written < until && l.err == nil {
		l.cond.Wait()
	}
	return l.err
}

// run writes the buffer whenever a write is due, until one fails.
func (l *lineWriter) run() {
	var spare []byte
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.err == nil {
		for l.written >= l.wanted {
			l.cond.Wait()
		}
		out := l.buf
		l.buf = spare[:0]
		l.mu.Unlock()
		_, err := l.w.Write(out)
		l.mu.Lock()
		l.written += int64(len(out))
		spare = out
		l.err = err
		l.cond.Broadcast()
	}
}
