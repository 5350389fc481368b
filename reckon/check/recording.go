package check

import (
	"iter"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Recording is a history that a check reads sequentially, as often as it needs to, so it need not be in memory. It
// may have a method OneClock() bool, which means the same as [history.History.OneClock].
type Recording interface {
	// Ops yields the operations, each with its index in the recording. The caller may keep them.
	Ops() iter.Seq2[int32, *history.Op]
	Changes() iter.Seq[*history.Change]
	Notices() iter.Seq[*history.Notice]
	Events() []history.Event
	// Err returns the first error of reading. It ends the sequence in which it occurs.
	Err() error
}

// hasOneClock reports whether one clock is known to have timed the recording.
func hasOneClock(in Recording) bool {
	timed, ok := in.(interface{ OneClock() bool })
	return ok && timed.OneClock()
}

// inMemory is a history as a Recording. It may be packed.
type inMemory struct{ h *history.History }

func (m inMemory) Ops() iter.Seq2[int32, *history.Op] {
	return func(yield func(int32, *history.Op) bool) {
		for i := range int32(m.h.Len()) {
			if !yield(i, m.op(i)) {
				return
			}
		}
	}
}

// op returns an operation that the caller may keep.
func (m inMemory) op(i int32) *history.Op {
	if m.h.Log == nil {
		return &m.h.Ops[i]
	}
	return new(m.h.At(int(i)))
}

func (m inMemory) Changes() iter.Seq[*history.Change] { return pointers(m.h.Changes) }
func (m inMemory) Notices() iter.Seq[*history.Notice] { return pointers(m.h.Notices) }
func (m inMemory) Events() []history.Event            { return m.h.Events }
func (m inMemory) OneClock() bool                     { return m.h.OneClock }
func (inMemory) Err() error                           { return nil }

// pointers yields a pointer to each element.
func pointers[T any](all []T) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := range all {
			if !yield(&all[i]) {
				return
			}
		}
	}
}

// opAt returns the operation with the given index. A recording that is not in memory is scanned up to there, so use
// opAt only for the evidence of a violation.
func opAt(in Recording, place int32) *history.Op {
	if m, ok := in.(inMemory); ok {
		return m.op(place)
	}
	for i, o := range in.Ops() {
		if i == place {
			return o
		}
	}
	return nil
}

// writerOf returns the operation that may have written the value, or nil.
func writerOf(in Recording, value string) *history.Op {
	for _, o := range in.Ops() {
		if o.Kind != history.Write || o.Verb != history.Data {
			continue
		}
		if slices.Contains(putsOf(o), value) {
			return o
		}
	}
	return nil
}
