package recon

import "slices"

// ibltSketch is a prefix of the coded symbols of a set. It is not safe for concurrent use, and neither
// are a sketch and its clone.
type ibltSketch struct {
	code   ibltCode
	blocks []*block
	own    []bool // for each block, whether no clone shares it
	cells  int
}

// block holds symbols that are next to each other. A clone shares them until either is changed.
type block [blockCells]ibltSymbol

const blockCells = 64

// newIBLTSketch returns the sketch of the empty set, of that many symbols. It decodes differences of up
// to some two thirds as many ids.
func newIBLTSketch(code ibltCode, cells int) *ibltSketch {
	cells = max(cells, 1)
	n := (cells + blockCells - 1) / blockCells
	s := &ibltSketch{code: code, blocks: make([]*block, n), own: make([]bool, n), cells: cells}
	for i := range s.blocks {
		s.blocks[i] = new(block)
		s.own[i] = true
	}
	return s
}

// Add adds an id to the set, which must not contain it yet: the sketch cannot detect that.
func (s *ibltSketch) Add(id uint64) { s.apply(id, 1) }

// Remove takes an id out of the set, in which it must be.
func (s *ibltSketch) Remove(id uint64) { s.apply(id, -1) }

func (s *ibltSketch) apply(id uint64, sign int64) {
	check := s.code.Check(id)
	for w := s.code.start(id); w.index < uint64(s.cells); w.next() {
		k := w.index / blockCells
		if !s.own[k] {
			b := *s.blocks[k]
			s.blocks[k] = &b
			s.own[k] = true
		}
		s.blocks[k][w.index%blockCells].add(id, check, sign)
	}
}

// Clone returns a copy-on-write copy. A later change of either sketch copies only the blocks that it touches.
func (s *ibltSketch) Clone() *ibltSketch {
	clear(s.own)
	return &ibltSketch{code: s.code, blocks: slices.Clone(s.blocks), own: make([]bool, len(s.own)), cells: s.cells}
}

// Len returns how many symbols there are.
func (s *ibltSketch) Len() int { return s.cells }

// At returns a symbol.
func (s *ibltSketch) At(i int) ibltSymbol { return s.blocks[i/blockCells][i%blockCells] }

// Symbols returns a copy of those from the first on, n of them, or as many as there are.
func (s *ibltSketch) Symbols(first, n int) []ibltSymbol {
	first = min(max(first, 0), s.cells)
	symbols := make([]ibltSymbol, min(max(n, 0), s.cells-first))
	for i := range symbols {
		symbols[i] = s.At(first + i)
	}
	return symbols
}
