package gobuild

import (
	"os"
	"path/filepath"
	"time"
)

// maxUnused is how long RemoveUnused keeps an entry after its last use.
const maxUnused = 60 * 24 * time.Hour

// MarkUsed protects an entry of the cache from RemoveUnused for another 60 days.
func (Cache) MarkUsed(path string) error {
	now := time.Now()
	return os.Chtimes(path, now, now)
}

// RemoveUnused removes the entries that were neither created nor marked as used in the last 60 days.
func (c Cache) RemoveUnused() {
	entries, _ := os.ReadDir(c.Dir) // after an error, the next call tries again
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > maxUnused {
			_ = os.RemoveAll(filepath.Join(c.Dir, entry.Name()))
		}
	}
}
