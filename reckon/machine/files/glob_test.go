package files

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestNameOfADirectoryIsNoPattern(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"", "study 2", "study [2]", "study [", "study ?", "*", `a\b`, "caf\xe9"} {
		want := []string{filepath.Join(dir, "cells", "[1]")}
		if err := os.MkdirAll(want[0], 0o777); err != nil {
			t.Fatal(err)
		}
		if got := Glob(dir, "cells/*"); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
