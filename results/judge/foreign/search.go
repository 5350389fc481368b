package foreign

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

// A search looks for an order of a key's operations that explains all answers: by Wing and Gong's
// algorithm, with Lowe's memory of what was tried, as porcupine does. Porcupine remembers a bit for
// each operation of the history at each step, so that its memory grows with the square of their
// number. A search remembers only the operations that were passed over.
type search struct {
	ops []Op // in order of call

	// Beginnings and ends of what has no place in the order yet, as a ring in order of time;
	// entry 0 is its start. Operations of unknown outcome have no end.
	next, prev []int32
	op         []int32 // by entry: the operation that begins there, or noOp
	begin, end []int32 // by operation: its entries; no end is 0
	ends       int     // left in the ring
	furthest   int32   // the entry of the latest end before which an order was found
	whole      bool    // the history is no part of another: see hopeless

	bank   bool
	unread int32 // the state of a bank of which nobody has read yet what accounts have
	values []value
	ids    map[value]int32
	tried  map[string]struct{}
	memory int // of tried, in bytes, approximately
}

const (
	noOp = -1
	// maxMemory is how much a search may remember, in bytes.
	maxMemory = 1 << 30
)

// A value is a text, appended to another value or to none. So a long list of appends takes no more
// memory than its parts.
type value struct {
	before int32 // noValue
	text   string
}

const noValue = -1

func newSearch(ops []Op) *search {
	slices.SortStableFunc(ops, func(a, b Op) int { return cmp.Compare(a.Call, b.Call) })
	s := &search{
		ops: ops, op: []int32{noOp}, begin: make([]int32, len(ops)), end: make([]int32, len(ops)),
		ids: map[value]int32{}, tried: map[string]struct{}{},
	}
	var ends []int32
	for i := range ops {
		if !ops[i].Unknown {
			ends = append(ends, int32(i))
		}
	}
	s.ends = len(ends)
	slices.SortStableFunc(ends, func(a, b int32) int { return cmp.Compare(ops[a].End, ops[b].End) })
	for i := 0; i < len(ops) || len(ends) > 0; {
		if i < len(ops) && (len(ends) == 0 || ops[i].Call <= ops[ends[0]].End) {
			s.begin[i] = int32(len(s.op))
			s.op = append(s.op, int32(i))
			i++
			continue
		}
		s.end[ends[0]] = int32(len(s.op))
		s.op = append(s.op, noOp)
		ends = ends[1:]
	}
	s.next = make([]int32, len(s.op))
	s.prev = make([]int32, len(s.op))
	for e := range s.op {
		after := (e + 1) % len(s.op)
		s.next[e] = int32(after)
		s.prev[after] = int32(e)
	}
	return s
}

// run returns Valid if there is an order, Invalid if there is none, and Unknown if time or memory
// ran out.
//
// What changes nothing and is legal now takes its place now: in any order that has it later, it can
// be moved here.
func (s *search) run(initial string, limit time.Duration) check.Verdict {
	type step struct{ op, state, top int32 }
	var (
		order []step
		until = time.Now().Add(limit)
		state = s.id(value{noValue, initial})
		top   = int32(noOp) // the last operation, by call, that has a place
		e     = s.next[0]
		// Operations of unknown outcome need no place. They are tried after all others.
		unknown         bool
		patience, since = stalled, 0 // steps without progress: allowed, and so far
	)
	for n := 1; s.ends > 0; n++ {
		if n%1024 == 0 && time.Now().After(until) || s.memory > maxMemory {
			return check.Unknown
		}
		i := s.op[e]
		switch {
		case i == noOp && !unknown: // what begins later comes later
			unknown = true
			e = s.next[0]
			continue
		case i == noOp:
			if since++; e > s.furthest {
				s.furthest = e
				since = 0
			}
			if len(order) == 0 {
				return check.Invalid
			}
			if s.whole && since == patience {
				if s.hopeless(s.proof(), until) {
					return check.Invalid
				}
				patience *= 8
			}
			last := order[len(order)-1]
			order = order[:len(order)-1]
			s.putBack(last.op)
			state = last.state
			top = last.top
			unknown, e = s.following(last.op, state)
			continue
		case s.ops[i].Unknown != unknown:
			e = s.next[e]
			continue
		}
		if after, legal := s.step(state, &s.ops[i]); legal {
			s.take(i)
			if s.isNew(after, max(top, i)) {
				order = append(order, step{i, state, top})
				state = after
				top = max(top, i)
				unknown = false
				e = s.next[0]
				continue
			}
			s.putBack(i)
			unknown, e = s.following(i, state)
			continue
		}
		e = s.next[e]
	}
	return check.Valid
}

// following returns where the search goes on after no order was found with this operation next.
func (s *search) following(i, state int32) (unknown bool, entry int32) {
	if o := &s.ops[i]; o.Do == "read" && !s.first(state) || o.Unmatched {
		return true, 0 // nor is there one with another
	}
	return s.ops[i].Unknown, s.next[s.begin[i]]
}

// proof returns the instant of the first end, in order of time, that no order reaches.
func (s *search) proof() int64 {
	return s.ops[slices.Index(s.end, s.furthest)].End
}

// take takes the operation out of the ring.
func (s *search) take(i int32) {
	for _, e := range []int32{s.begin[i], s.end[i]} {
		if e != 0 {
			s.next[s.prev[e]], s.prev[s.next[e]] = s.next[e], s.prev[e]
		}
	}
	if s.end[i] != 0 {
		s.ends--
	}
}

// putBack undoes the latest take.
func (s *search) putBack(i int32) {
	for _, e := range []int32{s.end[i], s.begin[i]} {
		if e != 0 {
			s.next[s.prev[e]], s.prev[s.next[e]] = e, e
		}
	}
	if s.end[i] != 0 {
		s.ends++
	}
}

// isNew reports whether the state was not reached before by the operations that have a place now,
// and remembers it. These are all up to top, by call, but for those that are still in the ring.
func (s *search) isNew(state, top int32) bool {
	var room [64]byte
	key := binary.AppendUvarint(binary.AppendUvarint(room[:0], uint64(state)), uint64(top))
	last := int32(0)
	for e := s.next[0]; s.op[e] != noOp && s.op[e] < top; e = s.next[e] {
		key = binary.AppendUvarint(key, uint64(s.op[e]-last))
		last = s.op[e]
	}
	if _, known := s.tried[string(key)]; known {
		return false
	}
	s.tried[string(key)] = struct{}{}
	s.memory += len(key) + 48 // its place in the map
	return true
}

// step lets an operation take effect on a state.
func (s *search) step(state int32, o *Op) (next int32, legal bool) {
	switch o.Do {
	case "write":
		return s.id(value{noValue, o.Value}), true
	case "append":
		return s.id(value{state, o.Value}), true
	case "cas":
		if !s.holds(state, o.From) {
			return state, o.Unmatched
		}
		return s.id(value{noValue, o.Value}), !o.Unmatched
	case "transfer":
		if s.first(state) {
			return state, true
		}
		return s.id(value{noValue, transfer(s.values[state].text, o.Value)}), true
	}
	if s.first(state) {
		return s.id(value{noValue, o.Value}), true
	}
	return state, s.holds(state, o.Value)
}

// first reports whether the next read is the first one of a bank, which says what accounts have.
func (s *search) first(state int32) bool { return s.bank && state == s.unread }

func (s *search) id(v value) int32 {
	id, known := s.ids[v]
	if !known {
		id = int32(len(s.values))
		s.ids[v] = id
		s.values = append(s.values, v)
	}
	return id
}

// holds reports whether the state is this text.
func (s *search) holds(state int32, text string) bool {
	for ; state != noValue; state = s.values[state].before {
		part := s.values[state].text
		if !strings.HasSuffix(text, part) {
			return false
		}
		text = text[:len(text)-len(part)]
	}
	return text == ""
}
