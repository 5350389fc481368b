package fleet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// lockRoot keeps other processes off the tree while a node works on it. Otherwise a worker that resumes after a pause
// longer than its lease would write at the same time as its successor. It uses flock(2) on the root directory, so the
// lock is released when its holder exits and leaves no file. It waits for the lock until the timeout.
func lockRoot(ctx context.Context, root string, timeout time.Duration) (unlock func(), err error) {
	fd, err := unix.Open(root, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open root %s: %w", root, err)
	}
	deadline := time.Now().Add(timeout)
	for {
		err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB)
		switch {
		case err == nil:
			return func() { _ = unix.Close(fd) }, nil // closing releases the lock
		case errors.Is(err, unix.ENOLCK), errors.Is(err, unix.ENOTSUP), errors.Is(err, unix.ENOSYS):
			return func() { _ = unix.Close(fd) }, nil // the file system has no locks: rely on the lease
		case !errors.Is(err, unix.EWOULDBLOCK) && !errors.Is(err, unix.EINTR):
			err = fmt.Errorf("lock root %s: %w", root, err)
		case time.Now().After(deadline):
			err = fmt.Errorf("lock root %s: another process still works on it after %v", root, timeout)
		case sleepJittered(ctx, minBackoff):
			continue
		default:
			err = fmt.Errorf("lock root %s: %w", root, context.Cause(ctx))
		}
		_ = unix.Close(fd)
		return nil, err
	}
}
