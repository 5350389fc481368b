package mount

import (
	"context"
	"errors"
	"io"
	"strings"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A restoredNode is a directory, file or symbolic link of a restore.
type restoredNode struct {
	fusefs.Inode
	node    *expect.Node
	restore *expect.Restore
	number  uint64 // of the restore
	reg     *registry
}

func newRestoredNode(n *expect.Node, r *expect.Restore, number uint64, all *registry) *restoredNode {
	return &restoredNode{node: n, restore: r, number: number, reg: all}
}

// ino returns the inode number of a node of the same restore; see registry.
func (r *restoredNode) ino(n *expect.Node) uint64 { return r.number<<restoreShift | n.ID() }

// inode returns the inode of a node of the same restore. creator may be any inode of the mount.
func (r *restoredNode) inode(ctx context.Context, creator *fusefs.Inode, n *expect.Node) *fusefs.Inode {
	if i, ok := r.reg.persistent[r.ino(n)]; ok {
		return i
	}
	attr := fusefs.StableAttr{Mode: typeBits[n.Kind()], Ino: r.ino(n), Gen: r.reg.mountID}
	return creator.NewInode(ctx, newRestoredNode(n, r.restore, r.number, r.reg), attr)
}

func (r *restoredNode) fillAttr(n *expect.Node, out *fuse.Attr) {
	a := n.Attributes()
	out.Ino, out.Mode, out.Nlink = r.ino(n), typeBits[n.Kind()]|a.Mode, uint32(n.Links())
	out.Uid = a.UID
	out.Gid = a.GID
	out.Blksize = blockSize
	out.SetTimes(&a.Time, &a.Time, &a.Time)
	if n.Kind() == tree.Directory {
		out.Size = blockSize
		return
	}
	out.Size, out.Blocks = uint64(n.Size()), statBlocks(n.Written())
}

// childReply turns the result of looking up or creating a child into a FUSE reply.
func (r *restoredNode) childReply(
	ctx context.Context, n *expect.Node, err error, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	if err != nil {
		return nil, toErrno(err)
	}
	r.fillAttr(n, &out.Attr)
	return r.inode(ctx, &r.Inode, n), 0
}

// setOwnerToCaller makes the caller of the request the owner of a new node.
func setOwnerToCaller(ctx context.Context, n *expect.Node) {
	if caller, ok := fuse.FromContext(ctx); ok && n != nil {
		n.SetAttributes(func(a *expect.Attributes) {
			a.UID = caller.Uid
			a.GID = caller.Gid
		})
	}
}

func (r *restoredNode) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	n, err := r.node.Lookup(name)
	return r.childReply(ctx, n, err, out)
}

func (r *restoredNode) Readdir(context.Context) (fusefs.DirStream, syscall.Errno) {
	var all []fuse.DirEntry
	for _, name := range r.node.Names() {
		if n, err := r.node.Lookup(name); err == nil {
			all = append(all, fuse.DirEntry{Name: name, Ino: r.ino(n), Mode: typeBits[n.Kind()]})
		}
	}
	return fusefs.NewListDirStream(all), 0
}

func (r *restoredNode) Getattr(_ context.Context, _ fusefs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	r.fillAttr(r.node, &out.Attr)
	return 0
}

func (r *restoredNode) Setattr(
	_ context.Context, _ fusefs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut,
) syscall.Errno {
	if size, ok := in.GetSize(); ok {
		if err := r.node.Truncate(int64(size)); err != nil {
			return toErrno(err)
		}
	}
	r.node.SetAttributes(func(a *expect.Attributes) {
		if mode, ok := in.GetMode(); ok {
			a.Mode = mode & 0o7777
		}
		if uid, ok := in.GetUID(); ok {
			a.UID = uid
		}
		if gid, ok := in.GetGID(); ok {
			a.GID = gid
		}
		if t, ok := in.GetMTime(); ok {
			a.Time = t
		}
	})
	r.fillAttr(r.node, &out.Attr)
	return 0
}

func (r *restoredNode) Mkdir(
	ctx context.Context, name string, mode uint32, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	n, err := r.node.Mkdir(name, mode&0o7777)
	if err == nil {
		setOwnerToCaller(ctx, n)
	}
	return r.childReply(ctx, n, err, out)
}

func (r *restoredNode) Create(
	ctx context.Context, name string, _, mode uint32, out *fuse.EntryOut,
) (*fusefs.Inode, fusefs.FileHandle, uint32, syscall.Errno) {
	n, err := r.node.Create(name, mode&0o7777)
	if err == nil {
		setOwnerToCaller(ctx, n)
	}
	i, status := r.childReply(ctx, n, err, out)
	return i, n, fuse.FOPEN_DIRECT_IO | fuse.FOPEN_NOFLUSH, status
}

// Mknod creates regular files only. tar uses it for files with extended attributes.
func (r *restoredNode) Mknod(
	ctx context.Context, name string, mode, _ uint32, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	if mode&syscall.S_IFMT != syscall.S_IFREG {
		return nil, syscall.EPERM
	}
	n, err := r.node.Create(name, mode&0o7777)
	if err == nil {
		setOwnerToCaller(ctx, n)
	}
	return r.childReply(ctx, n, err, out)
}

func (r *restoredNode) Symlink(
	ctx context.Context, target, name string, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	n, err := r.node.Symlink(name, target)
	if err == nil {
		setOwnerToCaller(ctx, n)
	}
	return r.childReply(ctx, n, err, out)
}

func (r *restoredNode) Link(
	_ context.Context, target fusefs.InodeEmbedder, name string, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	t, ok := target.(*restoredNode)
	if !ok || t.restore != r.restore {
		return nil, syscall.EXDEV
	}
	if err := r.node.Link(name, t.node); err != nil {
		return nil, toErrno(err)
	}
	r.fillAttr(t.node, &out.Attr)
	return t.EmbeddedInode(), 0
}

func (r *restoredNode) Unlink(_ context.Context, name string) syscall.Errno {
	return toErrno(r.node.Unlink(name))
}

func (r *restoredNode) Rmdir(_ context.Context, name string) syscall.Errno {
	return toErrno(r.node.Rmdir(name))
}

func (r *restoredNode) Rename(
	_ context.Context, name string, to fusefs.InodeEmbedder, as string, flags uint32,
) syscall.Errno {
	t, ok := to.(*restoredNode)
	if !ok || t.restore != r.restore {
		return syscall.EXDEV
	}
	if flags&^unix.RENAME_NOREPLACE != 0 {
		return syscall.EINVAL
	}
	return toErrno(r.node.Rename(name, t.node, as, flags&unix.RENAME_NOREPLACE != 0))
}

func (r *restoredNode) Readlink(context.Context) ([]byte, syscall.Errno) {
	return []byte(r.node.Target()), 0
}

// Open bypasses the page cache, so that writes arrive as they are made and wrong ones fail at once.
func (r *restoredNode) Open(_ context.Context, flags uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	if flags&syscall.O_TRUNC != 0 {
		if err := r.node.Truncate(0); err != nil {
			return nil, 0, toErrno(err)
		}
	}
	return r.node, fuse.FOPEN_DIRECT_IO | fuse.FOPEN_NOFLUSH, 0
}

func (r *restoredNode) Read(
	_ context.Context, _ fusefs.FileHandle, b []byte, off int64,
) (fuse.ReadResult, syscall.Errno) {
	n, err := r.node.ReadAt(b, off)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, toErrno(err)
	}
	return fuse.ReadResultData(b[:n]), 0
}

func (r *restoredNode) Write(_ context.Context, _ fusefs.FileHandle, b []byte, off int64) (uint32, syscall.Errno) {
	n, err := r.node.WriteAt(b, off)
	return uint32(n), toErrno(err)
}

// Allocate punches holes and extends the file. Reserving space does nothing.
func (r *restoredNode) Allocate(_ context.Context, _ fusefs.FileHandle, off, size uint64, mode uint32) syscall.Errno {
	switch {
	case mode&(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_ZERO_RANGE) != 0 && mode&unix.FALLOC_FL_KEEP_SIZE != 0:
		return toErrno(r.node.Punch(int64(off), int64(size)))
	case mode == 0 && int64(off+size) > r.node.Size():
		return toErrno(r.node.Truncate(int64(off + size)))
	case mode&^unix.FALLOC_FL_KEEP_SIZE != 0:
		return syscall.EOPNOTSUPP
	}
	return 0
}

func (r *restoredNode) Fsync(context.Context, fusefs.FileHandle, uint32) syscall.Errno { return 0 }

func (r *restoredNode) Getxattr(_ context.Context, name string, dest []byte) (uint32, syscall.Errno) {
	value, ok := r.node.Xattr(name)
	if !ok {
		return 0, syscall.ENODATA
	}
	return copyXattr(dest, value)
}

func (r *restoredNode) Listxattr(_ context.Context, dest []byte) (uint32, syscall.Errno) {
	all := strings.Join(append(r.node.Xattrs(), ""), "\x00")
	return copyXattr(dest, all)
}

func (r *restoredNode) Setxattr(_ context.Context, name string, data []byte, flags uint32) syscall.Errno {
	if strings.HasPrefix(name, "system.") {
		return syscall.EOPNOTSUPP // access control lists
	}
	_, exists := r.node.Xattr(name)
	switch {
	case flags&unix.XATTR_CREATE != 0 && exists:
		return syscall.EEXIST
	case flags&unix.XATTR_REPLACE != 0 && !exists:
		return syscall.ENODATA
	}
	r.node.SetXattr(name, string(data), false)
	return 0
}

func (r *restoredNode) Removexattr(_ context.Context, name string) syscall.Errno {
	if _, exists := r.node.Xattr(name); !exists {
		return syscall.ENODATA
	}
	r.node.SetXattr(name, "", true)
	return 0
}

func (r *restoredNode) Statfs(_ context.Context, out *fuse.StatfsOut) syscall.Errno {
	*out = fuse.StatfsOut{
		Blocks: 1 << 40, Bfree: 1 << 40, Bavail: 1 << 40, Files: 1 << 32, Ffree: 1 << 32, Bsize: blockSize,
		Frsize: blockSize, NameLen: 255,
	}
	return 0
}
