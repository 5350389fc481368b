package etcdmodel

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
)

// walContents is what a log holds.
type walContents struct {
	State    *raftpb.HardState
	Snapshot walMark
	Data     []byte          // of the snapshot; none at the log's first mark
	Entries  []*raftpb.Entry // after the snapshot
}

// errNoWAL means that there is no log on the disk.
var errNoWAL = errors.New("no log")

// openWAL reads the log and makes it ready to be appended to. A torn record at its end is cut off, as
// is the rest; damage, a missing segment, or a missing snapshot is an error.
func openWAL(d *disk.Disk, o WALOptions, guard func(func(error)) func(error)) (*wal, *walContents, error) {
	segments, err := readSegments(d)
	if err != nil {
		return nil, nil, err
	}
	var r walReader
	for i := range segments {
		if err := r.marks(&segments[i], i == len(segments)-1); err != nil {
			return nil, nil, fmt.Errorf("open log: %s at %d: %w", segments[i].name, segments[i].end, err)
		}
	}
	l := &wal{disk: d, options: o, guard: guard}
	for i, s := range segments {
		if err := r.entries(&s); err != nil {
			return nil, nil, fmt.Errorf("open log: %s: %w", s.name, err)
		}
		if i < len(segments)-1 {
			l.lasts = append(l.lasts, lastIndex{s.name, r.last})
		}
	}
	tail := segments[len(segments)-1]
	l.segment = tail.name
	l.number = tail.number
	l.size = tail.end
	if err := l.settle(len(tail.content)); err != nil {
		return nil, nil, fmt.Errorf("open log: %w", err)
	}
	c := r.contents
	if c.State == nil || c.Snapshot == (walMark{}) {
		return nil, nil, fmt.Errorf("open log: it has no head: %w", errTorn)
	}
	l.state = c.State
	l.mark = c.Snapshot
	l.last = max(r.last, c.Snapshot.Index)
	c.Data, err = readSnapshot(d, c.Snapshot)
	if err != nil {
		return nil, nil, err
	}
	return l, &c, nil
}

type segment struct {
	name    string
	number  uint64
	content []byte
	end     int // of the last good record
}

func readSegments(d *disk.Disk) (all []segment, err error) {
	for _, name := range d.List(segmentDir) {
		number, ok := segmentNumber(name)
		if !ok {
			continue // a temporary file that a crash left
		}
		s := segment{name: name, number: number}
		if n := len(all); n > 0 && s.number != all[n-1].number+1 {
			return nil, fmt.Errorf("open log: segment %d follows segment %d", s.number, all[n-1].number)
		}
		if s.content, err = d.ReadFile(name); err != nil {
			return nil, fmt.Errorf("open log: %w", err)
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		return nil, errNoWAL
	}
	return all, nil
}

// segmentNumber returns the number in the name of a segment.
func segmentNumber(name string) (n uint64, ok bool) {
	digits, ok := strings.CutSuffix(strings.TrimPrefix(name, segmentDir+"/"), ".wal")
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 16, 64)
	return n, err == nil
}

// settle cuts off what follows the last good record, and makes what was read durable. The program
// before may have been killed between a write and its sync: what it wrote is in the cache, can be
// read from there, and would be acknowledged without being written again.
func (w *wal) settle(size int) error {
	if size != w.size {
		if err := w.disk.Truncate(w.segment, w.size); err != nil {
			return err
		}
	}
	if w.options.SkipOpenSync {
		return nil
	}
	for _, s := range w.lasts {
		if err := w.disk.SyncNow(s.segment); err != nil {
			return err
		}
	}
	if err := w.disk.SyncNow(w.segment); err != nil {
		return err
	}
	w.disk.SyncDirNow(segmentDir)
	w.disk.SyncDirNow(snapshotDir)
	return nil
}

// walFirst is the mark of a new log, at which the state is empty.
var walFirst = walMark{Index: 1, Term: 1}

// readSnapshot reads the snapshot of the mark; the empty state has none.
func readSnapshot(d *disk.Disk, m walMark) ([]byte, error) {
	if m == walFirst {
		return nil, nil
	}
	content, err := d.ReadFile(snapshotName(m))
	if err != nil {
		return nil, fmt.Errorf("open log: %w", err)
	}
	_, data, _, err := next(content, 0)
	if err != nil {
		return nil, fmt.Errorf("open log: snapshot at %d: %w", m.Index, err)
	}
	return data, nil
}

// A walReader assembles a log's records in two passes, because the newest snapshot decides which
// entries count.
type walReader struct {
	contents walContents
	records  int // of entries, by the first pass
	slab     []entry
	last     uint64 // index of the entry that was read last
	atMark   uint64 // term of the log's entry where the snapshot ends, 0 where it is not known
}

// marks is the first pass: it finds the end of the segment and the newest snapshot.
func (r *walReader) marks(s *segment, tail bool) error {
	for {
		kind, payload, after, err := next(s.content, s.end)
		switch {
		case err == errEnd, err == errTorn && tail:
			return nil
		case err != nil:
			return err
		case kind == snapshotRecord:
			var m walMark
			if _, ok := uvarints(payload, &m.Index, &m.Term); !ok {
				return errDamage
			}
			if m.Index > r.contents.Snapshot.Index {
				r.contents.Snapshot = m
			}
		case kind == entryRecord:
			r.records++
		}
		s.end = after
	}
}

// entries is the second pass.
func (r *walReader) entries(s *segment) error {
	for at := 0; at < s.end; {
		kind, payload, after := again(s.content, at)
		if err := r.add(kind, payload); err != nil {
			return err
		}
		at = after
	}
	return nil
}

func (r *walReader) add(kind byte, payload []byte) error {
	c := &r.contents
	switch kind {
	case entryRecord:
		e, err := r.decode(payload)
		if err != nil {
			return err
		}
		return r.entry(e)
	case stateRecord:
		if c.State == nil { // of thousands of records one is kept, the last
			c.State = &raftpb.HardState{Term: new(uint64), Vote: new(uint64), Commit: new(uint64)}
		}
		if _, ok := uvarints(payload, c.State.Term, c.State.Vote, c.State.Commit); !ok {
			return errDamage
		}
	case snapshotRecord:
		var m walMark
		if _, ok := uvarints(payload, &m.Index, &m.Term); !ok {
			return errDamage
		}
		// A snapshot of another history than the log's replaces all of the log.
		if m == c.Snapshot && r.atMark != m.Term {
			c.Entries = nil
			r.atMark = m.Term
			r.last = m.Index
		}
	default:
		return errDamage
	}
	return nil
}

// An entry with what it refers to.
type entry struct {
	raftpb.Entry
	index, term uint64
	kind        raftpb.EntryType
}

// slabSize is how many entries are made at once: a boot reads thousands.
const slabSize = 64

// decode reads an entry. Its data is part of the payload, which nobody changes. The next takes its
// place unless it is kept.
func (r *walReader) decode(payload []byte) (*raftpb.Entry, error) {
	if len(r.slab) == 0 {
		r.slab = make([]entry, min(slabSize, r.records))
	}
	x := &r.slab[0]
	r.records--
	rest, ok := uvarints(payload, &x.index, &x.term)
	if !ok || len(rest) == 0 {
		return nil, errDamage
	}
	x.kind = raftpb.EntryType(rest[0])
	x.Index = &x.index
	x.Term = &x.term
	x.Type = &x.kind
	x.Data = nil
	if len(rest) > 1 {
		x.Data = rest[1:len(rest):len(rest)]
	}
	return &x.Entry, nil
}

// entry adds the entry in place of all from its index on. One that the snapshot covers is passed
// over.
func (r *walReader) entry(e *raftpb.Entry) error {
	c := &r.contents
	r.last = e.GetIndex()
	if r.last <= c.Snapshot.Index {
		c.Entries = nil
		if r.last == c.Snapshot.Index {
			r.atMark = e.GetTerm()
		} else {
			r.atMark = 0
		}
		return nil
	}
	at := int(r.last - c.Snapshot.Index - 1)
	if at > len(c.Entries) {
		return fmt.Errorf("entry %d follows entry %d: %w", r.last, c.Snapshot.Index+uint64(len(c.Entries)), errDamage)
	}
	if c.Entries == nil {
		c.Entries = make([]*raftpb.Entry, 0, r.records+1)
	}
	c.Entries = append(c.Entries[:at], e)
	r.slab = r.slab[1:]
	return nil
}
