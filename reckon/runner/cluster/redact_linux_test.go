package cluster

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

func TestRedactionSeesWholeLines(t *testing.T) {
	var log strings.Builder
	w := &redactingWriter{to: &log, redact: func(line []byte) []byte {
		return bytes.ReplaceAll(line, []byte("secret"), []byte("?"))
	}}
	for _, part := range []string{"a sec", "ret\nb secret\nc ", "secre"} {
		if n, err := io.WriteString(w, part); err != nil || n != len(part) {
			t.Fatal(n, err)
		}
	}
	if log.String() != "a ?\nb ?\n" {
		t.Errorf("%q", log.String())
	}
}
