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
func (l *wal) lockDir() error {
	f, err := os.OpenFile(filepath.Join(l.o.Dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	if err := lockFile(f); err != nil {
		f.Close()
		return fmt.Errorf("open log %s: another process uses it", l.o.Dir)
	}
	l.lock = f
	return nil
}

// Submit queues a record. Run confirms it.
func (l *wal) Submit(id uint64, data []byte) {
	l.mu.Lock()
	l.queue = append(l.queue, record{id, data})
	l.mu.Unlock()
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// Discard drops what is queued and not being written.
func (l *wal) Discard() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = nil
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
func (l *wal) Run(ev walEvents) error {
	ticker := time.NewTicker(syncInterval)
	defer ticker.Stop()
	for {
		l.mu.Lock()
		batch := l.queue
		l.queue = nil
		closed := l.closed
		l.mu.Unlock()
		if len(batch) > 0 {
			if err := l.commit(batch, ev); err != nil {
				return err
			}
			if l.o.Durability == WALSync && len(batch) >= busyBatchSize {
				time.Sleep(commitDelay)
			}
			continue
		}
		if closed {
			return l.finish()
		}
		select {
		case <-l.wake:
		case <-ticker.C:
			if err := l.syncIfDirty(); err != nil {
				return err
			}
		}
	}
}

// commit writes a batch, and begins a snapshot when one is due.
func (l *wal) commit(batch []record, ev walEvents) error {
	l.buffer = l.buffer[:0]
	for _, r := range batch {
		l.buffer = WALAppendFrame(l.buffer, r.data)
	}
	if _, err := l.file.WriteAt(l.buffer, l.size); err != nil {
		if terr := l.file.Truncate(l.size); terr != nil {
			return fmt.Errorf("%w: write: %w; cut off what was written: %w", errWALFatal, err, terr)
		}
		ev.Failed(err)
		return nil
	}
	if l.o.Durability == WALSync {
		if err := syncData(l.file); err != nil {
			return fmt.Errorf("%w: sync: %w", errWALFatal, err)
		}
	}
	l.dirty = l.o.Durability == WALInterval
	l.size += int64(len(l.buffer))
	l.sinceSnapshot += int64(len(l.buffer))
	if cap(l.buffer) > 16<<20 {
		l.buffer = nil
	}
	ev.Written(batch[len(batch)-1].id)
	if l.sinceSnapshot >= l.o.Compact && l.snapshotIdle() {
		return l.snapshot(ev)
	}
	return nil
}

// syncIfDirty carries out the syncs of the durability Interval.
func (l *wal) syncIfDirty() error {
	if !l.dirty {
		return nil
	}
	l.dirty = false
	if err := syncData(l.file); err != nil {
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	return nil
}

func (l *wal) snapshotIdle() bool {
	select {
	case <-l.snapshotDone:
		return true
	default:
		return false
	}
}

// Close has Run write what was submitted and return.
func (l *wal) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

func (l *wal) finish() error {
	<-l.snapshotDone
	defer l.lock.Close()
	if err := syncData(l.file); err != nil {
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	return l.file.Close()
}

// snapshot begins the next segment, and writes the state before it to a snapshot file in the background.
func (l *wal) snapshot(ev walEvents) error {
	old, number := l.file, l.number+1
	if err := syncData(old); err != nil { // first, because only the last segment may have a torn end
		return fmt.Errorf("%w: sync: %w", errWALFatal, err)
	}
	if err := l.startSegment(number); err != nil {
		l.o.Logf("begin a segment: %v; the log goes on growing", err)
		l.sinceSnapshot = 0
		return nil
	}
	old.Close()
	l.sinceSnapshot = 0
	l.snapshotDone = make(chan struct{})
	state := ev.Snapshot()
	go func(done chan struct{}) {
		defer close(done)
		if err := writeSnapshot(l.o, number, state); err != nil {
			l.o.Logf("write a snapshot: %v; the log goes on growing", err)
			return
		}
		if err := removeObsolete(l.o.Dir, number); err != nil {
			l.o.Logf("remove old segments: %v", err)
		}
	}(l.snapshotDone)
	return nil
}

// startSegment makes a new segment the open one.
func (l *wal) startSegment(number uint64) error {
	f, err := os.OpenFile(filepath.Join(l.o.Dir, logName(number)), os.O_CREATE|os.O_RDWR|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	head := walHeader(l.o.Cluster)
	if _, err := f.Write(head); err != nil {
		return errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	if err := errors.Join(syncData(f), files.Sync(l.o.Dir)); err != nil {
		return errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	l.file, l.number, l.size = f, number, int64(len(head))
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
