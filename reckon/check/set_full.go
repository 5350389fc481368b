package check

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A SetOp adds one element to a set, or reads all of them. Elements are indexes into a list of names.
type SetOp struct {
	Interval
	Read     bool
	Elements []int32
}

// SetFull checks a set whose reads return all elements, as jepsen.checker/set-full does. An element is known once its
// addition was acknowledged, or a read has returned it. It is lost if the last read lacks it, and was called after it
// was known. An earlier read that misses a known element is stale, which is a violation only if linearizable is set.
//
// It is also a violation to read an element that nobody added or whose additions all failed, or to read one twice in
// the same read. SetFull also returns the indexes of the operations that prove a violation.
func SetFull(names []string, ops []SetOp, linearizable bool) (Result, []int) {
	s := fullSet{names: names, ops: ops, elements: make([]setElement, len(names))}
	for i := range s.elements {
		s.elements[i] = setElement{knownAt: afterAll, add: -1, last: -1}
	}
	if r, who := s.indexElements(); r.Verdict == Invalid {
		return r, who
	}
	if len(s.reads) == 0 {
		return Result{Name: "set", Detail: "no read was answered, so there is nothing to judge by"}, nil
	}
	return s.judge(linearizable)
}

// A setElement holds what is known about one element of a fullSet.
type setElement struct {
	knownAt   int64 // since when it is known; afterAll if never
	add       int   // the operation that added it, or -1
	attempted bool  // an addition of it did not fail
	seen      bool  // a read returned it
	last      int   // index into fullSet.reads: the last read that has it, or that was called before it was known
	missed    int   // the number of stale reads before last
	stale     int   // index into fullSet.reads: the last of those stale reads
}

type fullSet struct {
	names    []string
	ops      []SetOp
	reads    []int // the answered ones, in order of their calls
	elements []setElement
}

// indexElements records which operation added each element, and since when it was known. It reports invalid reads.
func (s *fullSet) indexElements() (Result, []int) {
	for i, o := range s.ops {
		if o.Read {
			if o.Outcome == history.OK {
				s.reads = append(s.reads, i)
			}
			continue
		}
		m := &s.elements[o.Elements[0]]
		if m.add < 0 || o.Outcome != history.Failed {
			m.add = i
		}
		m.attempted = m.attempted || o.Outcome != history.Failed
		if o.Outcome == history.OK {
			m.knownAt = min(m.knownAt, o.Return)
		}
	}
	slices.SortStableFunc(s.reads, func(a, b int) int { return cmp.Compare(s.ops[a].Call, s.ops[b].Call) })
	for n, i := range s.reads {
		for _, e := range s.ops[i].Elements {
			m := &s.elements[e]
			switch {
			case m.add < 0:
				return s.invalidElement("%s was read, and nobody added it", e), []int{i}
			case !m.attempted:
				return s.invalidElement("%s was read, and was added only by an operation that reported a failure; "+
					"one that may have taken effect, as after a time-out, must be recorded as of unknown outcome",
					e), []int{m.add, i}
			case m.last == n:
				return s.invalidElement("%s is twice in one read", e), []int{i}
			}
			m.last = n
			m.seen = true
			m.knownAt = min(m.knownAt, s.ops[i].Return)
		}
	}
	return Result{}, nil
}

func (s *fullSet) invalidElement(format string, e int32) Result {
	return Result{Name: "set", Verdict: Invalid, Detail: fmt.Sprintf(format, s.names[e])}
}

// judge compares the reads that have an element with those that were called after it was known.
func (s *fullSet) judge(linearizable bool) (Result, []int) {
	for i := range s.elements {
		m := &s.elements[i]
		m.last = sort.Search(len(s.reads), func(n int) bool { return s.ops[s.reads[n]].Call > m.knownAt }) - 1
	}
	for n, i := range s.reads {
		for _, e := range s.ops[i].Elements {
			if m := &s.elements[e]; n > m.last {
				if n > m.last+1 {
					m.missed = m.missed + n - m.last - 1
					m.stale = n - 1
				}
				m.last = n
			}
		}
	}
	var lost, stale []int
	kept := 0
	final := len(s.reads) - 1
	for e := range s.elements {
		switch m := &s.elements[e]; {
		case m.knownAt == afterAll:
		case m.last < final:
			lost = append(lost, e)
		case m.seen:
			kept++
			if m.missed > 0 {
				stale = append(stale, e)
			}
		}
	}
	return s.result(kept, lost, stale, linearizable)
}

func (s *fullSet) result(kept int, lost, stale []int, linearizable bool) (Result, []int) {
	evidence := func(e, read int) []int { return []int{s.elements[e].add, s.reads[read]} }
	nameList := func(all []int) string {
		var names []string
		for _, e := range all {
			names = append(names, s.names[e])
		}
		return joinFirstFew(names)
	}
	switch {
	case len(lost) > 0:
		detail := fmt.Sprintf("%s lost: %s", count(len(lost), "element"), nameList(lost))
		return Result{Name: "set", Verdict: Invalid, Detail: detail}, evidence(lost[0], len(s.reads)-1)
	case len(stale) > 0 && linearizable:
		detail := fmt.Sprintf("%s missing in reads that began after they were known: %s",
			count(len(stale), "element"), nameList(stale))
		return Result{Name: "set", Verdict: Invalid, Detail: detail}, evidence(stale[0], s.elements[stale[0]].stale)
	case kept == 0:
		return nothingToJudge("no read began after an element was known").withName("set"), nil
	}
	detail := fmt.Sprintf("%s known, none lost", count(kept, "element"))
	if len(stale) > 0 {
		detail += fmt.Sprintf("; %d of them missing for some time in reads that began after they were known, "+
			"which only a set that is to be linearizable may not do", len(stale))
	}
	return Result{Name: "set", Verdict: Valid, Detail: detail}, nil
}
