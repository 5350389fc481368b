package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
)

func TestReplacingLeavesOneWholeFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	failing := io.MultiReader(strings.NewReader("half"), iotest.ErrReader(errors.New("broken")))
	for _, step := range []struct {
		name    string
		replace func() error
		fails   bool
		want    string
	}{
		{"a new file", func() error { return ReplaceFile(path, []byte("one"), 0o666) }, false, "one"},
		{"a failed write", func() error { return ReplaceFrom(path, failing, 0o666) }, true, "one"},
		{"after an interruption", func() error {
			return errors.Join(os.WriteFile(path+DraftSuffix, []byte("stale"), 0o666), ReplaceSynced(path, []byte("two"), 0o666))
		}, false, "two"},
	} {
		err := step.replace()
		got, _ := os.ReadFile(path)
		entries, _ := os.ReadDir(dir)
		assert.Equal(t, step.fails, err != nil, step.name)
		assert.Equal(t, step.want, string(got), step.name)
		assert.Len(t, entries, 1, step.name)
	}
}
