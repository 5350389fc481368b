package resources

import (
	"io/fs"
	"strings"

	"github.com/moby/sys/mountinfo"
)

// readMounts returns the process's mounts, or none if they cannot be read.
func readMounts(root fs.FS) []*mountinfo.Info {
	mounts, _ := mountinfo.GetMountsFromReader(strings.NewReader(readFile(root, "proc/self", "mountinfo")), nil)
	return mounts
}
