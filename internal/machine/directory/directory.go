// Package directory lists directories, and flushes them to the disk.
package directory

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
