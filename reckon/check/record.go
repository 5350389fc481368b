package check

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A record is a history of registers, indexed for checking. An operation is identified by its index in places.
type record struct {
	h            *history.History // packed; it may have other operations too
	places       []int32          // the indexes in h of the operations on registers
	keys         []keyOps         // sorted by name
	hasKey       []bool           // by key number: whether the key is in keys
	writer       []int32          // by value number: 1 + its write, whatever the outcome; 0 if nobody wrote it
	hasDuplicate bool             // some value was written twice
	duplicates   [2]int32         // the first two writes of that value
	// cluster is scratch space that holds the cluster of each write. Keys are checked in parallel, and each check
	// touches only the entries of its own operations.
	cluster []int32

	reads, acked, unknown int // answered reads; acknowledged writes; writes of unknown outcome
}

// keyOps is one key with its operations, in the order of the history.
type keyOps struct {
	name string
	ops  []int32
}

// newRecord indexes the history of registers.
func newRecord(h *history.History) *record {
	h = h.Packed()
	return recordOf(h, h.RegisterPlaces())
}

// recordOf indexes some operations of a packed history. places holds their indexes in the history.
func recordOf(h *history.History, places []int32) *record {
	r := &record{h: h, places: places, writer: make([]int32, h.Values()), cluster: make([]int32, len(places))}
	opCounts := make([]int, h.Keys())
	for _, o := range r.rows() {
		opCounts[o.Key]++
	}
	backing := make([]int32, len(places))
	opsByKey := make([][]int32, h.Keys())
	for k, n := range opCounts {
		if n > 0 {
			opsByKey[k] = backing[:0:n]
			backing = backing[n:]
		}
	}
	for i, o := range r.rows() {
		opsByKey[o.Key] = append(opsByKey[o.Key], int32(i))
		r.tally(o)
		if o.Kind != history.Write {
			continue
		}
		if first := r.writer[o.Value]; first != 0 && !r.hasDuplicate {
			r.hasDuplicate = true
			r.duplicates = [2]int32{first - 1, int32(i)}
		}
		r.writer[o.Value] = int32(i) + 1
	}
	r.hasKey = make([]bool, len(opsByKey))
	for k, ops := range opsByKey {
		if len(ops) > 0 {
			r.hasKey[k] = true
			r.keys = append(r.keys, keyOps{h.Key(uint32(k)), ops})
		}
	}
	slices.SortFunc(r.keys, func(a, b keyOps) int { return cmp.Compare(a.name, b.name) })
	return r
}

// at returns the i-th operation, and row returns its packed form.
func (r *record) at(i int32) history.Op    { return r.h.At(int(r.places[i])) }
func (r *record) row(i int32) *history.Row { return r.h.Row(int(r.places[i])) }

// writerOfValue returns the write of the value with the given number, and whether there is one.
func (r *record) writerOfValue(value uint32) (write int32, written bool) {
	return r.writer[value] - 1, r.writer[value] != 0
}

// writerOfChange returns the write of the change's value, and whether there is one.
func (r *record) writerOfChange(c *history.Change) (write int32, written bool) {
	value, known := r.h.ValueNumber(c.Value)
	if !known {
		return 0, false
	}
	return r.writerOfValue(value)
}

// revisions returns the Revision, Version and Created of the i-th operation.
func (r *record) revisions(i int32) (revision, version, created int64) {
	return r.h.Revisions(int(r.places[i]))
}

// finalOps yields the record's operations of the stage history.Final, with their indexes in the history.
func (r *record) finalOps() iter.Seq2[int, *history.Op] {
	return func(yield func(int, *history.Op) bool) {
		for at, o := range r.h.In(history.Final) {
			if _, ours := slices.BinarySearch(r.places, int32(at)); ours && !yield(at, o) {
				return
			}
		}
	}
}

// rows yields the record's operations in packed form, with their indexes in the record.
func (r *record) rows() iter.Seq2[int, *history.Row] {
	return func(yield func(int, *history.Row) bool) {
		for i, at := range r.places {
			if !yield(i, r.h.Row(int(at))) {
				return
			}
		}
	}
}

// foundAbsent reports whether the i-th operation, a read, found that there is no such key.
func (r *record) foundAbsent(i int32) bool {
	o := r.row(i)
	if o.Value != 0 {
		return false
	}
	_, version, _ := r.revisions(i)
	return version == 0
}

func (r *record) tally(o *history.Row) {
	switch {
	case o.Kind == history.Read && o.Outcome == history.OK:
		r.reads++
	case o.Kind == history.Write && o.Outcome == history.OK:
		r.acked++
	case o.Kind == history.Write && o.Outcome == history.Unknown:
		r.unknown++
	}
}

// checkValidity returns an Unknown result that names the first violated assumption, or nil. A history that violates one
// was recorded wrongly and says nothing about the store. The assumptions are:
//
//   - no operation returns before it was called;
//   - a process runs one operation at a time, and none after an unknown outcome, which may still be in flight;
//   - no value is written twice in the history, so that a read identifies its write;
//   - at least one read was answered: without one, nothing can be contradicted.
func (r *record) checkValidity() *Result {
	for i, o := range r.rows() {
		if o.Return < o.Call {
			return validityFailure("an operation returned before it was called", r.at(int32(i)))
		}
	}
	if res := r.checkSequential(); res != nil {
		return res
	}
	if res := r.checkUniqueValues(); res != nil {
		return res
	}
	if r.reads == 0 {
		return &Result{Detail: "no read was answered, so there is nothing to check"}
	}
	return nil
}

func (r *record) checkUniqueValues() *Result {
	if !r.hasDuplicate {
		return nil
	}
	first := r.at(r.duplicates[0])
	second := r.at(r.duplicates[1])
	if first.Key != second.Key {
		return validityFailure("two keys got the same value, but this check needs unique values", first, second)
	}
	return validityFailure("one value was written twice", first, second)
}

// checkSequential returns an Unknown result if a process's operations overlap or follow an unknown outcome, and nil
// otherwise.
func (r *record) checkSequential() *Result {
	if r.h.InTurn() {
		return nil
	}
	type step struct {
		client, process int
		call, ret       time.Duration
		op              int32
	}
	clients := make(map[string]int)
	steps := make([]step, len(r.places))
	for i := range steps {
		o := r.at(int32(i))
		c, ok := clients[o.Client]
		if !ok {
			c = len(clients)
			clients[o.Client] = c
		}
		steps[i] = step{client: c, process: o.Process, call: o.Call, ret: o.Return, op: int32(i)}
	}
	slices.SortFunc(steps, func(a, b step) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.process, b.process),
			cmp.Compare(a.call, b.call), cmp.Compare(a.ret, b.ret), cmp.Compare(a.op, b.op))
	})
	for i := 1; i < len(steps); i++ {
		a := steps[i-1]
		b := steps[i]
		if a.client != b.client || a.process != b.process {
			continue
		}
		x := r.at(a.op)
		y := r.at(b.op)
		if y.Call < x.Return {
			return validityFailure("a process's operations overlap", x, y)
		}
		if x.Outcome == history.Unknown {
			return validityFailure("a process went on after an operation of unknown outcome", x, y)
		}
	}
	return nil
}

// validityFailure returns the Unknown result for a history that violates an assumption of a check.
func validityFailure(what string, ops ...history.Op) *Result {
	var detail strings.Builder
	detail.WriteString("validity check failed: " + what)
	separator := ": "
	for _, o := range ops {
		detail.WriteString(separator + o.String())
		separator = " and "
	}
	return &Result{Detail: detail.String()}
}

// foundAbsent reports whether a read found that there is no such key.
func foundAbsent(o *history.Op) bool { return o.Version == 0 && o.Value == "" }

// count formats n with the noun in the singular or the plural: "1 key", "3 keys".
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return human.Count(n) + " " + noun + "s"
}

func affectedSuffix(n, keys int) string { return fmt.Sprintf(" (%d of %d keys are affected)", n, keys) }
