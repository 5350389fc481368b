package history_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPrintable(t *testing.T) {
	for text, want := range map[string]string{
		"n1\tkilled\n":             "n1\tkilled\n",
		"80.7 % ±2 ms … é 日本":      "80.7 % ±2 ms … é 日本",
		"\x1b[31mred\x07\r\x00":    `\x1b[31mred\a\r\x00`,
		"\x9b2J and \u009b2J \xff": `\x9b2J and \u009b2J \xff`,
		"abc\u202edcb":             `abc\u202edcb`, // reverses what follows
	} {
		if got := history.Printable(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
		var b bytes.Buffer
		n, err := fmt.Fprint(history.PrintableWriter(&b), text)
		assert.Equal(t, len(text), n, "%q", text)
		assert.NoError(t, err, "%q", text)
		assert.Equal(t, want, b.String(), "%q", text)
	}
}

// Where a writer's calls end is not where characters do.
func TestPrintableWriterKeepsCharacters(t *testing.T) {
	const text = "é 日本 \x1b[2J \U0001f600 \xff\n"
	for n := 1; n < 9; n++ {
		var b bytes.Buffer
		w := history.PrintableWriter(&b)
		for part := range slices.Chunk([]byte(text), n) {
			wrote, err := w.Write(part)
			require.Equal(t, len(part), wrote)
			require.NoError(t, err)
		}
		if want := history.Printable(text); b.String() != want {
			t.Errorf("in parts of %d bytes: %q, want %q", n, b.String(), want)
		}
	}
}
