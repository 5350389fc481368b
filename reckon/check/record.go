package check

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A record is a history of registers, indexed for checking. An operation is identified by its index in places.
type record struct {
	h      *history.History // with all of its operations, packed
	places []int32          // those of registers in it
	keys   []keyOps         // by name
	writer []int32          // by the number of a value: 1 + the write of it, whatever its outcome; 0: nobody wrote it
	twice  [2]int32         // two writes of one value, where repeated
	repeat bool
	// scratch, by operation: the cluster that a write heads; each key's judge touches only its own
	cluster []int32
	ours    []bool // by the number of a key: whether it is in keys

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

// recordOf indexes the operations at these places of a packed history.
func recordOf(h *history.History, places []int32) *record {
	r := &record{h: h, places: places, writer: make([]int32, h.Values()), cluster: make([]int32, len(places))}
	of := make([]int, h.Keys()) // how many operations each key has
	for _, o := range r.rows() {
		of[o.Key]++
	}
	all, by := make([]int32, len(places)), make([][]int32, h.Keys())
	for k, n := range of {
		if n > 0 {
			by[k], all = all[:0:n], all[n:]
		}
	}
	for i, o := range r.rows() {
		by[o.Key] = append(by[o.Key], int32(i))
		r.tally(o)
		if o.Kind != history.Write {
			continue
		}
		if first := r.writer[o.Value]; first != 0 && !r.repeat {
			r.repeat, r.twice = true, [2]int32{first - 1, int32(i)}
		}
		r.writer[o.Value] = int32(i) + 1
	}
	r.ours = make([]bool, len(by))
	for k, ops := range by {
		if r.ours[k] = len(ops) > 0; r.ours[k] {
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

// finalOps yields the operations of the stage history.Final, with their places in the history.
func (r *record) finalOps() iter.Seq2[int, *history.Op] {
	return func(yield func(int, *history.Op) bool) {
		for at, o := range r.h.In(history.Final) {
			if _, ours := slices.BinarySearch(r.places, int32(at)); ours && !yield(at, o) {
				return
			}
		}
	}
}

// rows yields the operations, with their places.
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
//   - a process does one thing at a time, and nothing after an operation of unknown
//     outcome: its client may still be at work on that;
//   - no value is written twice in the history, so that a read names its write;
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
	if !r.repeat {
		return nil
	}
	return validityFailure("one value was written twice", r.at(r.twice[0]), r.at(r.twice[1]))
}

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
		steps[i] = step{c, o.Process, o.Call, o.Return, int32(i)}
	}
	slices.SortFunc(steps, func(a, b step) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.process, b.process),
			cmp.Compare(a.call, b.call), cmp.Compare(a.ret, b.ret), cmp.Compare(a.op, b.op))
	})
	for i := 1; i < len(steps); i++ {
		a, b := steps[i-1], steps[i]
		if a.client != b.client || a.process != b.process {
			continue
		}
		x, y := r.at(a.op), r.at(b.op)
		if y.Call < x.Return {
			return validityFailure("a process's operations overlap", x, y)
		}
		if x.Outcome == history.Unknown {
			return validityFailure("a process went on after an operation of unknown outcome", x, y)
		}
	}
	return nil
}

func validityFailure(what string, ops ...history.Op) *Result {
	d := "validity check failed: " + what
	for i, o := range ops {
		d += [...]string{": ", " and "}[min(i, 1)] + o.String()
	}
	return &Result{Detail: d}
}

// foundAbsent reports whether a read found that there is no such key.
func foundAbsent(o *history.Op) bool { return o.Version == 0 && o.Value == "" }

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return amount.Count(n) + " " + noun + "s"
}

func affectedSuffix(n, keys int) string { return fmt.Sprintf(" (%d of %d keys are affected)", n, keys) }
