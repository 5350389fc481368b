package etcdmodel

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
)

const (
	segmentDir  = "wal"
	snapshotDir = "snap"
)

// A walMark identifies the snapshot from which the log continues.
type walMark struct{ Index, Term uint64 }

// WALOptions configure how a log is kept. The defects are for planting: see model.go.
type WALOptions struct {
	SegmentSize int // bytes after which a new segment is begun; 64 KiB where it is 0
	// SkipDirSync leaves the directory unsynced after a new segment was renamed into place.
	SkipDirSync bool
	// SkipOpenSync does not sync what the log holds when it is opened.
	SkipOpenSync bool
	// SkipTerm writes no record where only the term changed.
	SkipTerm bool
}

func (o WALOptions) segmentSize() int {
	if o.SegmentSize == 0 {
		return 64 << 10
	}
	return o.SegmentSize
}

// A wal is an open write-ahead log. All of its requests run through one disk in order; done
// functions are called as events, with the first error of what was to be done.
type wal struct {
	disk    *disk.Disk
	options WALOptions
	segment string // the one that is written to
	number  uint64 // of it
	size    int
	lasts   []lastIndex // of earlier segments, oldest first
	last    uint64      // highest index written
	state   *raftpb.HardState
	mark    walMark
	buffer  []byte
	guard   func(func(error)) func(error)
	cutting bool
	waiting []func() // what is to be written to the new segment
}

type lastIndex struct {
	segment string
	index   uint64
}

func segmentName(n uint64) string { return fmt.Sprintf("%s/%016x.wal", segmentDir, n) }
func snapshotName(m walMark) string {
	return fmt.Sprintf("%s/%016x-%016x.snap", snapshotDir, m.Term, m.Index)
}

// snapshotMark returns the mark in the name of a snapshot; ok is false of what is being written.
func snapshotMark(name string) (m walMark, ok bool) {
	n, err := fmt.Sscanf(name, snapshotDir+"/%016x-%016x.snap", &m.Term, &m.Index)
	return m, n == 2 && err == nil && name == snapshotName(m)
}

func temporary(name string) string { return name + ".tmp" }

// createWAL makes a log that begins at First with the state. It is on the medium when Create returns,
// without virtual time passing. guard wraps each completion that the log waits for itself, so that
// none comes back to a program that has ended.
func createWAL(d *disk.Disk, st *raftpb.HardState, o WALOptions, guard func(func(error)) func(error)) (*wal, error) {
	l := &wal{disk: d, options: o, guard: guard, state: st, mark: walFirst, last: walFirst.Index, segment: segmentName(0)}
	b := appendState(appendMark(nil, walFirst), st)
	l.size = len(b)
	if err := d.Write(l.segment, 0, b, nil); err != nil {
		return nil, fmt.Errorf("create log: %w", err)
	}
	if err := d.SyncNow(l.segment); err != nil {
		return nil, fmt.Errorf("create log: %w", err)
	}
	d.SyncDirNow(segmentDir)
	return l, nil
}

// Append writes the state, unless it is empty or the same, and the entries, and begins a new
// segment where the present one is full. done is called once all of it may be relied on: at once
// where sync is false.
func (w *wal) Append(st *raftpb.HardState, entries []*raftpb.Entry, sync bool, done func(error)) {
	if w.cutting {
		w.waiting = append(w.waiting, func() { w.append(st, entries, sync, done) })
		return
	}
	w.append(st, entries, sync, done)
}

// whole runs f once no segment is being begun.
func (w *wal) whole(f func()) {
	if w.cutting {
		w.waiting = append(w.waiting, f)
		return
	}
	f()
}

func (w *wal) append(st *raftpb.HardState, entries []*raftpb.Entry, sync bool, done func(error)) {
	b := w.buffer[:0]
	for _, e := range entries {
		b = appendEntry(b, e)
		w.last = e.GetIndex()
	}
	if !raft.IsEmptyHardState(st) {
		onlyTerm := w.state.GetVote() == st.GetVote() || st.GetVote() == 0
		if !w.options.SkipTerm || !onlyTerm {
			b = appendState(b, st)
		}
		w.state = st
	}
	w.buffer = b
	err := w.write(b)
	switch {
	case err != nil:
		done(err)
	case w.size > w.options.segmentSize():
		w.cut(done)
	case sync:
		w.disk.Sync(w.segment, w.guard(done))
	default:
		done(nil)
	}
}

func (w *wal) write(b []byte) error {
	if len(b) == 0 {
		return nil
	}
	if err := w.disk.Write(w.segment, w.size, b, nil); err != nil {
		return fmt.Errorf("append to log: %w", err)
	}
	w.size += len(b)
	return nil
}

// cut begins a new segment: the old one is synced, and the new one synced under a temporary name
// before it gets its own.
func (w *wal) cut(done func(error)) {
	old := w.segment
	w.lasts = append(w.lasts, lastIndex{old, w.last})
	w.number++
	name := segmentName(w.number)
	head := appendState(appendMark(nil, w.mark), w.state)
	w.cutting = true
	finish := func(err error) {
		w.segment = name
		w.size = len(head)
		w.cutting = false
		done(err)
		waiting := w.waiting
		w.waiting = nil
		for _, f := range waiting {
			w.whole(f)
		}
	}
	chain(finish,
		func(then func(error)) { w.disk.Sync(old, w.guard(then)) },
		func(then func(error)) {
			if err := w.disk.Write(temporary(name), 0, head, nil); err != nil {
				then(err)
				return
			}
			w.disk.Sync(temporary(name), w.guard(then))
		},
		func(then func(error)) { w.disk.Rename(temporary(name), name, w.guard(then)) },
		func(then func(error)) {
			if w.options.SkipDirSync {
				then(nil)
				return
			}
			w.disk.SyncDir(segmentDir, w.guard(then))
		})
}

// chain runs the steps one after the other, until one fails.
func chain(done func(error), steps ...func(then func(error))) {
	if len(steps) == 0 {
		done(nil)
		return
	}
	steps[0](func(err error) {
		if err != nil {
			done(err)
			return
		}
		chain(done, steps[1:]...)
	})
}

// Save writes the snapshot to a file of its own, and then its mark to the log. done is called when
// both may be relied on.
func (w *wal) Save(m walMark, data []byte, done func(error)) {
	name := snapshotName(m)
	framed, start := begin(nil, snapshotRecord)
	framed = end(append(framed, data...), start)
	chain(done,
		func(then func(error)) {
			if err := w.disk.Write(temporary(name), 0, framed, nil); err != nil {
				then(err)
				return
			}
			w.disk.Sync(temporary(name), w.guard(then))
		},
		func(then func(error)) { w.disk.Rename(temporary(name), name, w.guard(then)) },
		func(then func(error)) { w.disk.SyncDir(snapshotDir, w.guard(then)) },
		func(then func(error)) {
			w.whole(func() {
				if m.Index > w.mark.Index { // one that was taken may have been overtaken by one that was installed
					w.mark = m
				}
				w.last = max(w.last, m.Index)
				if err := w.write(appendMark(nil, m)); err != nil {
					then(err)
					return
				}
				w.disk.Sync(w.segment, w.guard(then))
			})
		})
}

// Release removes segments whose entries all come before the index, and snapshots before the
// newest.
func (w *wal) Release(before uint64) error {
	for len(w.lasts) > 0 && w.lasts[0].index < before {
		if err := w.disk.Remove(w.lasts[0].segment); err != nil {
			return fmt.Errorf("release log: %w", err)
		}
		w.lasts = w.lasts[1:]
	}
	for _, name := range w.disk.List(snapshotDir) {
		if m, ok := snapshotMark(name); ok && m.Index < w.mark.Index {
			if err := w.disk.Remove(name); err != nil {
				return fmt.Errorf("release log: %w", err)
			}
		}
	}
	return nil
}
