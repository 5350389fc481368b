// Package files lists, copies and flushes directories, hands files to their owner, and reads files past the page cache.
// A copy keeps the holes of its files: a node's disk image has 8 GiB, of which a few megabytes are in use.
package files

import "os"

// Sync flushes the names in the directory, so that they outlive a loss of power. A file's own Sync need not do that.
func Sync(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}
