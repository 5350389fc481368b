package host

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

func remountReadOnly(path string) error {
	var stat unix.Statfs_t
	if err := unix.Statfs(path, &stat); err != nil {
		return err
	}
	// In a user namespace, a remount must repeat these flags.
	locked := uintptr(stat.Flags) & (unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC)
	return unix.Mount("", path, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY|locked, "")
}

// Layers provides the roots and mounts of containers. They are kept in memory, and last until Close or the end of the
// isolated process that made them.
type Layers struct{ dir string }

// NewLayers mounts the file system in memory at the directory. The process must be isolated.
func NewLayers(dir string) (*Layers, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil { // as Command.Root requires
		return nil, err
	}
	if err := unix.Mount("layers", dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=0700"); err != nil {
		return nil, fmt.Errorf("mount a file system in memory: %w", err)
	}
	return &Layers{dir}, nil
}

// Close discards all that was written.
func (l *Layers) Close() error { return unix.Unmount(l.dir, unix.MNT_DETACH) }

// Adopt gives this process's user all files below a path that CopyOnWrite returned. A process with a [Command.User]
// then owns them. Files of users that this process's user namespace does not map keep their owner.
func (l *Layers) Adopt(path string) {
	_ = filepath.WalkDir(path, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if info, err := entry.Info(); err == nil && ownerOf(info) != os.Geteuid() {
			_ = os.Lchown(path, os.Geteuid(), os.Getegid())
		}
		return nil
	})
}

// File returns a new file with the content.
func (l *Layers) File(content string) (string, error) {
	dir, err := l.EmptyDir()
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "file")
	return path, copyFile(path, strings.NewReader(content), 0o644)
}

// EmptyDir returns a new directory.
func (l *Layers) EmptyDir() (string, error) {
	dir, err := os.MkdirTemp(l.dir, "")
	if err != nil {
		return "", err
	}
	return dir, os.Chmod(dir, 0o777) // the container may switch to any user
}

// CopyOnWrite returns a path with the contents of the source, a directory or a regular file. Writes to it do not reach
// the source.
func (l *Layers) CopyOnWrite(source string) (string, error) {
	info, err := os.Stat(source)
	if err != nil {
		return "", err
	}
	if !info.IsDir() && !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is neither a directory nor a regular file", source)
	}
	lower, err := os.Open(source)
	if err != nil {
		return "", err
	}
	defer lower.Close()
	dir, err := l.EmptyDir()
	if err != nil {
		return "", err
	}
	upper, work, merged := filepath.Join(dir, "upper"), filepath.Join(dir, "work"), filepath.Join(dir, "merged")
	if !info.IsDir() {
		return merged, copyFile(merged, lower, info.Mode().Perm())
	}
	err = errors.Join(os.Mkdir(upper, 0o700), os.Mkdir(work, 0o700), os.Mkdir(merged, 0o700))
	if err = errors.Join(err, os.Chmod(upper, info.Mode())); err != nil {
		return "", err
	}
	return merged, mountOverlay(lower, upper, work, merged)
}

func copyFile(path string, from io.Reader, mode fs.FileMode) error {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return errors.Join(err, to.Chmod(mode), to.Close())
}
