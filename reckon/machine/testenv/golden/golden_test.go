package golden

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A failureCounter is a test that only counts its failures.
type failureCounter struct {
	testing.TB
	failures int
}

func (c *failureCounter) Errorf(string, ...any) { c.failures++ }

func TestOnlyUpdatingChangesAFile(t *testing.T) {
	const stored = "head [old] tail"
	for name, tc := range map[string]struct {
		part       string
		isUpdating bool
		failures   int
		file       string
	}{
		"the same": {part: "old", file: stored},
		"another":  {part: "new", failures: 1, file: stored},
		"updating": {part: "new", isUpdating: true, file: "head [new] tail"},
	} {
		path := filepath.Join(t.TempDir(), "page")
		require.NoError(t, os.WriteFile(path, []byte(stored), 0o666))
		*update = tc.isUpdating
		counter := &failureCounter{TB: t}
		CheckPart(counter, path, "[", "]", tc.part)
		assert.Equal(t, tc.failures, counter.failures, name)
		file, err := os.ReadFile(path)
		require.NoError(t, err)
		assert.Equal(t, tc.file, string(file), name)
	}
}
