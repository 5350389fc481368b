package mount

import (
	"context"
	"errors"
	"io"
	"iter"
	"strings"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A node is an entry of a view.
type node struct {
	fusefs.Inode
	viewEntry
}

// A viewEntry identifies an entry of one view of one tree.
type viewEntry struct {
	view  *tree.View
	entry tree.Entry
	tree  uint64
	reg   *registry
}

// ino returns the inode number of an entry of the same view; see registry.
func (v *viewEntry) ino(e tree.Entry) uint64 {
	kind := kindCodes[e.Kind]
	generation := uint64(v.view.Generation())
	birth := uint64(0)
	if e.Kind == tree.Symlink {
		birth = uint64(e.Birth())
	}
	return kind<<kindShift | v.tree<<treeShift | generation<<generationShift | birth<<cohortShift | e.Number
}

// blockSize is the I/O block size that the mount reports, and the size of each directory.
const blockSize = 4096

// statBlocks converts bytes to st_blocks, which counts units of 512 bytes.
func statBlocks(bytes int64) uint64 { return uint64(bytes+511) / 512 }

// fillAttr sets out to the attributes of an entry of the same view.
func (v *viewEntry) fillAttr(e tree.Entry, out *fuse.Attr) syscall.Errno {
	a := v.view.Attributes(e)
	out.Ino, out.Mode, out.Nlink = v.ino(e), typeBits[e.Kind]|a.Mode, uint32(v.view.Links(e))
	out.Uid = a.UID
	out.Gid = a.GID
	out.Blksize = blockSize
	if e.Kind == tree.Directory && e.Number == 0 {
		out.Mode = syscall.S_IFDIR | 0o755
		out.Uid = 0
		out.Gid = 0
	}
	if t := a.Time; !t.IsZero() {
		out.SetTimes(&t, &t, &t)
	}
	switch e.Kind {
	case tree.Directory:
		out.Nlink = 2
		out.Size = blockSize
	case tree.Symlink:
		out.Size = uint64(len(v.view.Target(e)))
	case tree.File:
		size := v.view.Size(e)
		data := size
		if v.view.Tree().Spec.Holes > 0 {
			f, err := v.view.File(e)
			if err != nil {
				return syscall.EIO
			}
			data = 0
			f.Runs(0, size, func(k int64, hole bool) bool {
				if !hole {
					data += k
				}
				return true
			})
		}
		out.Size = uint64(size)
		out.Blocks = statBlocks(data)
	}
	return 0
}

func (n *node) Getattr(_ context.Context, _ fusefs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.SetTimeout(cacheTimeout)
	return n.fillAttr(n.entry, &out.Attr)
}

// inode returns the inode of an entry of the same view. creator may be any inode of the mount.
func (v *viewEntry) inode(ctx context.Context, creator *fusefs.Inode, e tree.Entry) *fusefs.Inode {
	if i, ok := v.reg.persistent[v.ino(e)]; ok {
		return i
	}
	c := viewEntry{view: v.view, entry: e, tree: v.tree, reg: v.reg}
	var ops fusefs.InodeEmbedder
	switch e.Kind {
	case tree.Directory:
		ops = &directory{node{viewEntry: c}}
	case tree.Symlink:
		ops = &link{node{viewEntry: c}}
	default:
		ops = &file{node{viewEntry: c}}
	}
	return creator.NewInode(ctx, ops, fusefs.StableAttr{Mode: typeBits[e.Kind], Ino: v.ino(e)})
}

type directory struct{ node }

func (d *directory) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	e, ok := d.view.Lookup(d.entry.Number, name)
	if !ok {
		out.SetEntryTimeout(cacheTimeout)
		return nil, syscall.ENOENT
	}
	out.SetEntryTimeout(cacheTimeout)
	out.SetAttrTimeout(cacheTimeout)
	return d.inode(ctx, &d.Inode, e), d.fillAttr(e, &out.Attr)
}

func (d *directory) Readdir(context.Context) (fusefs.DirStream, syscall.Errno) {
	next, stop := iter.Pull(d.view.Entries(d.entry.Number))
	l := &listing{d: d, next: next, stop: stop}
	l.e, l.ok = next()
	return l, 0
}

// A listing is a directory that is being read.
type listing struct {
	d    *directory
	next func() (tree.Entry, bool)
	stop func()
	e    tree.Entry
	ok   bool
}

func (l *listing) HasNext() bool { return l.ok }
func (l *listing) Close()        { l.stop() }

func (l *listing) Next() (fuse.DirEntry, syscall.Errno) {
	d := fuse.DirEntry{Name: l.e.Name, Ino: l.d.ino(l.e), Mode: typeBits[l.e.Kind]}
	l.e, l.ok = l.next()
	return d, 0
}

type link struct{ node }

func (l *link) Readlink(context.Context) ([]byte, syscall.Errno) {
	return []byte(l.view.Target(l.entry)), 0
}

type file struct{ node }

// Open computes the file's history. It lets the kernel keep its page cache, because the content never changes.
func (f *file) Open(_ context.Context, flags uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	if flags&syscall.O_ACCMODE != syscall.O_RDONLY {
		return nil, 0, syscall.EROFS
	}
	content, err := f.view.File(f.entry)
	if err != nil {
		return nil, 0, syscall.EIO
	}
	return content, fuse.FOPEN_KEEP_CACHE | fuse.FOPEN_NOFLUSH, 0
}

func (f *file) Read(_ context.Context, h fusefs.FileHandle, b []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	content, ok := h.(*stream.View)
	if !ok {
		return nil, syscall.EBADF
	}
	n, err := content.ReadAt(b, off)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, syscall.EIO
	}
	return fuse.ReadResultData(b[:n]), 0
}

// The whence values SEEK_DATA and SEEK_HOLE of lseek(2).
const (
	seekData = 3
	seekHole = 4
)

func (f *file) Lseek(_ context.Context, h fusefs.FileHandle, off uint64, whence uint32) (uint64, syscall.Errno) {
	content, ok := h.(*stream.View)
	if !ok || (whence != seekData && whence != seekHole) {
		return 0, syscall.EINVAL
	}
	if off >= uint64(content.Size()) {
		return 0, syscall.ENXIO
	}
	at := int64(off)
	found := false
	content.Segments(func(start, n int64, hole bool) bool {
		if start+n > at && hole == (whence == seekHole) {
			at = max(at, start)
			found = true
		}
		return !found
	})
	switch {
	case found:
		return uint64(at), 0
	case whence == seekHole:
		return uint64(content.Size()), 0
	}
	return 0, syscall.ENXIO
}

func (f *file) Getxattr(_ context.Context, name string, dest []byte) (uint32, syscall.Errno) {
	value, ok := f.view.Attributes(f.entry).Xattrs[name]
	if !ok {
		return 0, syscall.ENODATA
	}
	return copyXattr(dest, value)
}

func (f *file) Listxattr(_ context.Context, dest []byte) (uint32, syscall.Errno) {
	var all strings.Builder
	for name := range f.view.Attributes(f.entry).Xattrs {
		all.WriteString(name + "\x00")
	}
	return copyXattr(dest, all.String())
}

// copyXattr copies value to dest. If dest is too small, which is how a caller asks for the size, it returns
// the size and ERANGE.
func copyXattr(dest []byte, value string) (uint32, syscall.Errno) {
	if len(dest) < len(value) {
		return uint32(len(value)), syscall.ERANGE
	}
	return uint32(copy(dest, value)), 0
}
