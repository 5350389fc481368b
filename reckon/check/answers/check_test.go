package answers

import (
	"bytes"
	"io"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A run is a record in memory.
type run struct {
	check.Recording
	changes []history.Change
	ops     []history.Op
	events  []history.Event // besides the one that says that the history is complete
	answers []Answer
	// ownClocks is true if the load's operations come from a client program.
	ownClocks bool
}

func (r *run) Err() error { return nil }

func (r *run) Events() []history.Event {
	if r.events != nil {
		return r.events
	}
	return []history.Event{history.NewCollected("n1", len(r.changes), 0)}
}

func (r *run) Changes() iter.Seq[*history.Change] {
	return func(yield func(*history.Change) bool) {
		for i := 0; i < len(r.changes) && yield(&r.changes[i]); i++ {
		}
	}
}

func (r *run) Ops() iter.Seq2[int32, *history.Op] {
	return func(yield func(int32, *history.Op) bool) {
		for i := 0; i < len(r.ops) && yield(int32(i), &r.ops[i]); i++ {
		}
	}
}

type buffer struct{ bytes.Buffer }

func (*buffer) Close() error { return nil }

// encode returns the run's answers as a file.
func (r *run) encode(t testing.TB) []byte {
	var file buffer
	recorder := NewRecorder(&file)
	for _, a := range r.answers {
		recorder.Add(a.Line())
	}
	require.NoError(t, recorder.Close())
	return file.Bytes()
}

func (r *run) checkFile(file []byte) (check.Result, bool) {
	each := func(do func(*Answer)) error { return Each(bytes.NewReader(file), do) }
	return Check(Input{Recording: r, Answers: each, OneClock: !r.ownClocks})
}

const (
	keyA = root + "a"
	keyB = root + "b"
	keyL = root + "leased"
)

var (
	allKeys = Range{Key: root, End: "/kibishii0"}
	// exampleHistory has a transaction, a change of the load, a deletion, and the end of a lease.
	exampleHistory = []history.Change{
		{Revision: 2, Key: keyL, Value: "c1", Version: 1, Created: 2},
		{Revision: 3, Key: keyB, Value: "b1", Version: 1, Created: 3},
		{Revision: 3, Key: keyA, Value: "a1", Version: 1, Created: 3},
		{Revision: 4, Key: "7", Value: "load", Version: 1, Created: 4},
		{Revision: 5, Key: keyA, Value: "a2", Version: 2, Created: 3},
		{Revision: 6, Key: keyB, Deleted: true},
		{Revision: 7, Key: keyL, Deleted: true},
	}
	l2, b3, a3, a5, b6, l7 = keyAt(0), keyAt(1), keyAt(2), keyAt(4), keyAt(5), keyAt(6)
)

func keyAt(i int) Key { return Key{Change: exampleHistory[i]} }

func at(second float64, a Answer) Answer {
	a.Client = "c1"
	a.Node = "n2"
	a.Return = time.Duration(second * float64(time.Second))
	if a.Call == 0 {
		a.Call = a.Return - time.Millisecond
	}
	return a
}

func read(second float64, store int64, r Range, keys ...Key) Answer {
	r.Keys = keys
	return at(second, Answer{Kind: Read, Store: store, Ranges: []Range{r}})
}

// onStream returns the answers as those of one stream.
func onStream(opened time.Duration, all ...Answer) []Answer {
	for i := range all {
		all[i].Call = opened
		all[i] = at(9, all[i])
	}
	return all
}

func created(store, since int64) Answer {
	r := allKeys
	r.Since = since
	return Answer{Kind: Created, Store: store, Ranges: []Range{r}}
}

func events(keys ...Key) Answer   { return Answer{Kind: Events, Keys: keys} }
func progress(store int64) Answer { return Answer{Kind: Progress, Watch: allWatches, Store: store} }

func edited(k Key, edit func(*Key)) Key {
	edit(&k)
	return k
}

func TestCheck(t *testing.T) {
	const disagree = " and the store's history disagree on key "
	keysOnly := allKeys
	old := allKeys
	recent := allKeys
	keysOnly.KeysOnly = true
	old.At = 3
	recent.Since = 5
	bare := func(k Key) Key { return edited(k, func(k *Key) { k.Value = "" }) }
	second := Answer{Kind: Created, Watch: 1, Store: 2, Ranges: []Range{{Key: keyL}}}
	grant := at(1, Answer{Kind: Renewed, Lease: 9, TTL: 5})
	renewal := at(3, Answer{Kind: Renewed, Lease: 9, TTL: 5, Call: 2 * time.Second})
	register := at(1.5, Answer{Kind: Wrote, Store: 2, Keys: []Key{edited(l2, func(k *Key) { k.Lease = 9 })}})
	seesEnd := func(second float64) Answer { return read(second, 7, allKeys, a5) }
	loadSawEnd := []history.Op{{Outcome: history.OK, Store: 7, Return: 4 * time.Second}}
	for _, tc := range []struct {
		name      string
		answers   []Answer
		ops       []history.Op
		ownClocks bool
		want      string // the brief; "" for valid
	}{
		{name: "a range", answers: []Answer{read(1, 5, allKeys, a5, b3, l2)}},
		{name: "keys only", answers: []Answer{read(1, 6, keysOnly, bare(a5), bare(l2))}},
		{name: "an old revision", answers: []Answer{read(1, 7, old, a3, b3, l2)}},
		{name: "a minimum revision", answers: []Answer{read(1, 5, recent, a5)}},
		{name: "a missing key", answers: []Answer{read(1, 6, Range{Key: keyB})}},
		{name: "beyond the history", answers: []Answer{read(1, 8, allKeys, b3)}},
		{
			name: "a short range", answers: []Answer{read(1, 5, allKeys, a5, b3)},
			want: "Wrong read: n2's answer" + disagree + keyL,
		},
		{
			name: "a deleted key", answers: []Answer{read(1, 6, keysOnly, bare(a5), bare(b3), bare(l2))},
			want: "Wrong read: n2's answer" + disagree + keyB,
		},
		{
			name: "an old value", answers: []Answer{read(1, 7, Range{Key: keyA}, a3)},
			want: "Wrong read: n2's answer" + disagree + keyA,
		},
		{
			name: "the wrong order", answers: []Answer{read(1, 5, allKeys, b3, a5, l2)},
			want: "Wrong read: n2 returned a range in the wrong order, at key " + keyA,
		},
		{name: "concurrent reads", answers: []Answer{seesEnd(2), read(2.001, 5, Range{Key: keyA}, a5)}},
		{
			name: "a stale read", answers: []Answer{seesEnd(2), read(2.501, 6, Range{Key: keyA}, a5)},
			want: "Stale read: n2 read key " + keyA + " at revision 6, 500 ms after a newer one was known",
		},
		{
			name: "stale after the load", answers: []Answer{read(4.501, 6, Range{Key: keyA}, a5)}, ops: loadSawEnd,
			want: "Stale read: n2 read key " + keyA + " at revision 6, 500 ms after a newer one was known",
		},
		{name: "another clock", answers: []Answer{read(5, 6, Range{Key: keyA}, a5)}, ops: loadSawEnd, ownClocks: true},
		{
			name: "a lost tail", answers: []Answer{read(1, 9, allKeys), seesEnd(1.501)},
			want: "Stale read: n2 read key /kibishii/ at revision 7, 500 ms after a newer one was known",
		},
		{
			name:    "a lost put",
			answers: []Answer{at(1, Answer{Kind: Wrote, Store: 4, Keys: []Key{{Key: keyA}}})},
			want:    "Durability violated: n2's answer" + disagree + keyA,
		},
		{
			name: "a revision that was taken", answers: []Answer{read(0.999, 2, allKeys, l2), register},
			want: "Durability violated: n2 acknowledged a write at revision 2, 500 ms after that revision was known",
		},

		{name: "a watch", answers: onStream(1, created(2, 0), events(b3, a3), progress(4), events(a5, b6), progress(6))},
		{name: "a watch of the past", answers: onStream(1, created(7, 5), events(a5), events(b6, l7))},
		{name: "watch-created", answers: onStream(1, created(5, 0), events(a5), events(b6))},
		{name: "a watch that ends early", answers: onStream(1, created(2, 0), events(b3, a3))},
		{name: "events beyond the history", answers: onStream(1, created(6, 0), progress(8))},
		{name: "a reopened watch", answers: slices.Concat(
			onStream(1, created(4, 0), events(a5)), onStream(2, created(4, 0), events(a5)))},
		{name: "two watches", answers: onStream(1, created(5, 0), second, Answer{Kind: Progress, Watch: 1, Store: 6})},
		{
			name: "the second watch is silent", answers: onStream(1, created(6, 0), second, events(l7), progress(7)),
			want: "Watch guarantee violated: n2's watch" + disagree + keyL,
		},
		{
			name: "a skipped event", answers: onStream(1, created(4, 0), events(b6)),
			want: "Watch guarantee violated: n2's watch" + disagree + keyA,
		},
		{
			name: "half of a transaction", answers: onStream(1, created(2, 0), events(a3)),
			want: "Watch guarantee violated: n2's watch" + disagree + keyB,
		},
		{
			name: "a deletion that the history lacks",
			answers: onStream(1, created(4, 0),
				events(edited(b6, func(k *Key) { k.Revision = 5 }), a5)),
			want: "Watch guarantee violated: n2's watch has a deletion of key " + keyB + " that the store's history lacks",
		},
		{
			name: "a transaction in another order", answers: onStream(1, created(2, 0), events(a3, b3)),
			want: "Watch guarantee violated: n2's watch" + disagree + keyB,
		},
		{
			name: "an early notice", answers: onStream(1, created(4, 0), progress(5)),
			want: "Watch guarantee violated: n2's watch" + disagree + keyA,
		},
		{
			name: "below its request", answers: onStream(1, created(7, 6), events(a5, b6)),
			want: "Watch guarantee violated: n2 delivered revision 5 of key " + keyA + " to a watch that was at revision 6",
		},
		{
			name: "a repeated event", answers: onStream(1, created(4, 0), events(a5), events(a5)),
			want: "Watch guarantee violated: n2 delivered revision 5 of key " + keyA + " to a watch that was at revision 6",
		},
		{
			name: "backwards", answers: onStream(1, created(4, 5), events(b6, a5)),
			want: "Watch guarantee violated: n2 delivered revision 5 of key " + keyA + " to a watch that was at revision 6",
		},

		{name: "a lease expires", answers: []Answer{grant, register, renewal, seesEnd(7)}},
		{name: "nobody sees the end", answers: []Answer{grant, register, renewal}},
		{name: "a revocation", answers: []Answer{grant, register, at(3, Answer{Kind: Revoking, Lease: 9}), seesEnd(4)}},
		{
			name: "a renewed lease ends", answers: []Answer{renewal, grant, register, seesEnd(6.9)},
			want: "Lease guarantee violated: key " + keyL + " was deleted 4.90 s after n2 renewed its lease for 5.00 s",
		},
		{
			name: "the load sees the end", answers: []Answer{grant, register, renewal}, ops: loadSawEnd,
			want: "Lease guarantee violated: key " + keyL + " was deleted 2.00 s after n2 renewed its lease for 5.00 s",
		},
		{
			name:    "a revocation after the end",
			answers: []Answer{grant, register, renewal, seesEnd(4), at(5, Answer{Kind: Revoking, Lease: 9})},
			want:    "Lease guarantee violated: key " + keyL + " was deleted 2.00 s after n2 renewed its lease for 5.00 s",
		},
		{
			name: "a renewal after the end", answers: []Answer{register, seesEnd(1.8), renewal},
			want: "Lease guarantee violated: key " + keyL + " was deleted 200 ms before n2 renewed its lease for 5.00 s",
		},
		{
			name:    "the earliest violation is named",
			answers: []Answer{grant, register, renewal, seesEnd(4), read(5, 7, allKeys)},
			want:    "Lease guarantee violated: key " + keyL + " was deleted 2.00 s after n2 renewed its lease for 5.00 s",
		},
	} {
		r := run{changes: exampleHistory, ops: tc.ops, ownClocks: tc.ownClocks}
		r.answers = append([]Answer{read(0.1, 1, allKeys)}, tc.answers...)
		got, applies := r.checkFile(r.encode(t))
		want := check.Valid
		if tc.want != "" {
			want = check.Invalid
		}
		assert.True(t, applies, "%s: %s", tc.name, got.Detail)
		assert.Equal(t, want, got.Verdict, "%s: %s", tc.name, got.Detail)
		assert.Equal(t, tc.want, got.Brief, "%s: %s", tc.name, got.Detail)
		if got.StaleRead != strings.HasPrefix(tc.want, "Stale read") {
			t.Errorf("%s: got StaleRead %t", tc.name, got.StaleRead)
		}
	}
}

func TestCheckIsLeftOutWithoutAWholeHistory(t *testing.T) {
	collected := history.NewCollected("n1", len(exampleHistory), 7)
	reversed := slices.Clone(exampleHistory)
	slices.Reverse(reversed)
	for name, r := range map[string]run{
		"not collected":   {changes: exampleHistory, events: []history.Event{}},
		"a lost line":     {changes: exampleHistory[1:], events: []history.Event{collected}},
		"a rebuild":       {changes: exampleHistory, events: []history.Event{{Kind: history.Salvaged}, collected}},
		"the wrong order": {changes: reversed},
	} {
		r.answers = []Answer{read(1, 5, allKeys)}
		if got, applies := r.checkFile(r.encode(t)); applies {
			t.Errorf("%s: got %v, want no result", name, got)
		}
	}
}

func TestADamagedRecordIsUnknown(t *testing.T) {
	r := run{changes: exampleHistory, answers: onStream(1, created(4, 0), events(a5), events(b6))}
	r.answers = append(r.answers, read(1, 1, allKeys))
	file := r.encode(t)
	lines := bytes.SplitAfter(file, []byte("\n"))
	without := func(i int) []byte { return bytes.Join(slices.Delete(slices.Clone(lines), i, i+1), nil) }
	for name, file := range map[string][]byte{
		"empty":            nil,
		"no first line":    without(0),
		"no second answer": without(2),
		"no last line":     without(len(lines) - 2),
		"a repeated line":  bytes.Join(slices.Insert(slices.Clone(lines), 2, lines[2]), nil),
		"cut off":          file[:len(file)-3],
		"no JSON":          bytes.Replace(file, []byte(`"events"`), []byte("events"), 1),
		"a newer format":   bytes.Replace(file, []byte(`"format":1`), []byte(`"format":2`), 1),
		"no answers":       new(run).encode(t),
	} {
		got, applies := r.checkFile(file)
		assert.True(t, applies, "%s: %v", name, got)
		assert.Equal(t, check.Unknown, got.Verdict, "%s: %v", name, got)
	}
	if got, _ := r.checkFile(file); got.Verdict != check.Valid {
		t.Errorf("the whole record: got %v, want valid", got)
	}
}

type fullDisk struct{ io.Closer }

func (fullDisk) Write([]byte) (int, error) { return 0, io.ErrShortWrite }

func TestRecorderReportsAFullDisk(t *testing.T) {
	if err := NewRecorder(fullDisk{new(buffer)}).Close(); err == nil {
		t.Error("got no error")
	}
}

func FuzzCheck(f *testing.F) {
	for seed := range uint64(3) {
		f.Add(randomRun(seed).encode(f))
	}
	r := randomRun(0)
	f.Fuzz(func(t *testing.T, file []byte) {
		if got, _ := r.checkFile(file); got.Detail == "" {
			t.Errorf("got %v without a reason", got)
		}
	})
}
