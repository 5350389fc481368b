package damage

import (
	"iter"
	"slices"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// maxSharedSources limits how many copies of a shared block are considered.
const maxSharedSources = 64

// possibleSources returns the file sources that a decrypted source can stand for: the source itself, or the
// copies of a shared block.
func (t *Tracer) possibleSources(treeIndex int, source stream.Source, shared bool) (all []stream.Source) {
	tr := t.trees[treeIndex]
	if !shared {
		return []stream.Source{source}
	}
	pool := tr.Pool(source.Generation)
	if pool == nil || source.Stream != 0 {
		return nil
	}
	content := uint64(source.Offset / pool.Unit())
	pool.Blocks(content, func(block uint64) bool {
		if number, off, ok := tr.Holds(source.Generation, block); ok {
			off += source.Offset % pool.Unit()
			all = append(all, stream.Source{Stream: number, Generation: source.Generation, Offset: off})
		}
		return len(all) < maxSharedSources
	})
	return all
}

// candidates yields each version of the source's file that has a name and holds the source's byte. at is the
// byte's offset in the scanned input.
func (t *Tracer) candidates(treeIndex int, source stream.Source, at int64) iter.Seq[candidate] {
	return func(yield func(candidate) bool) {
		tr := t.trees[treeIndex]
		first, last, ok := tr.Alive(source.Stream)
		if !ok || int(source.Generation) < first || int(source.Generation) > last {
			return
		}
		f, err := tr.Stream(source.Stream)
		if err != nil {
			return
		}
		for _, p := range f.History.Places(source.Generation, source.Offset, uint16(last)) {
			// The surrounding bytes may change even while this byte keeps its offset.
			for lo := int(p.First); lo <= int(p.Last); {
				hi := lo
				for hi < int(p.Last) && !f.History.Changed(uint16(hi+1)) {
					hi++
				}
				o := Origin{Tree: treeIndex, Stream: source.Stream, First: lo, Last: hi, Offset: p.Off}
				c := candidate{Origin: o, view: f.At(uint16(lo))}
				expected := t.hinted && t.tree == treeIndex
				c.hintedPlace = expected && t.stream == source.Stream && p.Off == at
				c.hintedGeneration = expected && lo <= t.generation && t.generation <= hi
				c.Path = t.firstPath(treeIndex, source.Stream, hi)
				if !yield(c) {
					return
				}
				lo = hi + 1
			}
		}
	}
}

// firstPath returns the path of the stream's first name at the generation.
func (t *Tracer) firstPath(treeIndex int, number uint32, generation int) string {
	v, err := t.trees[treeIndex].At(generation)
	if err != nil {
		return ""
	}
	for e := range v.Names(number) {
		return v.Path(e)
	}
	return ""
}

// extendMatch counts how many bytes before and after s.at match the candidate, up to limit in each direction.
func (s *scan) extendMatch(c *candidate, limit int64) error {
	c.before = 0
	c.after = 0
	for {
		n := min(compareBytes, s.end-s.at-c.after, c.view.Size()-c.Offset-c.after, limit-c.after)
		if n <= 0 {
			break
		}
		same, err := s.commonPrefix(c, s.at+c.after, c.Offset+c.after, n)
		if err != nil {
			return err
		}
		if c.after += same; same < n {
			break
		}
	}
	for {
		n := min(compareBytes, s.at-c.before-s.start, c.Offset-c.before, limit-c.before)
		if n <= 0 {
			return nil
		}
		same, err := s.commonSuffix(c, s.at-c.before-n, c.Offset-c.before-n, n)
		if err != nil {
			return err
		}
		if c.before += same; same < n {
			return nil
		}
	}
}

// readBoth reads n bytes of the input at offset at, and n bytes of the candidate at off.
func (s *scan) readBoth(c *candidate, at, off, n int64) (got, want []byte, err error) {
	got = s.gotBuf[:n]
	want = s.wantBuf[:n]
	if at >= s.bufStart && at+n <= s.bufStart+int64(len(s.buf)) {
		copy(got, s.buf[at-s.bufStart:])
	} else if _, err := s.r.ReadAt(got, at); err != nil {
		return nil, nil, err
	}
	_, err = c.view.ReadAt(want, off)
	return got, want, err
}

// commonPrefix returns the length of the common prefix of the ranges that readBoth reads.
func (s *scan) commonPrefix(c *candidate, at, off, n int64) (int64, error) {
	got, want, err := s.readBoth(c, at, off, n)
	for i := range got {
		if got[i] != want[i] {
			return int64(i), err
		}
	}
	return n, err
}

// commonSuffix returns the length of the common suffix of the ranges that readBoth reads.
func (s *scan) commonSuffix(c *candidate, at, off, n int64) (int64, error) {
	got, want, err := s.readBoth(c, at, off, n)
	for i, g := range slices.Backward(got) {
		if g != want[i] {
			return n - 1 - int64(i), err
		}
	}
	return n, err
}
