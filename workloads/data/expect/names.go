package expect

import (
	"errors"
	"sort"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Lookup returns the node of that name in the directory.
func (n *Node) Lookup(child string) (*Node, error) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	if n.kind != tree.Directory {
		return nil, ErrNotDir
	}
	if c, ok := n.children[child]; ok {
		return c, nil
	}
	return nil, ErrNotExist
}

// Parent returns the directory in which a directory is, and its name there; false for the root.
func (n *Node) Parent() (in *Node, child string, ok bool) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	if n.parent == nil {
		return nil, "", false
	}
	for child, c := range n.parent.children {
		if c == n {
			return n.parent, child, true
		}
	}
	return nil, "", false // it has been removed
}

// Names returns the names in the directory, in order.
func (n *Node) Names() (all []string) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	for c := range n.children {
		all = append(all, c)
	}
	sort.Strings(all)
	return all
}

// add gives the node a name. The caller holds Restore.mu.
func (n *Node) add(child string, c *Node) error {
	switch {
	case n.kind != tree.Directory:
		return ErrNotDir
	case n.children[child] != nil:
		return ErrExist
	}
	n.children[child] = c
	n.r.nodes[c.id] = c
	c.named(n, child)
	return nil
}

// drop takes a name from the directory. The caller holds Restore.mu.
func (n *Node) drop(child string) {
	c := n.children[child]
	delete(n.children, child)
	delete(c.names, name{n, child})
	if len(c.names) == 0 {
		delete(n.r.nodes, c.id)
	}
}

// named binds a node to what is expected where it now is.
func (c *Node) named(in *Node, child string) {
	c.parent = in
	b := in.expected(child)
	if c.kind != tree.Directory {
		c.names[name{in, child}] = true
		return
	}
	b.ok = b.ok && b.entry.Kind == tree.Directory
	c.directory = &b
	for grandchild, g := range c.children {
		if g.kind == tree.Directory {
			g.named(c, grandchild)
		}
	}
}

// Mkdir makes a directory.
func (n *Node) Mkdir(child string, mode uint32) (*Node, error) {
	return n.make(child, n.r.node, tree.Directory, mode)
}

// Create makes a file.
func (n *Node) Create(child string, mode uint32) (*Node, error) {
	c, err := n.make(child, n.r.node, tree.File, mode)
	if err == nil {
		err = c.rebind()
	}
	return c, err
}

// Symlink makes a symbolic link.
func (n *Node) Symlink(child, target string) (*Node, error) {
	c, err := n.make(child, n.r.node, tree.Symlink, 0o777)
	if err == nil {
		c.target = target
	}
	return c, err
}

func (n *Node) make(child string, node func(tree.Kind, uint32) *Node, k tree.Kind, mode uint32) (*Node, error) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	c := node(k, mode)
	return c, n.add(child, c)
}

// Link gives a file another name, in this directory.
func (n *Node) Link(child string, c *Node) error {
	if c.kind == tree.Directory {
		return ErrIsDir
	}
	n.r.mu.Lock()
	err := n.add(child, c)
	n.r.mu.Unlock()
	if err != nil {
		return err
	}
	return c.rebind()
}

// Unlink removes a name that is no directory; with its last name a file is gone.
func (n *Node) Unlink(child string) error {
	c, err := n.unlink(child)
	if err != nil {
		return err
	}
	return c.rebind()
}

func (n *Node) unlink(child string) (*Node, error) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return nil, ErrNotExist
	case c.kind == tree.Directory:
		return nil, ErrIsDir
	}
	n.drop(child)
	return c, nil
}

// Rmdir removes an empty directory.
func (n *Node) Rmdir(child string) error {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return ErrNotExist
	case c.kind != tree.Directory:
		return ErrNotDir
	case len(c.children) > 0:
		return ErrNotEmpty
	}
	n.drop(child)
	return nil
}

// Rename moves a name to another directory, over what is there as rename(2) does;
// with noReplace it does not do that.
func (n *Node) Rename(child string, to *Node, as string, noReplace bool) error {
	moved, err := n.rename(child, to, as, noReplace)
	var files []*Node
	for _, c := range moved {
		files = c.below(files)
	}
	for _, f := range files {
		err = errors.Join(err, f.rebind())
	}
	return err
}

// below returns the files that the node is or has below it.
func (n *Node) below(all []*Node) []*Node {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	var collect func(*Node)
	collect = func(n *Node) {
		if n.kind == tree.File {
			all = append(all, n)
		}
		for _, c := range n.children {
			collect(c)
		}
	}
	collect(n)
	return all
}

// rename returns the nodes whose names are others now.
func (n *Node) rename(child string, to *Node, as string, noReplace bool) (moved []*Node, err error) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return nil, ErrNotExist
	case to.kind != tree.Directory:
		return nil, ErrNotDir
	}
	for up := to; up != nil; up = up.parent {
		if up == c {
			return nil, ErrInvalid // into itself
		}
	}
	if over := to.children[as]; over != nil {
		switch {
		case noReplace:
			return nil, ErrExist
		case over == c:
			return nil, nil // two names of one file: rename(2) does nothing
		case over.kind == tree.Directory && c.kind != tree.Directory:
			return nil, ErrIsDir
		case over.kind != tree.Directory && c.kind == tree.Directory:
			return nil, ErrNotDir
		case len(over.children) > 0:
			return nil, ErrNotEmpty
		}
		to.drop(as)
		moved = append(moved, over)
	}
	delete(n.children, child)
	delete(c.names, name{n, child})
	to.children[as] = c
	c.named(to, as)
	return append(moved, c), nil
}
