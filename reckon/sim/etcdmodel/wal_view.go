package etcdmodel

import (
	"sort"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
)

// A walView is what a power cut that loses the cache would leave of the log on a disk, by the medium's
// own bytes and not by what the log's writer believes. It reads each byte once. A bit that rots later is
// none of the writer's doing, and counts as it was.
type walView struct {
	Term, Vote uint64
	disk       *disk.Disk
	segment    uint64
	name, next string // of that segment and of the one after it
	at         int
	base       uint64 // index of the last entry before terms
	baseTerm   uint64
	terms      []reign
	broken     bool // something there is no record: nothing after it counts
}

// A reign is entries of one term that follow each other.
type reign struct{ last, term uint64 }

// newWALView makes a view of the disk's log, which is read by Update.
func newWALView(d *disk.Disk) *walView {
	v := &walView{disk: d}
	v.turn(0)
	return v
}

// turn begins with the segment of that number.
func (v *walView) turn(segment uint64) {
	v.segment = segment
	v.at = 0
	v.name = segmentName(segment)
	v.next = segmentName(segment + 1)
}

// Update reads what has come to the medium.
func (v *walView) Update() {
	for !v.broken {
		start := v.at - v.at%disk.PageSize
		content, ok := v.disk.Written(v.name, start)
		if !ok {
			oldest, any := v.oldest()
			if !any || oldest <= v.segment {
				return
			}
			v.turn(oldest) // those before it were released
			continue
		}
		for {
			kind, payload, after, err := next(content, v.at-start)
			if err != nil {
				v.broken = err == errDamage
				break
			}
			v.add(kind, payload)
			v.at = start + after
		}
		if _, ok := v.disk.Medium(v.next); !ok {
			return
		}
		v.turn(v.segment + 1)
	}
}

func (v *walView) oldest() (number uint64, ok bool) {
	for _, name := range v.disk.MediumList(segmentDir) {
		if n, ok := segmentNumber(name); ok {
			return n, true
		}
	}
	return 0, false
}

// Last returns the index of the last entry.
func (v *walView) Last() uint64 {
	if n := len(v.terms); n > 0 {
		return v.terms[n-1].last
	}
	return v.base
}

// TermOf returns the term of the entry, 0 where it is not there. That of an entry that a snapshot
// covers is known only at its end.
func (v *walView) TermOf(index uint64) uint64 {
	switch {
	case index == v.base:
		return v.baseTerm
	case index > v.base && index <= v.Last():
		return v.terms[v.reign(index)].term
	}
	return 0
}

// reign returns the place in terms of the first that reaches the index.
func (v *walView) reign(index uint64) int {
	return sort.Search(len(v.terms), func(i int) bool { return v.terms[i].last >= index })
}

// Covers reports whether the log holds the index in a snapshot or as an entry.
func (v *walView) Covers(index uint64) bool { return index <= v.Last() }

// cut removes the entries from the index on.
func (v *walView) cut(index uint64) {
	n := v.reign(index)
	if n == len(v.terms) {
		return
	}
	before := v.base
	if n > 0 {
		before = v.terms[n-1].last
	}
	if v.terms = v.terms[:n]; before < index-1 {
		v.terms = v.terms[:n+1]
		v.terms[n].last = index - 1
	}
}

func (v *walView) add(kind byte, payload []byte) {
	switch kind {
	case entryRecord:
		var index, term uint64
		if _, ok := uvarints(payload, &index, &term); !ok {
			v.broken = true
			return
		}
		if index <= v.base || index > v.Last()+1 {
			v.base = index - 1
			v.baseTerm = 0
			v.terms = v.terms[:0]
		}
		v.cut(index)
		if n := len(v.terms); n > 0 && v.terms[n-1].term == term {
			v.terms[n-1].last = index
		} else {
			v.terms = append(v.terms, reign{index, term})
		}
	case stateRecord:
		var commit uint64
		if _, ok := uvarints(payload, &v.Term, &v.Vote, &commit); !ok {
			v.broken = true
		}
	case snapshotRecord:
		var m walMark
		if _, ok := uvarints(payload, &m.Index, &m.Term); !ok {
			v.broken = true
			return
		}
		if m.Index > v.Last() || m.Index >= v.base && v.TermOf(m.Index) != m.Term {
			v.base = m.Index
			v.baseTerm = m.Term
			v.terms = v.terms[:0]
		}
	}
}
