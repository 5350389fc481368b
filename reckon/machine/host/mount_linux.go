package host

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	securejoin "github.com/cyphar/filepath-securejoin"
	"golang.org/x/sys/unix"
)

// bind mounts the source at the target, with the mounts below it.
func bind(source, target string) error {
	if err := unix.Mount(source, target, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return fmt.Errorf("mount %s: %w", strings.TrimPrefix(target, "merged"), err)
	}
	return nil
}

func bindReadOnly(source, target string) error {
	if err := bind(source, target); err != nil {
		return err
	}
	return remountReadOnly(target)
}

func remountReadOnly(path string) error {
	var stat unix.Statfs_t
	if err := unix.Statfs(path, &stat); err != nil {
		return err
	}
	// In a user namespace, a remount must repeat these flags.
	locked := uintptr(stat.Flags) & dataOnly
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

// chownTree changes the owner of the selected files. Those of users that the private tree does not have keep theirs.
func chownTree(path string, to identity, selects func(owner int) bool) {
	_ = filepath.WalkDir(path, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if info, err := entry.Info(); err == nil && selects(ownerOf(info)) {
			_ = os.Lchown(path, to.uid, to.gid)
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
	upper := filepath.Join(dir, "upper")
	work := filepath.Join(dir, "work")
	merged := filepath.Join(dir, "merged")
	if !info.IsDir() {
		return merged, errors.Join(copyFile(merged, lower, info.Mode().Perm()), copyOwner(merged, info))
	}
	err = errors.Join(os.Mkdir(upper, 0o700), os.Mkdir(work, 0o700), os.Mkdir(merged, 0o700))
	if err = errors.Join(err, copyOwner(upper, info), os.Chmod(upper, info.Mode())); err != nil {
		return "", err
	}
	return merged, mountOverlay(lower, upper, work, merged, unix.MS_NODEV)
}

// copyOwner gives the path the owner of another file, if the private tree has that user.
func copyOwner(path string, of fs.FileInfo) error {
	stat := of.Sys().(*syscall.Stat_t)
	if !isMapped(int(stat.Uid), int(stat.Gid)) {
		return nil
	}
	return os.Chown(path, int(stat.Uid), int(stat.Gid))
}

// Subpath returns a path to a file or directory below dir, which CopyOnWrite returned. It makes a missing directory.
// The path keeps its meaning if a container later replaces the file with a symbolic link.
func (l *Layers) Subpath(dir, name string) (string, error) {
	source, err := securejoin.SecureJoin(dir, name)
	if err != nil {
		return "", err
	}
	info, err := os.Stat(source)
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.Join(os.MkdirAll(source, 0o755), os.Chmod(source, 0o777)) // like EmptyDir
	}
	if err != nil {
		return "", err
	}
	var path string
	if info == nil || info.IsDir() {
		path, err = l.EmptyDir()
	} else {
		path, err = l.File("")
	}
	if err != nil {
		return "", err
	}
	return path, bind(source, path)
}

// ShareWith lets a container's user keep its own files below a path that CopyOnWrite returned. That takes work only if
// it has the ID of the ordinary user who runs reckon, because those files belong to root in the private tree. name is a
// [Command.User] of the root.
func (l *Layers) ShareWith(path, root, name string) error {
	u, err := lookupContainerUser(root, name, nil)
	if err == nil && !u.Unmapped && u.UID != 0 && u.UID == outerRootUID() {
		chownTree(path, identity{u.UID, u.GID}, func(owner int) bool { return owner == 0 })
	}
	return err
}

func copyFile(path string, from io.Reader, mode fs.FileMode) error {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return errors.Join(err, to.Chmod(mode), to.Close())
}
