package history

import (
	"math"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// A Log returns what was added to it, whatever an operation has, and so do all ways to read it.
func TestLog(t *testing.T) {
	var ops []Op
	for i := range 2*logBlock + 7 {
		o := op(i)
		if i%3 == 0 { // enough for several blocks of these as well
			o.Txn = everyField()
		}
		ops = append(ops, o)
	}
	ops = append(ops,
		Op{}, Op{Due: -5, Call: -4, Return: -3}, Op{Call: 5 * time.Second}, Op{Due: 7, Call: 6}, Op{Process: -1}, Op{Process: math.MaxInt},
		Op{Revision: 1 << 40}, Op{Store: -1}, Op{Created: math.MaxInt64}, Op{Version: math.MinInt64}, Op{Value: strings.Repeat("x", 255)}, Op{Value: strings.Repeat("x", 256)},
		Op{Serializable: true}, Op{Unobserved: true}, Op{Delete: true, Kind: Write, Stage: Final, Outcome: Failed, Error: "no"},
		Op{Verb: Grant, Lease: 5, TTL: 4}, Op{Lapsed: 6}, Op{Lock: "lock/1", Paused: 3, Waited: 4}, Op{Queued: 2}, op(5),
		Op{LockMissed: true},
	)
	l := &Log{}
	for i := range ops {
		l.Add(&ops[i])
	}
	h := &History{Log: l}
	if h.Len() != len(ops) {
		t.Fatalf("%d operations, want %d", h.Len(), len(ops))
	}
	for i, o := range h.Each() {
		if !reflect.DeepEqual(*o, ops[i]) || !reflect.DeepEqual(h.At(i), ops[i]) {
			t.Fatalf("operation %d:\n%s", i, cmp.Diff(ops[i], *o))
		}
	}
	if whole := h.Unpacked(); whole.Log != nil || !reflect.DeepEqual(whole.Ops, ops) {
		t.Error("unpacked, it is another history")
	}
	if row, o := reflect.TypeFor[Row]().Size(), reflect.TypeFor[Op]().Size(); 3*row > o {
		t.Errorf("a row takes %d bytes, and an operation %d", row, o)
	}
}

// Strings have one number each, whatever their length, and take as many blocks as they need.
func TestWords(t *testing.T) {
	w := &stringTable{}
	const n = 20_000
	word := func(i int) string {
		if i%1000 == 7 {
			return strings.Repeat("long ", i*textBlock/n) + strconv.Itoa(i)
		}
		return strings.Repeat(string(rune('a'+i%26)), i%(longLengthMarker+2)) + strconv.Itoa(i)
	}
	for range 2 {
		for i := range n {
			if got := w.intern(word(i)); got != uint32(i+1) {
				t.Fatalf("word %d has the number %d", i, got)
			}
		}
	}
	if len(w.blocks) < 3 {
		t.Fatalf("%d blocks", len(w.blocks))
	}
	for i := range n {
		if got, known := w.find(word(i)); w.lookup(uint32(i+1)) != word(i) || got != uint32(i+1) || !known {
			t.Fatalf("word %d is %.40q, and found: %d, %t", i, w.lookup(uint32(i+1)), got, known)
		}
	}
	if n, known := w.find("none"); known || w.intern("") != 0 || w.lookup(0) != "" {
		t.Errorf("a word that was not added is number %d", n)
	}
}

// What a row says is as the operation has it.
func TestRows(t *testing.T) {
	h := &History{}
	for i := range 2*logBlock + 8 {
		o := op(i)
		o.Stage = Stage(i % 4)
		if i%3 == 0 {
			o.Revision = 1 << 40
			o.Txn = everyField()
		}
		h.Add(o)
	}
	packed := h.Packed()
	n := 0
	for i, r := range packed.Rows() {
		o := &h.Ops[i]
		revision, version, created := packed.Revisions(i)
		value, _ := packed.ValueNumber(o.Value)
		if n++; r.Due != o.Due || r.Call != o.Call || r.Return != o.Return || r.Latency() != o.Latency() || r.Stage != o.Stage || r.Kind != o.Kind || r.Outcome != o.Outcome ||
			packed.Key(r.Key) != o.Key || r.Value != value || revision != o.Revision || version != o.Version || created != o.Created || r.Plain() != (o.Txn == nil) || r != packed.Row(i) {
			t.Fatalf("row %d is %+v of %s", i, r, o)
		}
	}
	if n != len(h.Ops) {
		t.Errorf("%d rows of %d operations", n, len(h.Ops))
	}
	for _, of := range []*History{h, packed} {
		n = 0
		for i, o := range of.In(Final) {
			if n++; !reflect.DeepEqual(*o, h.Ops[i]) || o.Stage != Final {
				t.Fatalf("operation %d is %s", i, o)
			}
		}
		if n != len(h.Ops)/4 {
			t.Errorf("%d operations of one stage in four", n)
		}
	}
}
