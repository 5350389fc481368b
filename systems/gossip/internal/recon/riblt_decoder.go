package recon

import "container/heap"

// ibltDecoder recovers the difference of two sets from the symbols of both, in order from symbol 0.
type ibltDecoder struct {
	code       ibltCode
	cells      []ibltSymbol // of the difference, without the ids decoded so far
	decoded    walks        // by the next symbol that they are part of, beyond the cells
	candidates []uint64     // indices of cells that may hold one id alone
	limit      int

	remote, local []uint64
}

// newIBLTDecoder decodes differences of at most limit ids; beyond, Failed says so.
func newIBLTDecoder(code ibltCode, limit int) *ibltDecoder {
	return &ibltDecoder{code: code, limit: limit}
}

// Add takes the next symbol of the remote and of the local set, and decodes what can be.
func (d *ibltDecoder) Add(remote, local ibltSymbol) {
	i := uint64(len(d.cells))
	cell := remote.minus(local)
	for len(d.decoded) > 0 && d.decoded[0].index == i {
		k := &d.decoded[0]
		cell.add(k.id, d.code.Check(k.id), -k.sign)
		k.next()
		heap.Fix(&d.decoded, 0)
	}
	d.cells = append(d.cells, cell)
	d.candidates = append(d.candidates, i)
	d.peel()
}

// peel takes ids that stand alone in a symbol out of all symbols, until none does.
func (d *ibltDecoder) peel() {
	for len(d.candidates) > 0 && !d.Failed() {
		i := d.candidates[len(d.candidates)-1]
		d.candidates = d.candidates[:len(d.candidates)-1]
		c := d.cells[i]
		if (c.Count != 1 && c.Count != -1) || d.code.Check(c.ID) != c.Check {
			continue
		}
		if c.Count == 1 {
			d.remote = append(d.remote, c.ID)
		} else {
			d.local = append(d.local, c.ID)
		}
		d.remove(c.ID, c.Check, c.Count)
	}
}

// remove takes the id out of the cells that there are, and remembers it for those to come.
func (d *ibltDecoder) remove(id uint64, check uint32, sign int64) {
	w := d.code.start(id)
	for ; w.index < uint64(len(d.cells)); w.next() {
		c := &d.cells[w.index]
		c.add(id, check, -sign)
		if c.Count == 1 || c.Count == -1 {
			d.candidates = append(d.candidates, w.index)
		}
	}
	heap.Push(&d.decoded, walker{w, id, sign})
}

// Len returns how many symbols were added.
func (d *ibltDecoder) Len() int { return len(d.cells) }

// Done reports whether the whole difference has been decoded.
func (d *ibltDecoder) Done() bool { return len(d.cells) > 0 && d.cells[0].empty() }

// Failed reports whether more ids were decoded than the limit allows: the difference is larger, or
// the symbols were not those of a set.
func (d *ibltDecoder) Failed() bool { return len(d.remote)+len(d.local) > d.limit }

// Difference returns what was decoded: the ids that only the remote set has, and those that only
// the local one has.
func (d *ibltDecoder) Difference() (remote, local []uint64) { return d.remote, d.local }

// walker is a decoded id on its way through the symbols.
type walker struct {
	walk
	id   uint64
	sign int64
}

// walks is a heap of walkers by their next index.
type walks []walker

func (w walks) Len() int           { return len(w) }
func (w walks) Less(i, j int) bool { return w[i].index < w[j].index }
func (w walks) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *walks) Push(x any)        { *w = append(*w, x.(walker)) }
func (w *walks) Pop() any {
	last := (*w)[len(*w)-1]
	*w = (*w)[:len(*w)-1]
	return last
}
