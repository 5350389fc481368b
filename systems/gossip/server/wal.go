package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// The code in wal*.go keeps records on disk: a log of segments, and snapshots that take the place of old ones.
//
// Records that were queued while the disk was busy are written and synced together (group commit).
// A record is in a frame of its length, its CRC32C, and itself. What a crash tore off the end of
// the last segment is cut, and kept beside it; damage anywhere else is an error.
//
// A directory holds log-N, the records since snap-N was begun, and belongs to one cluster and one
// process.

// WALDurability specifies how durable a record must be before it is confirmed.
type WALDurability string

const (
	WALSync     WALDurability = "sync"     // fdatasync: it survives a loss of power
	WALInterval WALDurability = "interval" // the page cache; synced every 100 ms: it survives the end of the process
	WALNone     WALDurability = "none"     // the page cache
)

// walDurabilities lists the valid values of Durability.
var walDurabilities = []string{string(WALSync), string(WALInterval), string(WALNone)}

// syncInterval is the time between two syncs with the durability Interval.
const syncInterval = 100 * time.Millisecond

// After a batch of at least busyBatchSize records, the log waits commitDelay to gather the next. With many writers,
// syncs of a few records each would otherwise take most of the time. PostgreSQL has commit_delay for this.
const (
	busyBatchSize = 4
	commitDelay   = 2 * time.Millisecond
)

// walOptions configure a log.
type walOptions struct {
	Dir        string
	Cluster    uint64 // the cluster whose data the log holds
	Durability WALDurability
	Compact    int64                            // bytes of log after which a snapshot takes its place; 64 MiB
	Logf       func(format string, args ...any) // for rare events
}

// errWALFatal means that the state of the disk is unknown: the process must end, and start again from
// what is there.
var errWALFatal = errors.New("disk failed")

// wal is an open log. Submit and Discard may be called at any time.
type wal struct {
	o    walOptions
	lock *os.File

	mu     sync.Mutex
	queue  []record
	wake   chan struct{}
	closed bool

	file          *os.File
	number        uint64 // of the open segment
	size          int64  // of it
	sinceSnapshot int64  // bytes since the last snapshot was begun
	buffer        []byte
	dirty         bool
	snapshotDone  chan struct{} // closed when no snapshot is being written
}

type record struct {
	id   uint64
	data []byte
}

// openWAL locks the directory for this process, creates it if necessary, and passes every record in it
// to load, in order.
func openWAL(o walOptions, load func(record []byte) error) (*wal, error) {
	if o.Compact == 0 {
		o.Compact = 64 << 20
	}
	if o.Logf == nil {
		o.Logf = func(string, ...any) {}
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("open log: %w", err)
	}
	l := &wal{o: o, wake: make(chan struct{}, 1), snapshotDone: make(chan struct{})}
	close(l.snapshotDone)
	if err := l.lockDir(); err != nil {
		return nil, err
	}
	if err := l.replay(load); err != nil {
		l.lock.Close()
		return nil, err
	}
	return l, nil
}

// lockDir locks the directory for this process.
func (w *wal) lockDir() error {
	f, err := os.OpenFile(filepath.Join(w.o.Dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	if err := lockFile(f); err != nil {
		f.Close()
		return fmt.Errorf("open log %s: another process uses it", w.o.Dir)
	}
	w.lock = f
	return nil
}

// Submit queues a record. Run confirms it.
func (w *wal) Submit(id uint64, data []byte) {
	w.mu.Lock()
	w.queue = append(w.queue, record{id, data})
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Discard drops what is queued and not being written.
func (w *wal) Discard() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = nil
}

// walEvents are what Run calls, one at a time.
type walEvents struct {
	// Written reports that the record and all before it are as durable as configured.
	Written func(id uint64)
	// Failed reports that nothing submitted since the last Written is on disk. It must call Discard.
	Failed func(err error)
	// Snapshot returns the state after the last Written, to be read later.
	Snapshot func() func(yield func(rec []byte) bool)
}

// Run writes what is submitted until Close, and then returns nil; any error is fatal to the server.
func (w *wal) Run(ev walEvents) error {
	ticker := time.NewTicker(syncInterval)
	defer ticker.Stop()
	for {
		w.mu.Lock()
		batch := w.queue
		w.queue = nil
		closed := w.closed
		w.mu.Unlock()
		if len(batch) > 0 {
			if err := w.commit(batch, ev); err != nil {
				return err
			}
			if w.o.Durability == WALSync && len(batch) >= busyBatchSize {
				time.Sleep(commitDelay)
			}
			continue
		}
		if closed {
			return w.finish()
		}
		select {
		case <-w.wake:
		case <-ticker.C:
			if err := w.syncIfDirty(); err != nil {
				return err
			}
		}
	}
}

// commit writes a batch, and begins a snapshot when one is due.
func (w *wal) commit(batch []record, ev walEvents) error {
	w.buffer = w.buffer[:0]
	for _, r := range batch {
		w.buffer = WALAppendFrame(w.buffer, r.data)
	}
	if _, err := w.file.WriteAt(w.buffer, w.size); err != nil {
		if terr := w.file.Truncate(w.size); terr != nil {
			return fmt.Errorf("%w: write: %w; cut off what was written: %w", errWALFatal, err, terr)
		}
		ev.Failed(err)
		return nil
	}
	if w.o.Durability == WALSync {
		if err := syncData(w.file); err != nil {
			return fmt.Errorf("%w: sync: %w", errWALFatal, err)
		}
	}
	w.dirty = w.o.Durability == WALInterval
	w.size += int64(len(w.buffer))
	w.sinceSnapshot += int64(len(w.buffer))
	if cap(w.buffer) > 16<<20 {
		w.buffer = nil
	}
	ev.Written(batch[len(batch)-1].id)
	if w.sinceSnapshot >= w.o.Compact && w.snapshotIdle() {
		return w.snapshot(ev)
	}
	return nil
}

// syncIfDirty carries out the syncs of the durability Interval.
func (w *wal) syncIfDirty() error {
	if !w.dirty {
		return nil
	}
	w.dirty = false
	if err := syncData(w.file); err != nil {
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	return nil
}

func (w *wal) snapshotIdle() bool {
	select {
	case <-w.snapshotDone:
		return true
	default:
		return false
	}
}

// Close has Run write what was submitted and return.
func (w *wal) Close() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *wal) finish() error {
	<-w.snapshotDone
	defer w.lock.Close()
	if err := syncData(w.file); err != nil {
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	return w.file.Close()
}

// snapshot begins the next segment, and writes the state before it to a snapshot file in the background.
func (w *wal) snapshot(ev walEvents) error {
	old := w.file
	number := w.number + 1
	if err := syncData(old); err != nil { // first, because only the last segment may have a torn end
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	if err := w.startSegment(number); err != nil {
		w.o.Logf("begin a segment: %v; the log goes on growing", err)
		w.sinceSnapshot = 0
		return nil
	}
	old.Close()
	w.sinceSnapshot = 0
	w.snapshotDone = make(chan struct{})
	state := ev.Snapshot()
	go func(done chan struct{}) {
		defer close(done)
		if err := writeSnapshot(w.o, number, state); err != nil {
			w.o.Logf("write a snapshot: %v; the log goes on growing", err)
			return
		}
		if err := removeObsolete(w.o.Dir, number); err != nil {
			w.o.Logf("remove old segments: %v", err)
		}
	}(w.snapshotDone)
	return nil
}

// startSegment makes a new segment the open one.
func (w *wal) startSegment(number uint64) error {
	f, err := os.OpenFile(filepath.Join(w.o.Dir, logName(number)), os.O_CREATE|os.O_RDWR|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	head := walHeader(w.o.Cluster)
	if _, err := f.Write(head); err != nil {
		return errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	if err := errors.Join(syncData(f), files.Sync(w.o.Dir)); err != nil {
		return errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	w.file = f
	w.number = number
	w.size = int64(len(head))
	return nil
}

// removeObsolete removes files that a snapshot has made obsolete.
func removeObsolete(dir string, number uint64) error {
	logs, snaps, err := listFiles(dir)
	if err != nil {
		return err
	}
	var failed error
	for _, n := range logs {
		if n < number {
			failed = errors.Join(failed, os.Remove(filepath.Join(dir, logName(n))))
		}
	}
	for _, n := range snaps {
		if n < number {
			failed = errors.Join(failed, os.Remove(filepath.Join(dir, snapName(n))))
		}
	}
	return failed
}

func logName(n uint64) string  { return fmt.Sprintf("log-%016x", n) }
func snapName(n uint64) string { return fmt.Sprintf("snap-%016x", n) }

// listFiles finds the segments and snapshots, in order.
func listFiles(dir string) (logs, snaps []uint64, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, e := range entries {
		var n uint64
		if k, _ := fmt.Sscanf(e.Name(), "log-%016x", &n); k == 1 && e.Name() == logName(n) {
			logs = append(logs, n)
		}
		if k, _ := fmt.Sscanf(e.Name(), "snap-%016x", &n); k == 1 && e.Name() == snapName(n) {
			snaps = append(snaps, n)
		}
	}
	slices.Sort(logs)
	slices.Sort(snaps)
	return logs, snaps, nil
}
