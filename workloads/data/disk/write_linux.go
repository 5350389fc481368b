package disk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// bufferSize is how many bytes are generated and written at a time.
const bufferSize = 1 << 20

// writeFile brings a file to its state in the new view, whatever state it is in.
func (w *writer) writeFile(buf []byte, in *sharedDir, e tree.Entry) error {
	want := w.new.Attributes(e)
	content, err := w.new.File(e)
	if err != nil {
		return err
	}
	if w.old == nil || !w.old.Has(e) { // it rarely exists, so creating it first saves a stat
		fd, err := unix.Openat(in.fd, e.Name, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
		if err == nil {
			return w.finishFile(fd, in, e, want, w.writeContent(fd, buf, content))
		}
		if !errors.Is(err, unix.EEXIST) {
			return err
		}
	}
	var st unix.Stat_t
	err = unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW)
	switch {
	case errors.Is(err, unix.ENOENT):
		return w.rewrite(buf, in, e, content, want)
	case err != nil:
		return err
	case st.Mode&unix.S_IFMT != unix.S_IFREG:
		return fmt.Errorf("is a %s where a file should be", fileTypeName(st.Mode))
	case w.statMatches(&st, content.Size(), want) && !w.xattrsChanged(e, want) && w.hasNewContent(buf, in, e, content):
		return nil // the time is set last, so all else is done
	case w.old == nil || !w.old.Has(e):
		return w.rewrite(buf, in, e, content, want)
	}
	if had := w.old.Attributes(e); !w.statMatches(&st, w.old.Size(e), had) {
		return w.rewrite(buf, in, e, content, want)
	}
	fd, err := openWritable(in.fd, e.Name, 0)
	if err != nil {
		return err
	}
	if w.new.Changed(e) {
		err = w.patch(fd, buf, content)
	}
	return w.finishFile(fd, in, e, want, err)
}

// xattrsChanged reports whether the new generation changes the file's extended attributes, which stat does not show.
func (w *writer) xattrsChanged(e tree.Entry, a tree.Attributes) bool {
	return w.old != nil && w.old.Has(e) && !maps.Equal(w.old.Attributes(e).Xattrs, a.Xattrs)
}

// hasNewContent reports whether a file with the new size and attributes also has the new content. It reads the
// file only when resuming: after a power failure, a file system may keep the time that was set last and lose
// bytes that were written before it.
func (w *writer) hasNewContent(buf []byte, in *sharedDir, e tree.Entry, v *stream.View) bool {
	if !w.resuming || (w.old != nil && !entryChanged(w.old, w.new, e)) {
		return true
	}
	fd, err := unix.Openat(in.fd, e.Name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	r := &comparer{got: buf[:len(buf)/2], want: buf[len(buf)/2:]}
	r.file.Cached = true
	r.file.Reset(fd, v.Size())
	_, err = r.compare(v, v.Size())
	return err == nil && len(r.wrong) == 0
}

// statMatches reports whether the file has this size and these attributes. The time is set last, so a match
// means that the file was completed, unless the power has failed since.
func (w *writer) statMatches(st *unix.Stat_t, size int64, a tree.Attributes) bool {
	sameMode := st.Mode&0o7777 == a.Mode
	sameTime := st.Mtim.Sec == a.Time.Unix() && st.Mtim.Nsec == 0
	sameOwner := !w.label.Owners || (st.Uid == a.UID && st.Gid == a.GID)
	return st.Size == size && sameMode && sameTime && sameOwner
}

// openWritable opens a file for writing. If the file's mode forbids that, it changes the mode first.
func openWritable(dir int, name string, flags int) (int, error) {
	flags |= unix.O_WRONLY | unix.O_NOFOLLOW | unix.O_CLOEXEC
	fd, err := unix.Openat(dir, name, flags, 0o600)
	if errors.Is(err, unix.EACCES) && unix.Fchmodat(dir, name, 0o600, 0) == nil {
		fd, err = unix.Openat(dir, name, flags, 0o600)
	}
	return fd, err
}

// rewrite creates or truncates the file, and writes its content and attributes.
func (w *writer) rewrite(buf []byte, in *sharedDir, e tree.Entry, v *stream.View, a tree.Attributes) error {
	fd, err := openWritable(in.fd, e.Name, unix.O_CREAT|unix.O_TRUNC)
	if err != nil {
		return err
	}
	return w.finishFile(fd, in, e, a, w.writeContent(fd, buf, v))
}

// writeContent writes the whole view into an empty file.
func (w *writer) writeContent(fd int, buf []byte, v *stream.View) (err error) {
	end := int64(0)
	v.Segments(func(off, n int64, hole bool) bool {
		if hole && w.label.Holes {
			return true
		}
		err = writeRange(fd, buf, v, off, n)
		end = off + n
		return err == nil
	})
	if err == nil && end < v.Size() {
		err = unix.Ftruncate(fd, v.Size())
	}
	return err
}

// writeRange writes [off, off+n) of the view to the same offset of the file.
func writeRange(fd int, buf []byte, v *stream.View, off, n int64) error {
	for n > 0 {
		b := buf[:min(n, int64(len(buf)))]
		if _, err := v.ReadAt(b, off); err != nil {
			return err
		}
		for len(b) > 0 {
			k, err := unix.Pwrite(fd, b, off)
			if errors.Is(err, unix.EINTR) {
				continue
			}
			if err != nil {
				return err
			}
			b = b[k:]
			off = off + int64(k)
			n = n - int64(k)
		}
	}
	return nil
}

// patch writes the ranges that differ from the old generation, and punches the holes.
func (w *writer) patch(fd int, buf []byte, v *stream.View) error {
	if err := unix.Ftruncate(fd, v.Size()); err != nil {
		return err
	}
	var err error
	v.Differ(uint16(w.old.Generation()), func(off, n int64) bool {
		v.Runs(off, n, func(n int64, hole bool) bool {
			if !hole || !w.label.Holes {
				err = writeRange(fd, buf, v, off, n)
			}
			off += n
			return err == nil
		})
		return err == nil
	})
	if err != nil || !w.label.Holes {
		return err
	}
	// Punch every hole again: one that moved by a few bytes frees blocks of which only a part differs.
	v.Segments(func(off, n int64, hole bool) bool {
		if hole {
			err = unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, off, n)
		}
		return err == nil
	})
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOSYS) {
		if err = unix.Ftruncate(fd, 0); err == nil {
			err = w.writeContent(fd, buf, v)
		}
	}
	return err
}

// finishFile sets the file's attributes, the time last, and closes it. If err, the result of writing the
// content, is not nil, it only closes the file and returns err.
func (w *writer) finishFile(fd int, in *sharedDir, e tree.Entry, a tree.Attributes, err error) error {
	if err == nil && w.label.Xattrs {
		for name, value := range a.Xattrs {
			if err = unix.Fsetxattr(fd, name, []byte(value), 0); err != nil {
				err = fmt.Errorf("set extended attribute %s: %w (--no-xattrs leaves them out)", name, err)
				break
			}
		}
	}
	if err == nil && w.label.Owners {
		if err = unix.Fchown(fd, int(a.UID), int(a.GID)); errors.Is(err, unix.EPERM) {
			err = fmt.Errorf("set owner: %w (--no-owners leaves owners alone)", err)
		}
	}
	if err == nil {
		err = unix.Fchmod(fd, a.Mode)
	}
	if closeErr := unix.Close(fd); err == nil {
		err = closeErr
	}
	if err == nil {
		err = setTime(in.fd, e.Name, a.Time)
	}
	return err
}

func setTime(dir int, name string, t time.Time) error {
	ts := unix.NsecToTimespec(t.UnixNano())
	return unix.UtimesNanoAt(dir, name, []unix.Timespec{ts, ts}, unix.AT_SYMLINK_NOFOLLOW)
}

// writeSymlink creates the symbolic link, or updates its target and attributes.
func (w *writer) writeSymlink(in *sharedDir, e tree.Entry) error {
	want := w.new.Target(e)
	a := w.new.Attributes(e)
	got, err := readlink(in.fd, e.Name)
	if err == nil && got != want {
		if err := unix.Unlinkat(in.fd, e.Name, 0); err != nil {
			return err
		}
		err = unix.ENOENT
	}
	if errors.Is(err, unix.ENOENT) {
		err = unix.Symlinkat(want, in.fd, e.Name)
	}
	if errors.Is(err, unix.EINVAL) {
		return fmt.Errorf("is no symbolic link, and should be one")
	}
	if err == nil && w.label.Owners {
		err = unix.Fchownat(in.fd, e.Name, int(a.UID), int(a.GID), unix.AT_SYMLINK_NOFOLLOW)
	}
	if err == nil {
		err = setTime(in.fd, e.Name, a.Time)
	}
	return err
}

func readlink(dir int, name string) (string, error) {
	buf := make([]byte, unix.PathMax)
	n, err := unix.Readlinkat(dir, name, buf)
	return string(buf[:max(n, 0)]), err
}

// createHardLinks creates all names of each file after the first.
func (w *writer) createHardLinks(ctx context.Context) error {
	if w.label.Spec.HardLinks == 0 {
		return nil
	}
	walk := walk{
		view: w.new, root: w.root, workers: len(w.buffers),
		enter: w.enterExisting,
		pick: func(e tree.Entry) bool {
			if w.new.First(e) {
				return false
			}
			return w.old == nil || w.resuming || !w.old.Has(e)
		},
		do: func(_ int, in *sharedDir, e tree.Entry) error {
			if err := w.createHardLink(in, e); err != nil {
				return fmt.Errorf("link %s: %w", damage.Printable(in.pathOf(e.Name)), err)
			}
			w.opts.Progress.files.Add(1)
			return nil
		},
	}
	return walk.run(ctx)
}

// openFirstName opens the directory of the file's first name, and returns it with that name.
func openFirstName(root int, v *tree.View, e tree.Entry) (dir int, name string, err error) {
	for f := range v.Names(uint32(e.Number)) {
		dir, err = openDirectory(root, v.Path(v.Tree().Directory(f.Parent)))
		return dir, f.Name, err
	}
	return 0, "", unix.ENOENT
}

// createHardLink links e to the first name of its file. It replaces a name that leads to another inode.
func (w *writer) createHardLink(in *sharedDir, e tree.Entry) error {
	dir, name, err := openFirstName(w.root, w.new, e)
	if err != nil {
		return err
	}
	defer unix.Close(dir)
	err = unix.Linkat(dir, name, in.fd, e.Name, 0)
	if !errors.Is(err, unix.EEXIST) {
		return err
	}
	var source, existing unix.Stat_t
	if err := unix.Fstatat(dir, name, &source, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return err
	}
	if err := unix.Fstatat(in.fd, e.Name, &existing, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return err
	}
	if source.Dev == existing.Dev && source.Ino == existing.Ino {
		return nil
	}
	if err := unix.Unlinkat(in.fd, e.Name, 0); err != nil {
		return err
	}
	return unix.Linkat(dir, name, in.fd, e.Name, 0)
}

// fileTypeName returns the name of the file type in mode.
func fileTypeName(mode uint32) string {
	switch mode & unix.S_IFMT {
	case unix.S_IFREG:
		return "file"
	case unix.S_IFDIR:
		return "directory"
	case unix.S_IFLNK:
		return "symbolic link"
	case unix.S_IFIFO:
		return "FIFO"
	case unix.S_IFSOCK:
		return "socket"
	}
	return "device"
}
