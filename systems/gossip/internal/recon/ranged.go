package recon

import (
	"math/bits"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// rangeIndex is the Index of range-based reconciliation. It sorts the set again for each exchange.
type rangeIndex struct {
	ids map[uint64]struct{}
}

const (
	rangeFanout = 16 // into how many parts a range is split
	// maxListedIDs is the size up to which a range is sent as ids instead of fingerprints.
	maxListedIDs = 16
	// maxRangesPerQuery bounds how many ranges one query asks for.
	maxRangesPerQuery = 512
)

func (r *rangeIndex) Add(id uint64)    { r.ids[id] = struct{}{} }
func (r *rangeIndex) Remove(id uint64) { delete(r.ids, id) }
func (r *rangeIndex) View() View       { return rangeView(sortedIDs(r.ids)) }

func (r *rangeIndex) Opening(int) []byte {
	return (&rangeFinder{todo: []span{{0, 1<<64 - 1}}}).Query()
}

func (r *rangeIndex) Find(int) Finder {
	f := &rangeFinder{local: sortedIDs(r.ids)}
	f.todo = []span{{0, 1<<64 - 1}}
	return f
}

// span is a range of ids, both ends included.
type span struct{ low, high uint64 }

// split returns the range in up to 16 parts of nearly one width.
func (s span) split() (parts []span) {
	width := (s.high-s.low)/rangeFanout + 1
	for low := s.low; ; low += width {
		high := low + width - 1
		if high >= s.high || high < low {
			return append(parts, span{low, s.high})
		}
		parts = append(parts, span{low, high})
	}
}

// fingerprint returns the sum of the ids, each mixed: sums of random numbers of 64 bits.
func fingerprint(ids []uint64) (sum uint64) {
	for _, id := range ids {
		hi, lo := bits.Mul64(id^0x9e3779b97f4a7c15, 0xd6e8feb86659fd93)
		sum += hi ^ lo
	}
	return sum
}

type rangeView []uint64

// Answer returns, for each requested range, either its ids, or its parts' fingerprints and numbers.
func (v rangeView) Answer(query []byte) ([]byte, error) {
	r := codec.NewReader(query)
	n := r.Count(16)
	if n > maxRangesPerQuery {
		return nil, errMalformed
	}
	var b []byte
	for range n {
		s := span{r.Uint64(), r.Uint64()}
		if r.Err() != nil || s.low > s.high {
			return nil, errMalformed
		}
		ids := idsBetween(v, s.low, s.high)
		b = codec.AppendBool(b, len(ids) <= maxListedIDs)
		if len(ids) <= maxListedIDs {
			b = codec.AppendIDs(b, ids)
			continue
		}
		for _, part := range s.split() {
			in := idsBetween(ids, part.low, part.high)
			b = codec.AppendUint64(b, fingerprint(in))
			b = codec.AppendUint(b, uint64(len(in)))
		}
	}
	return b, r.End()
}

type rangeFinder struct {
	descent[span]
	local []uint64
}

func (f *rangeFinder) Query() []byte {
	return f.query(maxRangesPerQuery, func(b []byte, s span) []byte {
		return codec.AppendUint64(codec.AppendUint64(b, s.low), s.high)
	})
}

func (f *rangeFinder) Answered(answer []byte) error {
	r := codec.NewReader(answer)
	for _, s := range f.asked {
		mine := idsBetween(f.local, s.low, s.high)
		if r.Bool() {
			f.addDifference(r.IDs(), mine)
			continue
		}
		if s.low == s.high {
			return errMalformed // one id cannot be more than listed
		}
		for _, part := range s.split() {
			in := idsBetween(mine, part.low, part.high)
			sum := r.Uint64()
			n := r.Uint()
			if n != uint64(len(in)) || sum != fingerprint(in) {
				f.todo = append(f.todo, part)
			}
		}
	}
	f.asked = nil
	if r.End() != nil {
		return errMalformed
	}
	return nil
}
