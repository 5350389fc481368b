package matrix

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAStartWithoutRunsIsAborted(t *testing.T) {
	for entries, want := range map[string]bool{
		"":                                      true,
		"cells/":                                true,
		"cells/ logs/ .new-X":                   true,
		"cells/ logs/ matrix.yaml":              true,
		"matrix.yaml":                           false,
		"cells/ logs/ matrix.yaml index.json":   false,
		"cells/ cells/1-a/ logs/ matrix.yaml":   false,
		"cells/ logs/ logs/1-a.log matrix.yaml": false,
		"cells/ logs/ matrix.yaml results-of-mine": false,
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(entries) {
			create := func(path string) error { return os.WriteFile(path, nil, 0o666) }
			if strings.HasSuffix(name, "/") {
				create = func(path string) error { return os.Mkdir(path, 0o777) }
			}
			require.NoError(t, create(filepath.Join(dir, name)))
		}
		if got := !(&matrixCall{resume: dir}).isResuming([]string{"m.yaml"}); got != want {
			t.Errorf("%q: got a new start: %t, want %t", entries, got, want)
		}
	}
}
