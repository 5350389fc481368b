package gobuild

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A build that was killed leaves a module in the cache, and a later one removes it; one that may
// still go on is left alone.
func TestKilledBuildIsSwept(t *testing.T) {
	t.Parallel()
	cache := t.TempDir()
	for name, age := range map[string]time.Duration{"build-1": 3 * time.Hour, "build-2": time.Minute, "v3.6.1": 3 * time.Hour} {
		path := filepath.Join(cache, name)
		require.NoError(t, os.Mkdir(path, 0o700))
		then := time.Now().Add(-age)
		require.NoError(t, os.Chtimes(path, then, then))
	}
	sweep(cache)
	left, err := filepath.Glob(filepath.Join(cache, "*"))
	if assert.NoError(t, err) {
		if assert.Len(t, left, 2) {
			assert.Equal(t, "build-2", filepath.Base(left[0]))
		}
	}
}

// Go builds as the owner of the cache, who may not read what root writes where the umask says so.
func TestOwnerCanReadWhatIsBuilt(t *testing.T) {
	t.Parallel()
	owner := keeper{Uid: 4711, Gid: 4712}
	dir := t.TempDir()
	if err := owner.give(dir); err != nil {
		t.Skipf("only root can give files away: %v", err)
	}
	m := Module{Dir: dir, owner: &owner}
	require.NoError(t, m.Write("main.go", "package main"))
	info, err := os.Stat(filepath.Join(dir, "main.go"))
	require.NoError(t, err)
	if uid := info.Sys().(*syscall.Stat_t).Uid; uid != owner.Uid {
		t.Errorf("main.go belongs to %d, want %d", uid, owner.Uid)
	}
}
