package stream

// A run is a range of the new file that comes from one part. It was either kept from the old file or written
// by the generation. Its offset and length are in bytes.
type run struct {
	written bool
	from    int64 // in the old file, or in the generation's source
	n       int64
}

// runs calls yield with the runs of [off, off+n) of the new file, in order. It
// reports whether yield wanted all of them.
func (s *Step) runs(off, n int64, yield func(run) bool) bool {
	align := s.align
	end := off + n
	limit := s.New - s.Append - s.Old%align // the remainder after the last whole unit belongs to no stratum
	if off < limit {
		var parts [7]part
		j, from, to := s.stratumOf(off/align, limit/align, edge.newOffset)
		for ; off < end; j, from, to = j+1, to, s.edge(j+2) {
			s.stratum(j, from, to, &parts)
			for i := range parts {
				p := &parts[i]
				stop := min(end, (p.new+p.newLen())*align)
				if stop <= off {
					continue
				}
				into := off - p.new*align
				r := run{p.op != keep, p.old*align + into, stop - off}
				if r.written {
					r.from = p.src*align + into
				}
				if !yield(r) {
					return false
				}
				off = stop
			}
			if j == 1<<s.log2-1 {
				break
			}
		}
	}
	tail := s.New - s.Append
	if stop := min(end, tail); off < stop {
		if !yield(run{false, s.Old - (tail - off), stop - off}) {
			return false
		}
		off = stop
	}
	return off >= end || yield(run{true, s.Added() - (s.New - off), end - off})
}

// offsetOfOld returns the new offset of the byte at old. It reports false if the step deletes or overwrites it.
func (s *Step) offsetOfOld(old int64) (int64, bool) {
	align := s.align
	if old >= s.units()*align {
		return old + s.New - s.Append - s.Old, true
	}
	x := old / align
	var parts [7]part
	j, from, to := s.stratumOf(x, s.units(), func(e edge) int64 { return e.old })
	s.stratum(j, from, to, &parts)
	for _, p := range parts {
		if x >= p.old && x < p.old+p.oldLen() {
			return p.new*align + old - p.old*align, p.op == keep
		}
	}
	return 0, false
}

// offsetOfWritten returns the new file's offset of the byte at src in the generation's source.
func (s *Step) offsetOfWritten(src int64) (int64, bool) {
	if src < 0 || src >= s.Added() {
		return 0, false
	}
	if tail := s.Added() - s.Append; src >= tail {
		return s.New - s.Append + src - tail, true
	}
	x := src / s.align
	n := s.Insert
	shift := int64(0)
	kind := insert
	start := func(e edge) int64 { return e.insert }
	if x >= s.Insert {
		x = x - s.Insert
		n = s.Overwrite
		shift = s.Insert // in the source, overwrites follow the inserts
		kind = overwrite
		start = func(e edge) int64 { return e.overwrite }
	}
	var parts [7]part
	j, from, to := s.stratumOf(x, n, start)
	s.stratum(j, from, to, &parts)
	for _, p := range parts {
		if p.op == kind {
			return (p.new+x+shift-p.src)*s.align + src%s.align, true
		}
	}
	return 0, false
}
