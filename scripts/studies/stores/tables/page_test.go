package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// fillPage replaces only the named section, and fails if the page lacks it.
func TestFillPage(t *testing.T) {
	path := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(path, []byte("a\n<!-- x -->\nold\n<!-- end -->\nb\n"), 0o600))
	require.NoError(t, fillPage(path, map[string]string{"x": "new\n"}))
	if b, _ := os.ReadFile(path); string(b) != "a\n<!-- x -->\nnew\n<!-- end -->\nb\n" {
		t.Errorf("%s", b)
	}
	if fillPage(path, map[string]string{"y": ""}) == nil {
		t.Error("expected an error for the missing section y")
	}
}
