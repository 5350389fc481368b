//go:build !linux

package resources

import (
	"io/fs"

	"github.com/moby/sys/mountinfo"
)

// readMounts returns none, because only Linux has control groups.
func readMounts(fs.FS) []*mountinfo.Info { return nil }
