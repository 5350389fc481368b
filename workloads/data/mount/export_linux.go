package mount

import (
	"context"
	"math/rand/v2"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// An NFS server identifies files by inode number alone, for as long as its clients like: after the
// kernel has forgotten them, and after the same trees have been mounted again. Every node can
// therefore be found from its inode number, which has one of these layouts:
//
//	tree entry     kind in bits 61-62, tree in 54-60, generation in 43-53, cohort in 32-42, number in 0-31
//	restored node  the restore's number, counted from 1, from bit 48 up; the node's ID below
//	other nodes    consecutive numbers from 2

// A registry maps the parts of an inode number to what a mount serves.
type registry struct {
	trees      map[*tree.Tree]uint64
	views      map[viewNumber]*tree.View
	restores   []*expect.Restore
	persistent map[uint64]*fusefs.Inode // nodes that last as long as the mount: the trees' roots and all above them
	lastIno    uint64                   // the last inode number given to a node above the trees
	// mountID is the inode generation of restored nodes. It makes handles from an earlier mount stale, even if
	// they have the same inode number.
	mountID uint64
}

type viewNumber struct{ tree, generation uint64 }

const (
	kindShift       = 61
	treeShift       = 54
	generationShift = 43
	cohortShift     = 32
	restoreShift    = 48
	generationMask  = 1<<11 - 1
)

// The values of an inode number's kind bits, in both directions.
var (
	kindCodes  = map[tree.Kind]uint64{tree.Directory: 1, tree.File: 2, tree.Symlink: 3}
	kindByCode = map[uint64]tree.Kind{1: tree.Directory, 2: tree.File, 3: tree.Symlink}
)

func newRegistry() *registry {
	return &registry{
		trees: map[*tree.Tree]uint64{}, views: map[viewNumber]*tree.View{}, persistent: map[uint64]*fusefs.Inode{},
		lastIno: 1, mountID: uint64(rand.Uint32()),
	}
}

// nextIno allocates an inode number for a node above the trees.
func (r *registry) nextIno() uint64 {
	r.lastIno++
	return r.lastIno
}

// addRestore registers a restore, and returns its number.
func (r *registry) addRestore(x *expect.Restore) uint64 {
	r.restores = append(r.restores, x)
	return uint64(len(r.restores))
}

// LookupNode returns the node of an inode number.
func (f *folderDir) LookupNode(ctx context.Context, ino uint64, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	if i, ok := f.reg.persistent[ino]; ok {
		return withAttributes(ctx, i, out)
	}
	if number := ino >> restoreShift; number > 0 && number <= uint64(len(f.reg.restores)) {
		r := f.reg.restores[number-1]
		return newRestoredNode(r.Root(), r, number, f.reg).lookupIno(ctx, &f.Inode, ino, out)
	}
	at := viewNumber{ino >> treeShift & (maxTrees - 1), ino >> generationShift & generationMask}
	v, ok := f.reg.views[at]
	if !ok {
		return nil, syscall.ESTALE
	}
	kind := kindByCode[ino>>kindShift]
	e, ok := v.Find(kind, uint16(ino>>cohortShift&generationMask), ino&(1<<cohortShift-1))
	if !ok {
		return nil, syscall.ESTALE
	}
	return withAttributes(ctx, (&viewEntry{
		view:  v,
		entry: e,
		tree:  at.tree,
		reg:   f.reg,
	}).inode(ctx, &f.Inode, e), out)
}

// withAttributes fills out with the attributes of i, and returns i.
func withAttributes(ctx context.Context, i *fusefs.Inode, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	n, ok := i.Operations().(fusefs.NodeGetattrer)
	if !ok {
		return nil, syscall.ESTALE
	}
	var a fuse.AttrOut
	status := n.Getattr(ctx, nil, &a)
	out.Attr = a.Attr
	return i, status
}

// LookupParent returns the parent of a generation's directory, and the directory's name in it.
func (d *directory) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	if d.entry.Number == 0 {
		return lookupPersistentParent(ctx, &d.Inode, out)
	}
	parent, status := withAttributes(ctx, d.inode(ctx, &d.Inode, d.view.Tree().Directory(d.entry.Parent)), out)
	return parent, d.entry.Name, status
}

// LookupParent returns the parent of a directory above the trees, and the directory's name in it.
func (f *folderDir) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	return lookupPersistentParent(ctx, &f.Inode, out)
}

// lookupPersistentParent implements LookupParent for an inode that lasts as long as the mount.
func lookupPersistentParent(
	ctx context.Context, i *fusefs.Inode, out *fuse.EntryOut,
) (*fusefs.Inode, string, syscall.Errno) {
	name, parent := i.Parent()
	if parent == nil {
		return nil, "", syscall.ESTALE
	}
	_, status := withAttributes(ctx, parent, out)
	return parent, name, status
}

// LookupNode returns the node of an inode number, in a mount whose root is a restore.
func (r *restoredNode) LookupNode(ctx context.Context, ino uint64, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	if ino == r.ino(r.node) {
		return nil, syscall.ESTALE // the root has another number here
	}
	return r.lookupIno(ctx, &r.Inode, ino, out)
}

// lookupIno returns the node of the same restore that has the inode number.
func (r *restoredNode) lookupIno(
	ctx context.Context, creator *fusefs.Inode, ino uint64, out *fuse.EntryOut,
) (*fusefs.Inode, syscall.Errno) {
	n, ok := r.restore.Node(ino & (1<<restoreShift - 1))
	if !ok || r.ino(n) != ino {
		return nil, syscall.ESTALE
	}
	r.fillAttr(n, &out.Attr)
	return r.inode(ctx, creator, n), 0
}

// LookupParent returns the parent of a restored directory, and the directory's name in it.
func (r *restoredNode) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	parent, name, ok := r.node.Parent()
	if !ok {
		return lookupPersistentParent(ctx, &r.Inode, out)
	}
	r.fillAttr(parent, &out.Attr)
	return r.inode(ctx, &r.Inode, parent), name, 0
}
