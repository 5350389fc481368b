// Package expect compares writes to a file system with a generation of a tree as
// they arrive. Writes may come in any order, overlap, leave gaps, and use
// temporary names that are renamed later. Expected bytes are not stored. The bytes
// of a file with an unexpected name are spooled until it gets an expected one.
//
// A Restore is a tree of nodes with the operations that a file server needs.
package expect

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Errors that operations return, besides those of the spool.
var (
	ErrExist    = errors.New("exists")
	ErrNotExist = errors.New("does not exist")
	ErrNotEmpty = errors.New("is not empty")
	ErrIsDir    = errors.New("is a directory")
	ErrNotDir   = errors.New("is no directory")
	ErrInvalid  = errors.New("is not allowed")
	ErrWrong    = errors.New("is not what is expected") // from a write of wrong bytes, unless RecordOnly is set
)

// Options configure a Restore.
type Options struct {
	RecordOnly         bool   // wrong writes succeed, and are reported at the end
	Spool              string // directory for spool files; empty for os.TempDir
	NoOwners, NoXattrs bool
	Now                func() time.Time // nil for time.Now
	// Alternative, if not nil, may be restored in place of the expected tree. Their specs must differ only in
	// Redundancy. The first write in which they differ decides between them, for the whole restore.
	Alternative *tree.Tree
}

// A Restore is a file system that receives a restore and checks it.
type Restore struct {
	opts Options
	view *tree.View
	from tree.Entry // the directory that is expected
	root *Node

	// content has the expected bytes: view or alternative. It is nil until a write has decided between them.
	content     atomic.Pointer[tree.View]
	alternative *tree.View

	mu     sync.Mutex // guards nextID, nodes, and the names of all nodes
	nextID uint64
	nodes  map[uint64]*Node // by ID, those that have a name

	others []*tree.Tree // to which wrong bytes are traced too
}

// New returns an empty Restore that expects the content of the view's directory source, or of the whole view
// for ".". Wrong bytes are traced to the view's tree and to the other trees.
func New(v *tree.View, source string, o Options, others ...*tree.Tree) (*Restore, error) {
	from, ok := v.Resolve(source)
	if !ok || from.Kind != tree.Directory {
		return nil, fmt.Errorf("expect %s of generation %d: there is no such directory", source, v.Generation())
	}
	if o.Spool == "" {
		o.Spool = os.TempDir()
	} else if info, err := os.Stat(o.Spool); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("spool %s: must be an existing directory", o.Spool)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	r := &Restore{opts: o, view: v, from: from, nodes: map[uint64]*Node{}, others: others}
	if err := r.setAlternative(o.Alternative); err != nil {
		return nil, err
	}
	r.root = r.newNode(tree.Directory, 0o755)
	r.root.directory = &binding{from, true}
	r.nodes[r.root.id] = r.root
	return r, nil
}

// Root returns the root's node.
func (r *Restore) Root() *Node { return r.root }

// A binding is the entry of the expected tree that a name stands for. ok is false if there is none.
type binding struct {
	entry tree.Entry
	ok    bool
}

// sameFile reports whether both are bound to the same file, or both are unbound.
func (b binding) sameFile(other binding) bool {
	return b.ok == other.ok && (!b.ok || b.entry.Number == other.entry.Number)
}

// Attributes are the metadata of a node.
type Attributes struct {
	Mode     uint32 // permission bits
	UID, GID uint32
	Time     time.Time
}

// A Node is a directory, file or symbolic link. Its methods are safe for concurrent use.
type Node struct {
	restore *Restore
	id      uint64
	kind    tree.Kind

	// Guarded by Restore.mu.
	children  map[string]*Node
	parent    *Node
	names     map[nodeName]bool // of a file or link; several if it has hard links
	directory *binding          // of a directory: the expected one

	mu     sync.Mutex
	attr   Attributes
	xattrs map[string]string
	target string
	file   file
}

// A nodeName is one name of a node: a directory and an entry in it.
type nodeName struct {
	in   *Node
	name string
}

func (r *Restore) newNode(k tree.Kind, mode uint32) *Node {
	r.nextID++
	n := &Node{restore: r, id: r.nextID, kind: k, attr: Attributes{Mode: mode, Time: r.opts.Now()}}
	if k == tree.Directory {
		n.children = map[string]*Node{}
	} else {
		n.names = map[nodeName]bool{}
	}
	return n
}

// ID returns a number that is unique within the Restore.
func (n *Node) ID() uint64 { return n.id }

// Node returns the node with that ID, if it still has a name.
func (r *Restore) Node(id uint64) (*Node, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n, ok := r.nodes[id]
	return n, ok
}

// Kind returns the node's type.
func (n *Node) Kind() tree.Kind { return n.kind }

// Links returns how many names the node has.
func (n *Node) Links() int {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	if n.kind == tree.Directory {
		return 2
	}
	return len(n.names)
}

// Attributes returns mode, owner and time.
func (n *Node) Attributes() Attributes {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.attr
}

// SetAttributes calls set to modify the attributes, under the node's lock.
func (n *Node) SetAttributes(set func(*Attributes)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	set(&n.attr)
}

// Xattr returns an extended attribute.
func (n *Node) Xattr(name string) (value string, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	value, ok = n.xattrs[name]
	return value, ok
}

// Xattrs returns the names of the extended attributes, in no particular order.
func (n *Node) Xattrs() (all []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name := range n.xattrs {
		all = append(all, name)
	}
	return all
}

// SetXattr sets an extended attribute, or removes it.
func (n *Node) SetXattr(name, value string, remove bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.xattrs == nil {
		n.xattrs = map[string]string{}
	}
	if remove {
		delete(n.xattrs, name)
	} else {
		n.xattrs[name] = value
	}
}

// Target returns where a symbolic link leads.
func (n *Node) Target() string { return n.target }

// expectedChild returns the entry that the expected tree has under the name in this directory.
func (n *Node) expectedChild(name string) binding {
	if n.directory == nil || !n.directory.ok {
		return binding{}
	}
	e, ok := n.restore.view.Lookup(n.directory.entry.Number, name)
	return binding{e, ok}
}

// explain traces the wrong extent x of the bytes b, which were written at offset at.
func (r *Restore) explain(f *damage.File, b []byte, at int64, x damage.Extent) []damage.Damage {
	tracer := damage.NewTracer(append([]*tree.Tree{r.contentView().Tree()}, r.others...)...)
	found, err := f.Explain(tracer, offsetReader{b, at}, x)
	if err != nil {
		found = []damage.Damage{{Path: f.Path, Kind: damage.Failed, Off: x.Off, Len: x.Len, What: err.Error()}}
	}
	return found
}

// An offsetReader is an io.ReaderAt on bytes that begin at a file offset.
type offsetReader struct {
	b  []byte
	at int64
}

func (r offsetReader) ReadAt(b []byte, off int64) (int, error) {
	if off < r.at || off+int64(len(b)) > r.at+int64(len(r.b)) {
		return 0, fmt.Errorf("read %d bytes at %d: not among those that were written", len(b), off)
	}
	return copy(b, r.b[off-r.at:]), nil
}
