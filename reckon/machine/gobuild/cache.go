package gobuild

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A Cache is a directory in the user's cache for what is built of one kind.
type Cache struct {
	Dir   string
	owner *keeper
}

// Open returns the cache for that kind, which it makes if need be.
func Open(kind string) (c Cache, err error) {
	if c.Dir, err = os.UserCacheDir(); err != nil {
		return c, fmt.Errorf("find the cache for %s: %w", kind, err)
	}
	c.owner = cacheOwner()
	for _, dir := range []string{"", "reckon", kind} {
		c.Dir = filepath.Join(c.Dir, dir)
		if err := c.owner.mkdir(c.Dir); err != nil {
			return c, fmt.Errorf("make the cache for %s: %w", kind, err)
		}
	}
	return c, nil
}

// Mkdir makes a directory in the cache, if it does not exist.
func (c Cache) Mkdir(path string) error { return c.owner.mkdir(path) }

// keeper returns the user whose caches are used, nil if that is the current user: root with another
// user's home (sudo -E) must not leave files there that the owner cannot change.
type keeper syscall.Credential

func cacheOwner() *keeper {
	home, err := os.UserHomeDir()
	if err != nil || os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(home)
	if err != nil {
		return nil
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && st.Uid != 0 {
		return &keeper{Uid: st.Uid, Gid: st.Gid}
	}
	return nil
}

// give makes the keeper the owner of what was created.
func (k *keeper) give(path string) error {
	if k == nil {
		return nil
	}
	return os.Lchown(path, int(k.Uid), int(k.Gid))
}

// mkdir creates the directory if it does not exist.
func (k *keeper) mkdir(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	return k.give(path)
}

// Lock waits until this process holds the lock on the file, which belongs to the owner of the cache.
func (c Cache) Lock(ctx context.Context, path string) (unlock func(), err error) {
	if unlock, err = lockFile(ctx, path); err != nil {
		return nil, err
	}
	if err := c.owner.give(path); err != nil {
		unlock()
		return nil, fmt.Errorf("give the lock to its owner: %w", err)
	}
	return unlock, nil
}

// lockPoll is the time between two attempts to lock a file that another process has locked.
const lockPoll = 100 * time.Millisecond

// lockFile waits until this process holds the lock on the file. The lock ends with the process at
// the latest.
func lockFile(ctx context.Context, path string) (unlock func(), err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|unix.O_CLOEXEC, 0o644)
	if err != nil {
		return nil, fmt.Errorf("lock the cache: %w", err)
	}
	for {
		err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		switch {
		case err == nil:
			return func() { f.Close() }, nil
		case !errors.Is(err, unix.EWOULDBLOCK) && !errors.Is(err, unix.EINTR):
			f.Close()
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		select {
		case <-time.After(lockPoll):
		case <-ctx.Done():
			f.Close()
			return nil, context.Cause(ctx)
		}
	}
}
