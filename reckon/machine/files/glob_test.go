package files

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNameOfADirectoryIsNoPattern(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"", "study 2", "study [2]", "study [", "study ?", "*", `a\b`, "caf\xe9"} {
		want := []string{filepath.Join(dir, "cells", "[1]")}
		require.NoError(t, os.MkdirAll(want[0], 0o777))
		if got := Glob(dir, "cells/*"); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
