package expect

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// setAlternative applies Options.Alternative.
func (r *Restore) setAlternative(t *tree.Tree) (err error) {
	if t == nil {
		r.content.Store(r.view)
		return nil
	}
	want := r.view.Tree().Spec
	want.Redundancy = t.Redundancy
	if t.Spec != want {
		return errors.New("expect an alternative tree: it must differ only in its redundancy")
	}
	r.alternative, err = t.At(r.view.Generation())
	return err
}

// contentView returns the view that has the expected bytes.
func (r *Restore) contentView() *tree.View { return cmp.Or(r.content.Load(), r.view) }

// chooseContent sets the bytes with which a write of b is compared. Earlier writes need no second comparison, because
// both trees have the same bytes there. The caller holds n.mu.
func (n *Node) chooseContent(b []byte, at int64) error {
	r := n.restore
	f := &n.file
	if r.content.Load() == nil {
		closer, err := n.closerView(b, at)
		if err != nil {
			return err
		}
		r.content.CompareAndSwap(nil, closer)
	}
	view := r.contentView()
	if view == f.wantOf {
		return nil
	}
	want, err := view.File(f.bound.entry)
	if err != nil {
		return err
	}
	f.want = want
	f.wantOf = view
	return nil
}

// closerView returns the view that matches more bytes of the write, or nil if both have the same bytes there.
func (n *Node) closerView(b []byte, at int64) (*tree.View, error) {
	r := n.restore
	file, err := r.alternative.File(n.file.bound.entry)
	if err != nil {
		return nil, err
	}
	alternative, err := readUpTo(file, len(b), at)
	if err != nil {
		return nil, err
	}
	usual, err := readUpTo(n.file.want, len(b), at)
	switch {
	case err != nil, bytes.Equal(usual, alternative):
		return nil, err
	case countEqual(alternative, b) > countEqual(usual, b):
		return r.alternative, nil
	}
	return r.view, nil
}

// countEqual returns at how many positions got has the byte of want. got must not be shorter.
func countEqual(want, got []byte) (n int) {
	for i, x := range want {
		if got[i] == x {
			n++
		}
	}
	return n
}
