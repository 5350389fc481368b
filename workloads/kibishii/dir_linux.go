package kibishii

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// A dir is an open directory of the tree. Its files are opened relative to its descriptor, so renaming it or replacing
// it with a link cannot redirect them.
type dir struct {
	fd   int
	path string // below the root, with a slash at the end; "" is the root
	dev  uint64
	refs atomic.Int32 // reference count
	// top is the mount point of its file system, if that is below the root and is written to. All other directories
	// on that file system hold a reference to it.
	top *dir
}

// release drops a reference. The last one closes the directory, and syncs the file system that is mounted there.
func (d *dir) release() error {
	if d.refs.Add(-1) > 0 {
		return nil
	}
	defer unix.Close(d.fd)
	if d.top == nil {
		return nil
	}
	if d.top != d {
		return d.top.release()
	}
	if err := unix.Syncfs(d.fd); err != nil {
		return fmt.Errorf("sync the file system of %s: %w", d.path, err)
	}
	return nil
}

// dirFlags never follow a link.
const dirFlags = unix.O_RDONLY | unix.O_DIRECTORY | unix.O_NOFOLLOW | unix.O_CLOEXEC

// openRoot opens the root. It alone may be reached through links, as mounted volumes are.
func openRoot(root string) (*dir, error) {
	fd, err := retryEINTR(func() (int, error) { return unix.Open(root, dirFlags&^unix.O_NOFOLLOW, 0) })
	switch {
	case errors.Is(err, unix.ENOENT):
		return nil, fmt.Errorf("root %s: does not exist; it must be a directory", root)
	case errors.Is(err, unix.ENOTDIR):
		return nil, fmt.Errorf("root %s: is not a directory", root)
	case err != nil:
		return nil, fmt.Errorf("open root %s: %w", root, err)
	}
	d := &dir{fd: fd}
	d.refs.Store(1)
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		d.release()
		return nil, fmt.Errorf("look at root %s: %w", root, err)
	}
	d.dev = st.Dev
	return d, nil
}

// openDir opens a directory, which a generate creates first. If a verify cannot open it, openDir counts it and its
// contents as missing, and returns nil.
func (t *tree) openDir(parent *dir, name string, levels int) (*dir, error) {
	d := &dir{path: parent.path + name + "/"}
	if t.cmd == CmdGenerate {
		_, err := retryEINTR(func() (int, error) { return 0, unix.Mkdirat(parent.fd, name, 0o777) })
		if err != nil && !errors.Is(err, unix.EEXIST) {
			return nil, fmt.Errorf("make directory %s: %w", parent.path+name, err)
		}
	}
	fd, err := retryEINTR(func() (int, error) { return unix.Openat(parent.fd, name, dirFlags, 0) })
	if err != nil {
		problem := describeOpenError(parent.fd, name, unix.S_IFDIR, err)
		if t.cmd == CmdGenerate || isOutOfResources(err) {
			return nil, fmt.Errorf("open directory %s: %s", parent.path+name, problem)
		}
		contents, _ := t.spec.subtreeSize(levels)
		t.progress.addMissingDir(parent.path+name, problem, contents)
		return nil, nil
	}
	d.fd = fd
	d.refs.Store(1)
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		_ = d.release() // the first error is the cause
		return nil, fmt.Errorf("look at directory %s: %w", parent.path+name, err)
	}
	d.dev = st.Dev
	d.top = parent.top
	if t.cmd == CmdGenerate && d.dev != parent.dev {
		d.top = d
	} else if d.top != nil {
		d.top.refs.Add(1)
	}
	t.progress.addDir(t.cmd)
	return d, nil
}

// findExtra records the entries of the directory that are not in the Spec.
func (t *tree) findExtra(ctx context.Context, d *dir, levels int) error {
	buffer := make([]byte, 16<<10)
	var names []string
	for {
		if err := checkInterrupted(ctx); err != nil {
			return err
		}
		n, err := retryEINTR(func() (int, error) { return unix.ReadDirent(d.fd, buffer) })
		if err != nil && t.cmd == CmdVerify {
			t.progress.addDamage(strings.TrimSuffix(d.path, "/"), describeUnreadable(err))
		}
		if err != nil || n == 0 {
			return nil
		}
		_, _, names = unix.ParseDirent(buffer[:n], -1, names[:0])
		for _, name := range names {
			if !t.isExpectedEntry(d, levels, name) {
				t.progress.addExtra(d.path + name)
			}
		}
	}
}

// ignoredDirs are directories in the root that do not belong to the tree. ext4 creates lost+found, and Velero leaves
// .velero, owned by root, in a volume that it restored.
var ignoredDirs = []string{"lost+found", ".velero"}

// isExpectedEntry reports whether the name belongs in the directory.
func (t *tree) isExpectedEntry(d *dir, levels int, name string) bool {
	if number, ok := strings.CutPrefix(name, "file"); ok && isIndexBelow(number, t.spec.Files) {
		return true
	}
	if number, ok := strings.CutPrefix(name, "dir"); ok && levels > 1 && isIndexBelow(number, t.spec.Dirs) {
		return true
	}
	if d.path == "" && (name == FleetFile || name == newFleetFile) {
		return true
	}
	return d.path == "" && slices.Contains(ignoredDirs, name) && fileType(d.fd, name) == unix.S_IFDIR
}

// isIndexBelow reports whether s is a number in [0, n), in canonical decimal form.
func isIndexBelow(s string, n int) bool {
	i, err := strconv.Atoi(s)
	return err == nil && i >= 0 && i < n && strconv.Itoa(i) == s
}

// describeOpenError says why an entry that should have the file type want could not be opened.
func describeOpenError(dir int, name string, want uint32, err error) string {
	if errors.Is(err, unix.ENOENT) {
		return missing
	}
	if got := fileType(dir, name); got != 0 && got != want {
		return typeMismatch(got, want)
	}
	return describeUnreadable(err)
}

func describeUnreadable(err error) string { return "unreadable: " + err.Error() }

// typeMismatch describes a wrong file type. Its arguments are S_IFMT bits.
func typeMismatch(got, want uint32) string {
	return fileTypeNames[got] + ", want " + fileTypeNames[want]
}

// fileType returns the S_IFMT bits of the directory entry, or 0 if stat fails.
func fileType(dir int, name string) uint32 {
	var st unix.Stat_t
	_, err := retryEINTR(func() (int, error) { return 0, unix.Fstatat(dir, name, &st, unix.AT_SYMLINK_NOFOLLOW) })
	if err != nil {
		return 0
	}
	return st.Mode & unix.S_IFMT
}

var fileTypeNames = map[uint32]string{
	unix.S_IFREG: "a file", unix.S_IFDIR: "a directory", unix.S_IFLNK: "a symbolic link", unix.S_IFIFO: "a named pipe",
	unix.S_IFSOCK: "a socket", unix.S_IFBLK: "a block device", unix.S_IFCHR: "a character device",
}

// isOutOfResources reports whether the error is a lack of descriptors or memory, and so not damage to the tree.
func isOutOfResources(err error) bool {
	return errors.Is(err, unix.EMFILE) || errors.Is(err, unix.ENFILE) || errors.Is(err, unix.ENOMEM)
}

// retryEINTR repeats a call that a signal interrupted.
func retryEINTR(call func() (int, error)) (int, error) {
	for {
		if n, err := call(); !errors.Is(err, unix.EINTR) {
			return n, err
		}
	}
}
