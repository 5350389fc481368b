package volume

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
)

// maxWrite is the most bytes that one request reads or writes.
const maxWrite = 1 << 20

// mountDevice mounts a FUSE file system on the directory, and returns the file over which the kernel sends its requests.
func mountDevice(at string) (*os.File, error) {
	fd, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0) // os.Open would poll it
	if err != nil {
		return nil, fmt.Errorf("open /dev/fuse: %w", err)
	}
	f := os.NewFile(uintptr(fd), "/dev/fuse")
	options := fmt.Sprintf("fd=%d,rootmode=40000,user_id=%d,group_id=%d,max_read=%d",
		fd, os.Geteuid(), os.Getegid(), maxWrite)
	if err := unix.Mount("reckon-disk", at, "fuse.reckon", unix.MS_NOSUID|unix.MS_NODEV, options); err != nil {
		f.Close()
		return nil, fmt.Errorf("mount %s: %w", at, err)
	}
	return f, nil
}

// unmount is for a file system that nobody serves any more.
func unmount(at string) error { return unix.Unmount(at, unix.MNT_DETACH) }

// leaveDisks unmounts the file systems on loop devices, except that of the image, in this process's own mount namespace.
//
// When a run is killed, the last process of a mount namespace unmounts its file systems, and the kernel writes back
// their dirty pages. If that process also served their disk, it would deadlock. Also, a file system that is still
// mounted elsewhere keeps its cached data through a power cut.
func leaveDisks(image string) error {
	mounts, err := mountinfo.GetMounts(nil)
	if err != nil {
		return err
	}
	for _, m := range mounts {
		at := m.Mountpoint
		if !strings.HasPrefix(m.Source, "/dev/loop") || strings.HasPrefix(image, strings.TrimSuffix(at, "/")+"/") {
			continue
		}
		// A mount may have gone with its parent mount, or be covered by a later one.
		if err := unmount(at); err != nil && !errors.Is(err, unix.ENOENT) && !errors.Is(err, unix.EINVAL) {
			return fmt.Errorf("leave the disk on %s: %w", at, err)
		}
	}
	return nil
}
