package gossip

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
	"github.com/reckon-bench/reckon/systems/gossip/server"
)

// log keeps the member's records on the simulated disk, in one file of the server's frames. What
// is submitted while a sync is under way goes with the next.
type log struct {
	member *simulatedMember
	size   int
	base   int // size after the last snapshot
	queue  []core.Write
	busy   bool
}

const (
	dir      = "gossip"
	name     = dir + "/log"
	tempName = dir + "/log.new"
)

// open loads what is on the disk, and cuts off what a crash left incomplete. What a killed program
// wrote and did not sync can be read from the cache: it is synced before anything relies on it.
func (l *log) open(load func(record []byte) error) error {
	d := l.member.env.Disk()
	b, err := d.ReadFile(name)
	if errors.Is(err, disk.ErrNotExist) {
		b = nil
		err = d.Write(name, 0, nil, nil)
	}
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	validBytes, err := server.WALFrames(bytes.NewReader(b), load)
	if err != nil && !errors.Is(err, server.ErrWALDamaged) {
		return fmt.Errorf("open log at byte %d: %w", validBytes, err)
	}
	l.size = int(validBytes)
	if err := errors.Join(d.Truncate(name, l.size), d.SyncNow(name)); err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	d.SyncDirNow(dir)
	return nil
}

// write queues records.
func (l *log) write(records []core.Write) {
	l.queue = append(l.queue, records...)
	if !l.busy && len(l.queue) > 0 {
		l.commit()
	}
}

// commit writes what is queued, and confirms it once it is synced.
func (l *log) commit() {
	var b []byte
	var last uint64
	for _, w := range l.queue {
		b = server.WALAppendFrame(b, w.Record)
		last = w.ID
	}
	l.queue = nil
	l.busy = true
	m := l.member
	d := l.member.env.Disk()
	if err := d.Write(name, l.size, b, nil); err != nil {
		// Report the failure in a separate event, because the core is not reentrant.
		m.env.After(0, func() {
			l.queue = nil
			l.busy = false
			m.dispatch(m.core.Failed(m.now(), err))
		})
		return
	}
	d.Sync(name, m.env.Done(func(err error) {
		if err != nil {
			m.env.Exit(err) // what is on the disk is not known any more
			return
		}
		l.size += len(b)
		m.dispatch(m.core.Written(m.now(), last))
		l.next()
	}))
}

// next continues after a sync. It commits the queued records, or else writes a snapshot if one is due.
func (l *log) next() {
	l.busy = false
	switch {
	case len(l.queue) > 0:
		l.commit()
	case l.size-l.base > l.member.o.Compact:
		l.compact()
	}
}

// compact replaces the log by a snapshot. The new file is synced before it is renamed.
func (l *log) compact() {
	m := l.member
	d := l.member.env.Disk()
	var b []byte
	m.core.Snapshot()(func(record []byte) bool {
		b = server.WALAppendFrame(b, record)
		return true
	})
	_ = d.Truncate(tempName, 0) // a crash may have left one; mostly there is none
	if err := d.Write(tempName, 0, b, nil); err != nil {
		return // the disk is full: the log goes on growing
	}
	l.busy = true
	step := func(then func()) func(error) {
		return m.env.Done(func(err error) {
			if err != nil {
				m.env.Exit(err)
				return
			}
			then()
		})
	}
	d.Sync(tempName, step(func() {
		d.Rename(tempName, name, step(func() {
			d.SyncDir(dir, step(func() {
				l.size = len(b)
				l.base = len(b)
				l.next()
			}))
		}))
	}))
}
