package recon

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// Filtered is a Finder for sets that differ a lot. Symbols cost about 18 bytes for each id of the difference. If that
// is more than a tenth of the sets, Bloom filters of one byte per id are cheaper. They show each side what the other
// certainly lacks, one range of ids at a time. Symbols then find the few ids that false positives hid.
type Filtered struct {
	code   ibltCode
	sketch *ibltSketch // of the local set, with what was found put right
	local  []uint64
	from   uint64        // where the next range begins
	rest   *symbolFinder // once all ranges were compared

	onlyRemote, onlyLocal []uint64
}

// NewFiltered looks for the difference to the set of the index, whose ids are given in order. ok is
// false where the index does not use symbols.
func NewFiltered(index Index, ids []uint64) (f *Filtered, ok bool) {
	s, ok := index.(*sketchIndex)
	if !ok {
		return nil, false
	}
	return &Filtered{code: s.code, sketch: s.sketch.Clone(), local: ids}, true
}

// Filtering reports whether the next question is one for Filters, not for the set's own View.
func (f *Filtered) Filtering() bool { return f.rest == nil }

// Query returns a range of ids with a filter of those that are here, or a question for symbols.
func (f *Filtered) Query() []byte {
	if f.rest != nil {
		return f.rest.Query()
	}
	ids := idsBetween(f.local, f.from, math.MaxUint64)
	to := uint64(math.MaxUint64)
	if len(ids) > pageIDs {
		ids = ids[:pageIDs]
		to = ids[pageIDs-1]
	}
	b := codec.AppendUint64(codec.AppendUint64(nil, f.from), to)
	return append(b, newBloom(ids)...)
}

// Answered takes the ids that certainly only the peer has, and the peer's filter.
func (f *Filtered) Answered(answer []byte) error {
	if f.rest != nil {
		return f.rest.Answered(answer)
	}
	r := codec.NewReader(answer)
	to := r.Uint64()
	missing := r.IDs()
	theirs := bloom(r.Bytes())
	if r.End() != nil || to < f.from || len(theirs) == 0 || !slices.IsSorted(missing) {
		return errMalformed
	}
	if n := len(missing); n > 0 && (missing[0] < f.from || missing[n-1] > to) {
		return errMalformed
	}
	for _, id := range missing {
		f.onlyRemote = append(f.onlyRemote, id)
		f.sketch.Add(id)
	}
	for _, id := range idsBetween(f.local, f.from, to) {
		if !theirs.has(id) {
			f.onlyLocal = append(f.onlyLocal, id)
			f.sketch.Remove(id)
		}
	}
	if f.from = to + 1; to == math.MaxUint64 {
		hidden := (len(f.onlyRemote) + len(f.onlyLocal)) / 40
		f.rest = &symbolFinder{
			decoder: newIBLTDecoder(f.code, f.sketch.Len()), local: f.sketch.Clone(),
			nextCount:  initialSymbolCount(hidden),
			lastResort: true,
		}
	}
	return nil
}

// Difference returns what the filters and the symbols found.
func (f *Filtered) Difference() (remote, local []uint64) {
	if f.rest != nil {
		remote, local = f.rest.Difference()
	}
	return slices.Concat(f.onlyRemote, remote), slices.Concat(f.onlyLocal, local)
}

// Filters is a View that answers what Filtered asks, of ids in order.
type Filters []uint64

// Answer lists the ids of the range that the filter does not have, with a filter of all that are
// there. Where there are too many, the range ends earlier.
func (f Filters) Answer(query []byte) ([]byte, error) {
	r := codec.NewReader(query)
	from := r.Uint64()
	to := r.Uint64()
	theirs := bloom(r.Rest())
	if r.Err() != nil || to < from || len(theirs) == 0 {
		return nil, errMalformed
	}
	ids := idsBetween(f, from, to)
	if len(ids) > pageIDs {
		ids = ids[:pageIDs]
		to = ids[pageIDs-1]
	}
	var missing []uint64
	for _, id := range ids {
		if !theirs.has(id) {
			missing = append(missing, id)
		}
	}
	b := codec.AppendIDs(codec.AppendUint64(nil, to), missing)
	return codec.AppendString(b, string(newBloom(ids))), nil
}

// bloom is a Bloom filter with 8 bits for each id, and 2.2 % false positives.
type bloom []byte

// bloomHashes is how many bits an id sets: 8 ln 2, rounded.
const bloomHashes = 6

func newBloom(ids []uint64) bloom {
	b := make(bloom, len(ids)+1)
	for _, id := range ids {
		for _, at := range b.bitPositions(id) {
			b[at/8] |= 1 << (at % 8)
		}
	}
	return b
}

func (b bloom) has(id uint64) bool {
	for _, at := range b.bitPositions(id) {
		if b[at/8]&(1<<(at%8)) == 0 {
			return false
		}
	}
	return true
}

// bitPositions derives the bits from two halves (Kirsch, Mitzenmacher: Less Hashing, Same Performance,
// 2006). Ids are random, but those of a range share their first bits, so they are mixed.
func (b bloom) bitPositions(id uint64) (at [bloomHashes]uint64) {
	id *= 0x9e3779b97f4a7c15
	id ^= id >> 29
	id *= 0xbf58476d1ce4e5b9
	first := id >> 32
	step := id&0xffffffff | 1
	for i := range at {
		at[i] = (first + uint64(i)*step) % (8 * uint64(len(b)))
	}
	return at
}
