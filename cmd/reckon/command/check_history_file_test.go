package command

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/foreign"
)

func TestCompressedHistories(t *testing.T) {
	const text = "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n"
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	whole := packed.Bytes()
	for _, c := range []struct {
		name, file, given string
		content           []byte
		want              string
	}{
		{"by its content, not its name", "history", "history", whole, "valid: 1 operation"},
		{"in the directory of a test", "history.edn.gz", ".", whole, "valid: 1 operation"},
		{"without its checksum", "h.gz", "h.gz", whole[:len(whole)-8], "damaged or cut short"},
		{"cut short", "h.gz", "h.gz", whole[:len(whole)/2], "damaged or cut short"},
		{"cut within its header", "h.gz", "h.gz", whole[:4], "damaged or cut short"},
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, c.file), c.content, 0o666))
		check := historyCheck{
			file: filepath.Join(dir, c.given), format: "jepsen-edn", promise: foreign.Promise{Model: "register"},
			limit: time.Minute,
		}
		var out strings.Builder
		if err := check.run(&out); err != nil {
			out.WriteString(err.Error())
		}
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: %s, expected %s", c.name, &out, c.want)
		}
	}
}
