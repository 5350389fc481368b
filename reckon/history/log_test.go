package history

import (
	"math"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
	whole := h.Unpacked()
	if assert.Nil(t, whole.Log, "unpacked, it is another history") {
		assert.Equal(t, ops, whole.Ops, "unpacked, it is another history")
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
		got, known := w.find(word(i))
		require.Equal(t, word(i), w.lookup(uint32(i+1)), "i %d", i)
		require.Equal(t, uint32(i+1), got, "i %d", i)
		require.True(t, known, "i %d", i)
	}
	_, isKnown := w.find("none")
	assert.False(t, isKnown, "a word that was not added")
	assert.Zero(t, w.intern(""))
	assert.Empty(t, w.lookup(0))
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
		n++
		require.Equal(t, o.Due, r.Due, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Call, r.Call, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Return, r.Return, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Latency(), r.Latency(), "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Stage, r.Stage, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Kind, r.Kind, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Outcome, r.Outcome, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Key, packed.Key(r.Key), "row %d is %+v of %s", i, r, o)
		require.Equal(t, value, r.Value, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Revision, revision, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Version, version, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Created, created, "row %d is %+v of %s", i, r, o)
		require.Equal(t, o.Txn == nil, r.Plain(), "row %d is %+v of %s", i, r, o)
		require.Same(t, packed.Row(i), r, "row %d is %+v of %s", i, r, o)
	}
	if n != len(h.Ops) {
		t.Errorf("%d rows of %d operations", n, len(h.Ops))
	}
	for _, of := range []*History{h, packed} {
		n = 0
		for i, o := range of.In(Final) {
			n++
			require.Equal(t, h.Ops[i], *o, "operation %d is %s", i, o)
			require.Equal(t, Final, o.Stage, "operation %d is %s", i, o)
		}
		if n != len(h.Ops)/4 {
			t.Errorf("%d operations of one stage in four", n)
		}
	}
}
