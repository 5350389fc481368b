package data

import (
	"bytes"
	"context"
	"io"
	"os"

	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// specToContinue returns the former spec if an earlier release began the directory's tree, and otherwise today's.
func (d treeDir) specToContinue() tree.Spec {
	l, err := disk.ReadLabel(d.dir)
	if err == nil && l.Spec == d.FormerSpec() {
		return l.Spec
	}
	return d.Spec
}

// detectSpec returns the spec against which to verify a directory without a label: today's or the former one. The first
// block that matches only one of them decides. It skips what it cannot read, which the verification will report.
func (d treeDir) detectSpec(ctx context.Context, generation int) (tree.Spec, error) {
	if d.FormerSpec() == d.Spec {
		return d.Spec, nil
	}
	current, err := viewAt(d.Spec, generation)
	if err != nil {
		return d.Spec, err
	}
	former, err := viewAt(d.FormerSpec(), generation)
	if err != nil {
		return d.Spec, err
	}
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return d.Spec, err
	}
	defer root.Close()
	for directory := range uint64(d.Spec.Directories) + 1 {
		for e := range current.Entries(directory) {
			match, err := matchingView(ctx, root, e, current, former)
			if err != nil {
				return d.Spec, err
			}
			if match != nil {
				return match.Tree().Spec, nil
			}
		}
	}
	return d.Spec, nil
}

// matchingView returns the only view that some block of the entry's file matches, or nil if there is no such block.
func matchingView(ctx context.Context, root *os.Root, e tree.Entry, views ...*tree.View) (*tree.View, error) {
	path := views[0].Path(e)
	info, err := root.Lstat(path)
	if err != nil || e.Kind != tree.File || !info.Mode().IsRegular() {
		return nil, ctx.Err()
	}
	f, err := root.Open(path)
	if err != nil {
		return nil, ctx.Err()
	}
	defer f.Close()
	contents := make([]io.ReaderAt, len(views))
	for i, v := range views {
		if contents[i], err = v.File(e); err != nil {
			return nil, err
		}
	}
	size := min(info.Size(), views[0].Size(e))
	for at := int64(0); at < size && ctx.Err() == nil; at += detectionBlock {
		got := readBlock(f, at)
		var matches []*tree.View
		for i, content := range contents {
			if bytes.Equal(got, readBlock(content, at)) {
				matches = append(matches, views[i])
			}
		}
		if len(matches) == 1 {
			return matches[0], nil
		}
	}
	return nil, ctx.Err()
}

// detectionBlock is how many bytes are compared at a time.
const detectionBlock = 16 << 10

// readBlock returns as much of the block at the offset as can be read.
func readBlock(r io.ReaderAt, at int64) []byte {
	b := make([]byte, detectionBlock)
	n, _ := r.ReadAt(b, at)
	return b[:n]
}
