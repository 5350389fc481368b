//go:build unix

package testenv

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// ForeignHome returns the directory of another user. All that is in it when the test ends must be that user's.
func ForeignHome(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	home := t.TempDir()
	const uid, gid = 4711, 4712
	if err := os.Chown(home, uid, gid); err != nil {
		t.Skipf("this root may not give files away: %v", err)
	}
	t.Cleanup(func() {
		err := filepath.WalkDir(home, func(path string, e fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := e.Info()
			if err != nil {
				return err
			}
			if s := info.Sys().(*syscall.Stat_t); s.Uid != uid || s.Gid != gid {
				t.Errorf("%s belongs to %d:%d", path, s.Uid, s.Gid)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	return home
}
