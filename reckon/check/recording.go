package check

import (
	"iter"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Recording is a history that a check reads sequentially, as often as it needs to, so it need not be in memory.
type Recording interface {
	// Ops yields the operations, each with its index in the recording. The caller may keep them.
	Ops() iter.Seq2[int32, *history.Op]
	Changes() iter.Seq[*history.Change]
	Notices() iter.Seq[*history.Notice]
	Events() []history.Event
	// Err returns the first error of reading. It ends the sequence in which it occurs.
	Err() error
}

// inMemory is a history as a Recording.
type inMemory struct{ h *history.History }

func (m inMemory) Ops() iter.Seq2[int32, *history.Op] {
	return func(yield func(int32, *history.Op) bool) {
		for i := range m.h.Ops {
			if !yield(int32(i), &m.h.Ops[i]) {
				return
			}
		}
	}
}

func (m inMemory) Changes() iter.Seq[*history.Change] { return pointers(m.h.Changes) }
func (m inMemory) Notices() iter.Seq[*history.Notice] { return pointers(m.h.Notices) }
func (m inMemory) Events() []history.Event            { return m.h.Events }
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
		return &m.h.Ops[place]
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
		for _, v := range putsOf(o) {
			if v == value {
				return o
			}
		}
	}
	return nil
}
