package tree

import "github.com/reckon-bench/reckon/workloads/data/stream"

// linkCounts lists how many names a hard-linked file can have. Each cycle has one file of each count.
var linkCounts = [...]uint64{2, 3, 5}

// linkedNames is the sum of linkCounts.
const linkedNames = 2 + 3 + 5

// linkLayout maps the ranks of a cohort to symbolic links and files. Ranks are in random order, so adjacent
// ranks lie anywhere in the tree. Symbolic links are spaced evenly among the ranks. The other ranks are the
// positions, which form cycles: first the names of the hard-linked files, then files with one name. Files are
// numbered in the order of their first position.
type linkLayout struct {
	symlinks stream.DrawRate
	cycle    uint64 // positions per cycle; 0 if there are no hard links
}

func newLinkLayout(s Spec) linkLayout {
	l := linkLayout{symlinks: s.Symlinks}
	if s.HardLinks > 0 {
		l.cycle = max(linkedNames, (linkedNames*uint64(stream.DrawOne)+uint64(s.HardLinks)/2)/uint64(s.HardLinks))
	}
	return l
}

// symlinksBefore returns the number of symbolic links among the ranks [0, rank).
func (l linkLayout) symlinksBefore(rank uint64) uint64 { return l.symlinks.Of(rank) }

func (l linkLayout) isSymlink(rank uint64) bool {
	return l.symlinksBefore(rank+1) > l.symlinksBefore(rank)
}

// positions returns the number of names in [0, ranks) that are not symbolic links.
func (l linkLayout) positions(ranks uint64) uint64 { return ranks - l.symlinksBefore(ranks) }

// rank returns the rank of a position.
func (l linkLayout) rank(position uint64) uint64 {
	r := stream.DrawMulDiv(position, uint64(stream.DrawOne), uint64(stream.DrawOne-l.symlinks))
	for r > 0 && l.positions(r) > position {
		r--
	}
	for l.positions(r+1) <= position {
		r++
	}
	return r
}

// filesPerCycle returns the number of files in a cycle.
func (l linkLayout) filesPerCycle() uint64 { return l.cycle - linkedNames + uint64(len(linkCounts)) }

// inodes returns the number of files whose first name has a rank in [0, ranks).
func (l linkLayout) inodes(ranks uint64) uint64 {
	p := l.positions(ranks)
	if l.cycle == 0 {
		return p
	}
	n := p / l.cycle * l.filesPerCycle()
	p = p % l.cycle
	for _, size := range linkCounts {
		if p == 0 {
			return n
		}
		n = n + 1
		p = p - min(p, size)
	}
	return n + p
}

// inode returns the number of the file that a position names.
func (l linkLayout) inode(position uint64) uint64 {
	if l.cycle == 0 {
		return position
	}
	n := position / l.cycle * l.filesPerCycle()
	p := position % l.cycle
	for i, size := range linkCounts {
		if p < size {
			return n + uint64(i)
		}
		p -= size
	}
	return n + uint64(len(linkCounts)) + p
}

// namePositions returns the position of a file's first name, and the number of its names.
func (l linkLayout) namePositions(inode uint64) (first, n uint64) {
	if l.cycle == 0 {
		return inode, 1
	}
	at := inode / l.filesPerCycle() * l.cycle
	k := inode % l.filesPerCycle()
	for i, size := range linkCounts {
		if k == uint64(i) {
			return at, size
		}
		at += size
	}
	return at + k - uint64(len(linkCounts)), 1
}
