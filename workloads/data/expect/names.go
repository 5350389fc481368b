package expect

import (
	"errors"
	"sort"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Lookup returns the node of that name in the directory.
func (n *Node) Lookup(child string) (*Node, error) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	if n.kind != tree.Directory {
		return nil, ErrNotDir
	}
	if c, ok := n.children[child]; ok {
		return c, nil
	}
	return nil, ErrNotExist
}

// Parent returns the parent of a directory, and the directory's name in it. It reports false for the root and
// for a removed directory.
func (n *Node) Parent() (in *Node, child string, ok bool) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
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
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	for c := range n.children {
		all = append(all, c)
	}
	sort.Strings(all)
	return all
}

// addChild enters c in the directory under the name child. The caller holds Restore.mu.
func (n *Node) addChild(child string, c *Node) error {
	switch {
	case n.kind != tree.Directory:
		return ErrNotDir
	case n.children[child] != nil:
		return ErrExist
	}
	n.children[child] = c
	n.restore.nodes[c.id] = c
	c.attach(n, child)
	return nil
}

// removeChild removes a name from the directory. The caller holds Restore.mu.
func (n *Node) removeChild(child string) {
	c := n.children[child]
	delete(n.children, child)
	delete(c.names, nodeName{n, child})
	if len(c.names) == 0 {
		delete(n.restore.nodes, c.id)
	}
}

// attach records that the node is now named child in the directory in. If the node is a directory, attach
// binds it and its subdirectories to the expected ones. The caller holds Restore.mu.
func (n *Node) attach(in *Node, child string) {
	n.parent = in
	b := in.expectedChild(child)
	if n.kind != tree.Directory {
		n.names[nodeName{in, child}] = true
		return
	}
	b.ok = b.ok && b.entry.Kind == tree.Directory
	n.directory = &b
	for grandchild, g := range n.children {
		if g.kind == tree.Directory {
			g.attach(n, grandchild)
		}
	}
}

// Mkdir makes a directory.
func (n *Node) Mkdir(child string, mode uint32) (*Node, error) {
	return n.createChild(child, tree.Directory, mode)
}

// Create makes a file.
func (n *Node) Create(child string, mode uint32) (*Node, error) {
	c, err := n.createChild(child, tree.File, mode)
	if err == nil {
		err = c.rebind()
	}
	return c, err
}

// Symlink makes a symbolic link.
func (n *Node) Symlink(child, target string) (*Node, error) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	c := n.restore.newNode(tree.Symlink, 0o777)
	c.target = target // before others can find the link
	return c, n.addChild(child, c)
}

func (n *Node) createChild(child string, k tree.Kind, mode uint32) (*Node, error) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	c := n.restore.newNode(k, mode)
	return c, n.addChild(child, c)
}

// Link gives a file another name, in this directory.
func (n *Node) Link(child string, c *Node) error {
	if c.kind == tree.Directory {
		return ErrIsDir
	}
	n.restore.mu.Lock()
	err := n.addChild(child, c)
	n.restore.mu.Unlock()
	if err != nil {
		return err
	}
	return c.rebind()
}

// Unlink removes the name of a file or a symbolic link. A file is deleted with its last name.
func (n *Node) Unlink(child string) error {
	c, err := n.unlink(child)
	if err != nil {
		return err
	}
	return c.rebind()
}

func (n *Node) unlink(child string) (*Node, error) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return nil, ErrNotExist
	case c.kind == tree.Directory:
		return nil, ErrIsDir
	}
	n.removeChild(child)
	return c, nil
}

// Rmdir removes an empty directory.
func (n *Node) Rmdir(child string) error {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return ErrNotExist
	case c.kind != tree.Directory:
		return ErrNotDir
	case len(c.children) > 0:
		return ErrNotEmpty
	}
	n.removeChild(child)
	return nil
}

// Rename moves child to the directory to, under the name as. Like rename(2), it replaces an existing name,
// unless noReplace is set.
func (n *Node) Rename(child string, to *Node, as string, noReplace bool) error {
	moved, err := n.rename(child, to, as, noReplace)
	var files []*Node
	for _, c := range moved {
		files = c.appendFiles(files)
	}
	for _, f := range files {
		err = errors.Join(err, f.rebind())
	}
	return err
}

// appendFiles appends the regular files at or below the node to all.
func (n *Node) appendFiles(all []*Node) []*Node {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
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

// rename moves the name, and returns the nodes whose names changed.
func (n *Node) rename(child string, to *Node, as string, noReplace bool) (moved []*Node, err error) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	c := n.children[child]
	switch {
	case c == nil:
		return nil, ErrNotExist
	case to.kind != tree.Directory:
		return nil, ErrNotDir
	}
	for ancestor := to; ancestor != nil; ancestor = ancestor.parent {
		if ancestor == c {
			return nil, ErrInvalid // into itself
		}
	}
	if replaced := to.children[as]; replaced != nil {
		switch {
		case noReplace:
			return nil, ErrExist
		case replaced == c:
			return nil, nil // two names of one file: rename(2) does nothing
		case replaced.kind == tree.Directory && c.kind != tree.Directory:
			return nil, ErrIsDir
		case replaced.kind != tree.Directory && c.kind == tree.Directory:
			return nil, ErrNotDir
		case len(replaced.children) > 0:
			return nil, ErrNotEmpty
		}
		to.removeChild(as)
		moved = append(moved, replaced)
	}
	delete(n.children, child)
	delete(c.names, nodeName{n, child})
	to.children[as] = c
	c.attach(to, as)
	return append(moved, c), nil
}
