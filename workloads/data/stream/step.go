package stream

import (
	"fmt"
	"math/bits"
)

// A Change is how many bytes a generation adds to a file and deletes from it.
type Change struct{ Add, Delete int64 }

// A Step is one generation's change to one file: inserts, overwrites and deletes that are spread over it. The
// file is cut into strata of equal size, whose number is a power of two. Each stratum gets its share of the
// inserted, overwritten and deleted bytes, at three random positions. The source of a byte can therefore be
// found from its stratum alone.
type Step struct {
	Generation uint16
	Old, New   int64 // size before and after

	Insert, Overwrite, Delete int64 // in units of align bytes; edits begin and end at unit boundaries
	Append                    int64 // bytes added at the end, fewer than a unit

	log2 uint // of the number of strata
	// strataPerByte, in units of 2^-64, turns an offset in the new file into an estimate of its stratum. It is
	// 0 if the ratio would be 1 or more.
	strataPerByte uint64
	key           DrawKey
	align         int64
}

// Spread says where edits are made.
type Spread struct {
	Extent int64 // approximate size of an edit in bytes, if the change is large enough
	Align  int64 // edits begin and end at multiples of this many bytes; 1 for anywhere
}

// Usual is the default spread.
var Usual = Spread{Extent: 32 << 10, Align: 1}

// NewStep returns the step from a file of size old to the generation. Half of
// what is both added and deleted becomes overwrites: (add 10, delete 2) is
// insert 9, overwrite 1, delete 1. What is deleted is rounded down to a multiple of
// the alignment.
func NewStep(k DrawKey, generation uint16, old int64, c Change, sp Spread) (Step, error) {
	switch {
	case c.Add < 0 || c.Delete < 0:
		return Step{}, fmt.Errorf("change of %d added and %d deleted bytes: must not be negative", c.Add, c.Delete)
	case c.Delete > old:
		return Step{}, fmt.Errorf("delete %d bytes of a file of %d: must not be more than it has", c.Delete, old)
	}
	alignment := max(sp.Align, 1)
	units := old / alignment
	add := c.Add / alignment
	del := c.Delete / alignment
	s := Step{Generation: generation, Old: old, key: k, align: alignment}
	s.Overwrite = min(add, del) / 2
	s.Insert = add - s.Overwrite
	s.Delete = del - s.Overwrite
	s.Append = c.Add % alignment
	s.New = old + (s.Insert-s.Delete)*alignment + s.Append
	wantedStrata := (s.Insert + s.Overwrite + s.Delete) / max(1, 3*sp.Extent/alignment)
	s.log2 = uint(max(bits.Len64(uint64(wantedStrata))-1, 0))
	for s.log2 > 0 && units>>s.log2 < ceilShift(s.Overwrite, s.log2)+ceilShift(s.Delete, s.log2) {
		s.log2--
	}
	if n := uint64(s.New - s.Append); n > 1<<s.log2 {
		s.strataPerByte, _ = bits.Div64(1<<s.log2, 0, n)
	}
	return s, nil
}

// Added returns how many bytes the generation writes: the size of its source.
func (s *Step) Added() int64 { return (s.Insert+s.Overwrite)*s.align + s.Append }

// ceilShift returns x/2^k rounded up.
func ceilShift(x int64, k uint) int64 { return (x + 1<<k - 1) >> k }

// mulShift returns floor(j*x/2^k).
func mulShift(j, x int64, k uint) int64 {
	hi, lo := bits.Mul64(uint64(j), uint64(x))
	return int64(hi<<((64-k)&63) | lo>>(k&63)) // for k = 0 hi is 0
}

// An op is what a step does to one part of a stratum.
type op uint8

const (
	keep op = iota
	insert
	overwrite
	remove
)

// A part is a contiguous range of a stratum with one op. It begins at old in the old file and at new in the
// new one. If the step writes it, it begins at src in the generation's source. These offsets and the length n
// are in the step's units.
type part struct {
	op            op
	old, new, src int64
	n             int64
}

// oldLen returns the part's length in the old file.
func (p part) oldLen() int64 {
	if p.op == insert {
		return 0
	}
	return p.n
}

// newLen returns the part's length in the new file.
func (p part) newLen() int64 {
	if p.op == remove {
		return 0
	}
	return p.n
}

// editOrders lists the permutations of a stratum's three edits.
var editOrders = [6][3]op{
	{insert, overwrite, remove}, {insert, remove, overwrite}, {overwrite, insert, remove},
	{overwrite, remove, insert}, {remove, insert, overwrite}, {remove, overwrite, insert},
}

// units returns the number of whole units in the old file.
func (s *Step) units() int64 { return s.Old / s.align }

// An edge is the start of a stratum: its offset in the old file, and how much the strata before it insert,
// overwrite and remove. All are in units.
type edge struct{ old, insert, overwrite, remove int64 }

// edge returns the start of stratum j.
func (s *Step) edge(j int64) edge {
	return edge{
		old:       mulShift(j, s.units(), s.log2),
		insert:    mulShift(j, s.Insert, s.log2),
		overwrite: mulShift(j, s.Overwrite, s.log2),
		remove:    mulShift(j, s.Delete, s.log2),
	}
}

// newOffset returns the edge's offset in the new file.
func (e edge) newOffset() int64 { return e.old + e.insert - e.remove }

// stratum fills parts with the layout of stratum j, which lies between the edges lo and hi: four kept ranges
// with three edits between them. A part may be empty.
func (s *Step) stratum(j int64, lo, hi edge, parts *[7]part) {
	n := [4]int64{insert: hi.insert - lo.insert, overwrite: hi.overwrite - lo.overwrite, remove: hi.remove - lo.remove}
	src := [4]int64{insert: lo.insert, overwrite: s.Insert + lo.overwrite}
	old := lo.old
	at := lo.newOffset()
	free := uint64(hi.old-lo.old-n[overwrite]-n[remove]) + 1
	u := s.key.At(uint64(j))
	cuts := [4]int64{ // where each kept range ends, counted in kept units
		int64(DrawBelow(u, free)),
		int64(DrawBelow(bits.RotateLeft64(u, 21), free)),
		int64(DrawBelow(bits.RotateLeft64(u, 42), free)),
		int64(free - 1),
	}
	sort3(&cuts)
	order := &editOrders[u%6]
	done := int64(0)
	for i, cut := range cuts {
		parts[2*i] = part{op: keep, old: old, new: at, n: cut - done}
		old = old + cut - done
		at = at + cut - done
		done = cut
		if i == 3 {
			break
		}
		kind := order[i]
		p := part{op: kind, old: old, new: at, src: src[kind], n: n[kind]}
		parts[2*i+1] = p
		old = old + p.oldLen()
		at = at + p.newLen()
	}
}

// sort3 sorts the first three elements. It avoids branches, which the CPU could not predict here.
func sort3(c *[4]int64) {
	lo := min(c[0], c[1])
	hi := max(c[0], c[1])
	mid := min(hi, c[2])
	c[0], c[1], c[2] = min(lo, mid), max(lo, mid), max(hi, c[2])
}

// estimateStratum returns approximately the stratum that contains unit x of n.
func (s *Step) estimateStratum(x, n int64) int64 {
	if n == 0 {
		return 0
	}
	return min(1<<s.log2-1, int64(DrawMulDiv(uint64(x), 1<<s.log2, uint64(n))))
}

// stratumOf returns the last stratum that begins at or before unit x of n, and its edges. start selects the
// coordinate of an edge that x is measured in.
func (s *Step) stratumOf(x, n int64, start func(edge) int64) (j int64, lo, hi edge) {
	j = s.estimateStratum(x, n)
	lo = s.edge(j)
	hi = s.edge(j + 1)
	for j > 0 && start(lo) > x {
		j--
		lo, hi = s.edge(j), lo
	}
	for j < 1<<s.log2-1 && start(hi) <= x {
		j++
		lo = hi
		hi = s.edge(j + 1)
	}
	return j, lo, hi
}
