package cluster

import (
	"bytes"
	"io"

	"github.com/reckon-bench/reckon/reckon/admin"
)

// output returns the writer for the output of the node's next process.
func (n *node) output() io.Writer {
	if !n.cluster.HasUserData {
		return n.log
	}
	return &redactingWriter{to: n.log, redact: n.cluster.System.(admin.Prefiller).Redact}
}

// A redactingWriter redacts and forwards whole lines. It drops an unterminated last line, because the process may have
// been killed while writing a secret.
type redactingWriter struct {
	to      io.Writer
	redact  func(line []byte) []byte
	pending []byte
}

func (w *redactingWriter) Write(b []byte) (int, error) {
	for part := range bytes.Lines(b) {
		w.pending = append(w.pending, part...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if _, err := w.to.Write(w.redact(w.pending)); err != nil {
			return 0, err
		}
		w.pending = w.pending[:0]
	}
	return len(b), nil
}
