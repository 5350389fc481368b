// Package golden compares what a test produces with a file of the repository. With the flag -update, the test writes
// that file. Only tests import the package, because it declares the flag.
package golden

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write golden files and generated tables again")

// Updating reports whether the test is to write its files again.
func Updating() bool { return *update }

// Check fails the test unless the file has the text.
func Check(t testing.TB, path, text string) {
	t.Helper()
	if Updating() {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	}
	stored, err := os.ReadFile(path)
	require.NoError(t, err)
	assert.Equal(t, string(stored), text, "%s is out of date; if that is intended, run this test with -update", path)
}

// CheckPart is Check for the part of the file between the marks begin and end.
func CheckPart(t testing.TB, path, begin, end, text string) {
	t.Helper()
	stored, err := os.ReadFile(path)
	require.NoError(t, err)
	before, rest, _ := strings.Cut(string(stored), begin)
	_, after, found := strings.Cut(rest, end)
	require.True(t, found, "%s lacks the marks %q and %q", path, begin, end)
	Check(t, path, before+begin+text+end+after)
}
