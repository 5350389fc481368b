package recon

import (
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// merkle is the Index of the method that descends a tree of digests. Its leaves are buckets of ids
// by their leading bits; a node's digest is the sum of its leaves', so that a change costs one
// path.
type merkle struct {
	leaves [buckets]map[uint64]struct{}
	// digests by level, from the root's one node to the leaves'.
	digests [levels + 1][]uint64
}

const (
	levels       = 4 // below the root
	bitsPerLevel = 4 // each node has 16 children
	buckets      = 1 << (levels * bitsPerLevel)
	// maxNodesPerQuery bounds how many nodes one query asks for.
	maxNodesPerQuery = 1024
)

func newMerkle() *merkle {
	m := &merkle{}
	for level := range m.digests {
		m.digests[level] = make([]uint64, 1<<(level*bitsPerLevel))
	}
	return m
}

func bucketOf(id uint64) uint64 { return id >> (64 - levels*bitsPerLevel) }

func (m *merkle) Add(id uint64) {
	leaf := &m.leaves[bucketOf(id)]
	if *leaf == nil {
		*leaf = map[uint64]struct{}{}
	}
	(*leaf)[id] = struct{}{}
	m.change(id, fingerprint([]uint64{id}))
}

func (m *merkle) Remove(id uint64) {
	delete(m.leaves[bucketOf(id)], id)
	m.change(id, -fingerprint([]uint64{id}))
}

func (m *merkle) change(id, by uint64) {
	for level := range m.digests {
		m.digests[level][bucketOf(id)>>((levels-level)*bitsPerLevel)] += by
	}
}

// tree is a merkle at an instant. Leaves are copied, as lists.
type tree struct {
	leaves  [][]uint64
	digests [][]uint64
}

func (m *merkle) snapshot() *tree {
	t := &tree{leaves: make([][]uint64, buckets)}
	for i, leaf := range m.leaves {
		if len(leaf) > 0 {
			t.leaves[i] = sortedIDs(leaf)
		}
	}
	for _, level := range m.digests {
		t.digests = append(t.digests, slices.Clone(level))
	}
	return t
}

func (m *merkle) View() View { return m.snapshot() }

func (m *merkle) Opening(int) []byte {
	return (&treeFinder{todo: []node{{0, 0}}}).Query()
}

func (m *merkle) Find(int) Finder {
	return &treeFinder{local: m.snapshot(), todo: []node{{0, 0}}}
}

// node is the place of a digest.
type node struct{ level, index uint64 }

// Answer returns, for each requested node, its children's digests, or the ids of a leaf.
func (t *tree) Answer(query []byte) ([]byte, error) {
	r := codec.NewReader(query)
	n := r.Count(2)
	if n > maxNodesPerQuery {
		return nil, errMalformed
	}
	var b []byte
	for range n {
		at := node{r.Uint(), r.Uint()}
		if r.Err() != nil || at.level > levels || at.index >= 1<<(at.level*bitsPerLevel) {
			return nil, errMalformed
		}
		if at.level == levels {
			b = codec.AppendIDs(b, t.leaves[at.index])
			continue
		}
		for _, digest := range t.digests[at.level+1][at.index<<bitsPerLevel:][:1<<bitsPerLevel] {
			b = codec.AppendUint64(b, digest)
		}
	}
	return b, r.End()
}

type treeFinder struct {
	descent[node]
	local *tree
}

func (f *treeFinder) Query() []byte {
	return f.query(maxNodesPerQuery, func(b []byte, at node) []byte {
		return codec.AppendUint(codec.AppendUint(b, at.level), at.index)
	})
}

func (f *treeFinder) Answered(answer []byte) error {
	r := codec.NewReader(answer)
	for _, at := range f.asked {
		if at.level == levels {
			f.addDifference(r.IDs(), f.local.leaves[at.index])
			continue
		}
		for child := at.index << bitsPerLevel; child < (at.index+1)<<bitsPerLevel; child++ {
			if r.Uint64() != f.local.digests[at.level+1][child] {
				f.todo = append(f.todo, node{at.level + 1, child})
			}
		}
	}
	f.asked = nil
	if r.End() != nil {
		return errMalformed
	}
	return nil
}
