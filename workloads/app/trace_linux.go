package app

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A traceReader follows the trace of one member while it is being written.
type traceReader struct {
	in      *bufio.Reader
	partial []byte // the beginning of a line whose end is not written yet
}

// readNew passes on the entries that were written since the last call. It skips a line that a kill left incomplete.
func (r *traceReader) readNew(add func(apprecord.Entry)) error {
	for {
		line, err := r.in.ReadBytes('\n')
		r.partial = append(r.partial, line...)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var e apprecord.Entry
		if len(r.partial) > 1 && json.Unmarshal(r.partial, &e) == nil {
			add(e)
		}
		r.partial = r.partial[:0]
	}
}
