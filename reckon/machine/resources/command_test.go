package resources

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testTree returns the tree of root in a directory that has the form of /proc.
func testTree(t *testing.T, dir string, root int) *tree {
	t.Helper()
	processes, err := openTree(dir, root)
	require.NoError(t, err)
	t.Cleanup(func() { processes.dir.Close() })
	return processes
}

// statLine returns /proc/PID/stat of a process with these ticks in each of utime, stime, cutime and cstime.
func statLine(pid, parent, ticks int) string {
	return fmt.Sprintf("%d (a) 7 (b) S %d 0 0 0 -1 0 9 9 9 9 %[3]d %[3]d %[3]d %[3]d", pid, parent, ticks) +
		strings.Repeat(" 0", 35) + "\n"
}

func TestTicksCountTheWholeTreeAndNothingElse(t *testing.T) {
	dir := t.TempDir()
	set := func(pid, parent, ticks int) {
		stat := statLine(pid, parent, ticks)
		folder := filepath.Join(dir, fmt.Sprint(pid))
		err := errors.Join(os.MkdirAll(folder, 0o777), os.WriteFile(folder+"/stat", []byte(stat), 0o666))
		require.NoError(t, err)
	}
	matrix := testTree(t, dir, 50)
	for _, step := range []struct {
		name   string
		change func()
		want   float64
		known  bool
	}{
		{"no such process", func() { set(1, 0, 1000) }, 0, false},
		{"the command", func() { set(50, 1, 1) }, 4, true},
		{"two runs", func() { set(60, 50, 2); set(61, 50, 3) }, 24, true},
		{"a node with a lower ID", func() { set(7, 60, 4) }, 40, true},
		{"other work", func() { set(70, 1, 500); set(71, 70, 500) }, 40, true},
		{"a cycle of reused IDs", func() { set(80, 81, 500); set(81, 80, 500) }, 40, true},
		{"the node works", func() { set(7, 60, 14) }, 80, true},
		{"the node is reaped", func() { os.RemoveAll(dir + "/7"); set(60, 50, 16) }, 80, true},
		{"other work gets its ID", func() { set(7, 1, 500) }, 80, true},
	} {
		step.change()
		got, known := matrix.ticks()
		assert.Equal(t, step.want, got, step.name)
		assert.Equal(t, step.known, known, step.name)
	}
}

func TestTheOutermostProcessIsTheCommand(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	self := fmt.Sprint(CommandVariable, "=", os.Getpid())
	for _, tc := range []struct{ env, want []string }{
		{nil, []string{self}},
		{[]string{CommandVariable + "="}, []string{CommandVariable + "=", self}},
		{[]string{CommandVariable + "=0"}, []string{CommandVariable + "=0"}},
		{[]string{CommandVariable + "=7"}, []string{CommandVariable + "=7"}},
	} {
		if got := InheritCommand(tc.env); !slices.Equal(got, tc.want) {
			t.Errorf("%q: got %q, want %q", tc.env, got, tc.want)
		}
	}
}
