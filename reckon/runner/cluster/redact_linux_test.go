package cluster

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRedactionSeesWholeLines(t *testing.T) {
	var log strings.Builder
	w := &redactingWriter{to: &log, redact: func(line []byte) []byte {
		return bytes.ReplaceAll(line, []byte("secret"), []byte("?"))
	}}
	for _, part := range []string{"a sec", "ret\nb secret\nc ", "secre"} {
		n, err := io.WriteString(w, part)
		require.NoError(t, err)
		require.Equal(t, len(part), n)
	}
	if log.String() != "a ?\nb ?\n" {
		t.Errorf("%q", log.String())
	}
}
