package resources

import (
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// DisksOf returns the names of the block devices that hold the directories. The list is empty if they are in memory,
// and nil if it is not known.
func DisksOf(dirs []string) []string {
	if len(dirs) == 0 {
		return nil
	}
	all := []string{}
	for _, dir := range dirs {
		names := disksOf(dir)
		if names == nil {
			return nil
		}
		all = append(all, names...)
	}
	return all
}

// disksOf is DisksOf for one directory. If the file system names no device, as an overlay does not, it returns all
// physical disks.
func disksOf(dir string) (names []string) {
	var file unix.Stat_t
	var system unix.Statfs_t
	if unix.Stat(dir, &file) != nil || unix.Statfs(dir, &system) != nil {
		return nil
	}
	if system.Type == unix.TMPFS_MAGIC {
		return []string{}
	}
	device := uint64(file.Dev) // its size depends on the architecture
	if path, err := os.Readlink(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(device), unix.Minor(device))); err == nil {
		return []string{filepath.Base(path)}
	}
	physical, _ := filepath.Glob("/sys/block/*/device") // the pattern is valid
	for _, path := range physical {
		names = append(names, filepath.Base(filepath.Dir(path)))
	}
	return names
}
