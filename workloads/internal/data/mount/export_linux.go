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

// A server of NFS names files by their inode numbers alone, for as long as its clients like: when
// the kernel has long forgotten them, and when the same trees have been mounted anew. So every node
// can be found by its number:
//
//	of a tree            kind 2 bits from 61, tree 7 from 54, generation 11 from 43, cohort 11 from 32, number 32
//	of a restore         its place among restores, from 1, from 48; its own number
//	of what is above     from 2

// A registry is what a mount serves, by the parts of inode numbers.
type registry struct {
	trees    map[*tree.Tree]uint64
	views    map[viewNumber]*tree.View
	restores []*expect.Restore
	fixed    map[uint64]*fusefs.Inode // directories that are there as long as the mount: above trees, and their roots
	above    uint64                   // the last number of what is above
	// mount is the generation number of restored nodes: what another mount called by the same number is
	// not there any more.
	mount uint64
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

func newRegistry() *registry {
	return &registry{
		trees: map[*tree.Tree]uint64{}, views: map[viewNumber]*tree.View{}, fixed: map[uint64]*fusefs.Inode{}, above: 1,
		mount: uint64(rand.Uint32()),
	}
}

// next returns the number of another node above the trees.
func (r *registry) next() uint64 {
	r.above++
	return r.above
}

// restore returns the number of another restore.
func (r *registry) restore(x *expect.Restore) uint64 {
	r.restores = append(r.restores, x)
	return uint64(len(r.restores))
}

// LookupNode returns the node of an inode number.
func (m *menu) LookupNode(ctx context.Context, ino uint64, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	if i, ok := m.all.fixed[ino]; ok {
		return described(ctx, i, out)
	}
	if number := ino >> restoreShift; number > 0 && number <= uint64(len(m.all.restores)) {
		r := m.all.restores[number-1]
		return newRestored(r.Root(), r, number, m.all).find(ctx, &m.Inode, ino, out)
	}
	at := viewNumber{ino >> treeShift & (most - 1), ino >> generationShift & generationMask}
	v, ok := m.all.views[at]
	if !ok {
		return nil, syscall.ESTALE
	}
	kind := map[uint64]tree.Kind{1: tree.Directory, 2: tree.File, 3: tree.Symlink}[ino>>kindShift]
	e, ok := v.Find(kind, uint16(ino>>cohortShift&generationMask), ino&(1<<cohortShift-1))
	if !ok {
		return nil, syscall.ESTALE
	}
	return described(ctx, (&what{v, e, at.tree, m.all}).inode(ctx, &m.Inode, e), out)
}

// described fills in the attributes of a node.
func described(ctx context.Context, i *fusefs.Inode, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	n, ok := i.Operations().(fusefs.NodeGetattrer)
	if !ok {
		return nil, syscall.ESTALE
	}
	var a fuse.AttrOut
	no := n.Getattr(ctx, nil, &a)
	out.Attr = a.Attr
	return i, no
}

// LookupParent returns the directory in which a directory of a generation is, and its name there.
func (d *directory) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	if d.e.Number == 0 {
		return parentOf(ctx, &d.Inode, out)
	}
	parent, no := described(ctx, d.inode(ctx, &d.Inode, d.v.Tree().Directory(d.e.Parent)), out)
	return parent, d.e.Name, no
}

// LookupParent returns the directory in which a directory above the trees is, and its name there.
func (m *menu) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	return parentOf(ctx, &m.Inode, out)
}

// parentOf is LookupParent of an inode that is there as long as the mount.
func parentOf(ctx context.Context, i *fusefs.Inode, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	name, parent := i.Parent()
	if parent == nil {
		return nil, "", syscall.ESTALE
	}
	_, no := described(ctx, parent, out)
	return parent, name, no
}

// LookupNode returns the node of an inode number, where a restore is all that is served.
func (d *restored) LookupNode(ctx context.Context, ino uint64, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	if ino == d.ino(d.n) {
		return nil, syscall.ESTALE // the root has another number here
	}
	return d.find(ctx, &d.Inode, ino, out)
}

func (d *restored) find(ctx context.Context, by *fusefs.Inode, ino uint64, out *fuse.EntryOut) (*fusefs.Inode, syscall.Errno) {
	n, ok := d.r.Node(ino & (1<<restoreShift - 1))
	if !ok || d.ino(n) != ino {
		return nil, syscall.ESTALE
	}
	d.fill(n, &out.Attr)
	return d.inode(ctx, by, n), 0
}

// LookupParent returns the directory in which a restored directory is, and its name there.
func (d *restored) LookupParent(ctx context.Context, out *fuse.EntryOut) (*fusefs.Inode, string, syscall.Errno) {
	parent, name, ok := d.n.Parent()
	if !ok {
		return parentOf(ctx, &d.Inode, out)
	}
	d.fill(parent, &out.Attr)
	return d.inode(ctx, &d.Inode, parent), name, 0
}
