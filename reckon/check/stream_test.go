package check

import (
	"bufio"
	"encoding/json"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// onDisk is a recording of operations and changes in files, of a run that came to its end.
type onDisk struct {
	ops, changes string
	err          error
}

func (d *onDisk) Ops() iter.Seq2[int32, *history.Op] {
	return func(yield func(int32, *history.Op) bool) {
		i := int32(-1)
		for o := range read(d, d.ops, func(f *os.File, do func(*history.Op) error) (bool, error) { return history.EachOp(f, do) }) {
			if i++; !yield(i, o) {
				return
			}
		}
	}
}

func (d *onDisk) Changes() iter.Seq[*history.Change] {
	return read(d, d.changes, func(f *os.File, do func(*history.Change) error) (bool, error) { return history.EachLine(f, do) })
}

func (*onDisk) Notices() iter.Seq[*history.Notice] { return func(func(*history.Notice) bool) {} }
func (*onDisk) Events() []history.Event            { return []history.Event{history.NewPhase("done")} }
func (d *onDisk) Err() error                       { return d.err }

func read[T any](d *onDisk, path string, each func(*os.File, func(*T) error) (bool, error)) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		f, err := os.Open(path)
		if err != nil {
			d.err = err
			return
		}
		defer f.Close()
		if _, err := each(f, func(t *T) error {
			if !yield(t) {
				return os.ErrClosed
			}
			return nil
		}); err != nil && err != os.ErrClosed {
			d.err = err
		}
	}
}

// recordCopies writes a history so many times, one after the other: each copy has keys and values of its
// own, and goes on with times and revisions where the last one ended.
func recordCopies(tb testing.TB, h *history.History, copies int) *onDisk {
	tb.Helper()
	dir := tb.TempDir()
	d := &onDisk{ops: filepath.Join(dir, "ops.jsonl"), changes: filepath.Join(dir, "changes.jsonl")}
	ops, endOps := create(tb, d.ops)
	changes, endChanges := create(tb, d.changes)
	span := h.Ops[len(h.Ops)-1].Return + time.Second
	revisions := h.Changes[len(h.Changes)-1].Revision - 1
	var line []byte
	for n := range copies {
		m := mover{prefix: fmt.Sprintf("%d-", n), revision: int64(n) * revisions}
		for i := range h.Ops {
			o := m.op(h.Ops[i])
			o.Process += n * len(h.Ops)
			o.Call = o.Call + time.Duration(n)*span
			o.Return = o.Return + time.Duration(n)*span
			line = append(o.AppendJSON(line[:0]), '\n')
			_, _ = ops.Write(line) // Flush returns the error
		}
		for _, c := range h.Changes {
			c.Key = m.name(c.Key)
			c.Value = m.name(c.Value)
			c.Revision = m.at(c.Revision)
			c.Created = m.at(c.Created)
			b, err := json.Marshal(c)
			require.NoError(tb, err)
			_, _ = changes.Write(append(b, '\n'))
		}
	}
	endOps()
	endChanges()
	return d
}

func create(tb testing.TB, path string) (w *bufio.Writer, end func()) {
	f, err := os.Create(path)
	require.NoError(tb, err)
	w = bufio.NewWriterSize(f, 1<<20)
	return w, func() {
		require.NoError(tb, w.Flush())
		f.Close()
	}
}

// A mover gives names another beginning, and shifts revisions.
type mover struct {
	prefix   string
	revision int64
}

func (m mover) name(s string) string {
	if s == "" {
		return ""
	}
	return m.prefix + s
}

func (m mover) at(revision int64) int64 {
	if revision == 0 {
		return 0
	}
	return revision + m.revision
}

func (m mover) op(o history.Op) history.Op {
	o.Key = m.name(o.Key)
	o.Value = m.name(o.Value)
	o.Revision = m.at(o.Revision)
	o.Store = m.at(o.Store)
	o.Created = m.at(o.Created)
	if o.Txn == nil {
		return o
	}
	t := history.Txn{Held: o.Txn.Held}
	for _, c := range o.Txn.If {
		c.Key = m.name(c.Key)
		t.If = append(t.If, c)
	}
	t.Then = m.actions(o.Txn.Then)
	t.Else = m.actions(o.Txn.Else)
	for _, a := range o.Txn.Answers {
		b := history.Answer{Count: a.Count}
		for _, kv := range a.Keys {
			kv.Key = m.name(kv.Key)
			kv.Value = m.name(kv.Value)
			kv.Created = m.at(kv.Created)
			kv.Modified = m.at(kv.Modified)
			b.Keys = append(b.Keys, kv)
		}
		t.Answers = append(t.Answers, b)
	}
	o.Txn = &t
	return o
}

func (m mover) actions(all []history.Action) (moved []history.Action) {
	for _, a := range all {
		a.Key = m.name(a.Key)
		a.Value = m.name(a.Value)
		moved = append(moved, a)
	}
	return moved
}

// streamLoad has operations of all kinds, some of unknown outcome.
var streamLoad = mixed{groups: 20, keys: 10, latency: 20 * time.Millisecond, gap: 50 * time.Microsecond, unknown: 5, account: true}

// A recording in files is judged as one in memory, also where it is many blocks long.
func TestRecordingInFiles(t *testing.T) {
	l := streamLoad
	l.ops = 5000
	d := recordCopies(t, l.history(1), 5)
	r, whole := RevisionsOf(d)
	assert.Equal(t, Valid, r.Verdict, "%v", r)
	if assert.True(t, whole, "%v", r) {
		assert.NoError(t, d.Err(), "%v", r)
	}
	require.NoError(t, os.Remove(d.ops))
	if r, _ := RevisionsOf(d); r.Verdict != Unknown {
		t.Errorf("without its operations: %v", r)
	}
}

// BenchmarkStream judges recordings of a million operations, also on hot keys and with many writes of
// unknown outcome, and of ten million, which are read from their files as reckon check --stream does.
// MB is the most memory that the process held. porcupine-ops is how many operations of the same load
// porcupine decides in ten seconds: at any time some 200 are under way, which it tries in all orders.
func BenchmarkStream(b *testing.B) {
	hot := streamLoad
	unknown := streamLoad
	hot.hot = true
	unknown.unknown = 20
	for _, c := range testenv.Few(1, []struct {
		name     string
		load     mixed
		millions int
	}{{"uniform", streamLoad, 1}, {"hot", hot, 1}, {"unknown", unknown, 1}, {"uniform", streamLoad, 10}}) {
		b.Run(fmt.Sprintf("%s/ops=%d000000", c.name, c.millions), func(b *testing.B) {
			c.load.ops = testenv.Sized(100_000, 1000)
			d := recordCopies(b, c.load.history(1), 10*c.millions)
			defer debug.SetGCPercent(debug.SetGCPercent(400)) // as the command does
			debug.FreeOSMemory()
			peak := watch()
			for b.Loop() {
				if r, whole := RevisionsOf(d); r.Verdict != Valid || !whole {
					b.Fatal(r)
				}
			}
			b.ReportMetric(peak()/1e6, "MB")
			if c.millions == 1 {
				b.ReportMetric(float64(decidedByPorcupine(c.load, 10*time.Second)), "porcupine-ops")
			}
		})
	}
}

// decidedByPorcupine returns for how many operations of the load, doubled from ten, porcupine
// comes to an answer within the limit.
func decidedByPorcupine(l mixed, limit time.Duration) (decided int) {
	for l.ops = 10; l.ops <= 100_000 && porcupineSays(l.history(1), limit) != porcupine.Unknown; l.ops *= 2 {
		decided = l.ops
	}
	return decided
}
