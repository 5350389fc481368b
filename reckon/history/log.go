package history

import (
	"io"
	"iter"
	"math"
	"time"
)

// A Log holds operations in a third of the memory of a slice, without pointers for the garbage collector to follow. A
// History keeps its operations either in Log or in Ops. Its methods Add, Each, At and Len work with both.
type Log struct {
	rows     [][]Row   // blocks
	overflow [][]Op    // blocks of the operations that do not fit into a Row
	names    nameTable // hosts and errors
	keys     stringTable
	// Values are interned too, so that a read can be matched to its write without comparing strings.
	values                  stringTable
	rowCount, overflowCount int // the number of operations in rows and in overflow

	unobserved int // operations with Unobserved set
}

// A Row is the packed form of an operation in a Log. It has the most used fields; History.At returns the rest. Keys and
// values are numbers from 1; 0 is "".
type Row struct {
	Due, Call, Return                          time.Duration
	Key, Value                                 uint32
	process, revision, store, created, version uint32 // with isOverflow, process is an index into Log.overflow
	client, member, via, err                   uint16 // numbers in Log.names
	Stage                                      Stage
	Kind                                       Kind
	Outcome                                    Outcome
	flags                                      uint8
}

// The bits of Row.flags.
const (
	isSerializable = 1 << iota
	isUnobserved
	isDelete
	isOverflow
	isWrote
	isNoLease
	isAnswered
)

// Latency returns the operation's [Op.Latency].
func (r *Row) Latency() time.Duration { return r.Return - r.Due }

// Serializable, Unobserved and Delete return the operation's fields of those names.
func (r *Row) Serializable() bool { return r.flags&isSerializable != 0 }
func (r *Row) Unobserved() bool   { return r.flags&isUnobserved != 0 }
func (r *Row) Delete() bool       { return r.flags&isDelete != 0 }

// Wrote, NoLease and Answered return the operation's [Op.Wrote], [Op.NoLease] and [Op.Answered].
func (r *Row) Wrote() bool    { return r.flags&isWrote != 0 }
func (r *Row) NoLease() bool  { return r.flags&isNoLease != 0 }
func (r *Row) Answered() bool { return r.flags&isAnswered != 0 }

// Plain reports whether the operation is a simple read or write of one key, without a transaction, lease or lock.
func (r *Row) Plain() bool { return r.flags&isOverflow == 0 }

const logBlock = 1 << 12 // operations

// Add appends the operation.
func (l *Log) Add(o *Op) { l.add(o, o.Wrote()) }

// AddBrief appends the operation without its key, value, transaction and lease. They take memory, and no statistic or
// figure needs them.
func (l *Log) AddBrief(o *Op) {
	brief := *o
	brief.Key = ""
	brief.Value = ""
	brief.Txn = nil
	brief.Lease = 0
	brief.TTL = 0
	if o.Verb != KeepAlive && o.Verb != Revoke {
		brief.Verb = Data
	}
	l.add(&brief, o.Wrote())
}

func (l *Log) add(o *Op, wrote bool) {
	r := Row{
		Due: o.Due, Call: o.Call, Return: o.Return, Key: l.keys.intern(o.Key), Value: l.values.intern(o.Value),
		Stage: o.Stage, Kind: o.Kind, Outcome: o.Outcome,
	}
	if o.Serializable {
		r.flags |= isSerializable
	}
	if o.Unobserved {
		r.flags |= isUnobserved
		l.unobserved++
	}
	if o.Delete {
		r.flags |= isDelete
	}
	if wrote {
		r.flags |= isWrote
	}
	if o.NoLease() {
		r.flags |= isNoLease
	}
	if o.Answered() {
		r.flags |= isAnswered
	}
	if !l.pack(o, &r) {
		r.flags |= isOverflow
		r.process = uint32(l.overflowCount)
		l.overflow = appendBlock(l.overflow, *o)
		l.overflowCount++
	}
	l.rows = appendBlock(l.rows, r)
	l.rowCount++
}

// appendBlock appends to the last block, or to a new one if that is full. The first block grows on demand, because
// most histories are short.
func appendBlock[T any](blocks [][]T, x T) [][]T {
	if n := len(blocks); n == 0 {
		blocks = append(blocks, nil)
	} else if len(blocks[n-1]) == logBlock {
		blocks = append(blocks, make([]T, 0, logBlock))
	}
	last := &blocks[len(blocks)-1]
	*last = append(*last, x)
	return blocks
}

// pack puts the operation's remaining fields into the row, and reports whether they all fit.
func (l *Log) pack(o *Op, r *Row) bool {
	usesLease := o.Verb != Data || o.Lease != 0 || o.TTL != 0 || o.Lapsed != 0
	usesLock := o.Lock != "" || o.LockMissed || o.Paused != 0 || o.Waited != 0 || o.Queued != 0
	if o.Txn != nil || usesLease || usesLock {
		return false
	}
	client := l.names.intern(o.Client)
	member := l.names.intern(o.Member)
	via := l.names.intern(o.Via)
	err := l.names.intern(o.Error)
	if max(client, member, via, err) > math.MaxUint16 {
		return false
	}
	r.client = uint16(client)
	r.member = uint16(member)
	r.via = uint16(via)
	r.err = uint16(err)
	r.process = uint32(o.Process)
	r.version = uint32(o.Version)
	r.revision = uint32(o.Revision)
	r.store = uint32(o.Store)
	r.created = uint32(o.Created)
	revisionsFit := int64(r.revision) == o.Revision && int64(r.store) == o.Store && int64(r.created) == o.Created
	return revisionsFit && int(r.process) == o.Process && int64(r.version) == o.Version
}

func (l *Log) row(i int) *Row { return &l.rows[i/logBlock][i%logBlock] }

// overflowOp returns the full operation of a row that has isOverflow set.
func (l *Log) overflowOp(r *Row) *Op { return &l.overflow[r.process/logBlock][r.process%logBlock] }

// read sets o to the i-th operation.
func (l *Log) read(i int, o *Op) {
	r := l.row(i)
	if r.flags&isOverflow != 0 {
		*o = *l.overflowOp(r)
		return
	}
	*o = Op{
		Stage: r.Stage, Kind: r.Kind, Outcome: r.Outcome,
		Serializable: r.Serializable(), Unobserved: r.Unobserved(), Delete: r.Delete(),
		Client: l.names.lookup(uint32(r.client)), Member: l.names.lookup(uint32(r.member)),
		Via: l.names.lookup(uint32(r.via)), Error: l.names.lookup(uint32(r.err)),
		Process: int(r.process), Key: l.keys.lookup(r.Key), Value: l.values.lookup(r.Value),
		Due: r.Due, Call: r.Call, Return: r.Return,
		Revision: int64(r.revision), Store: int64(r.store), Created: int64(r.created), Version: int64(r.version),
	}
}

// nameTable interns a small set of strings as numbers; "" is 0.
type nameTable struct {
	all     []string
	numbers map[string]uint32
}

func (n *nameTable) intern(s string) uint32 {
	if s == "" {
		return 0
	}
	const scanned = 4 // most names are one of a few hosts, which a scan finds faster than the map
	for i, known := range n.all[:min(len(n.all), scanned)] {
		if s == known {
			return uint32(i + 1)
		}
	}
	i, known := n.numbers[s]
	if !known {
		if n.numbers == nil {
			n.numbers = map[string]uint32{}
		}
		n.all = append(n.all, s)
		i = uint32(len(n.all))
		n.numbers[s] = i
	}
	return i
}

func (n *nameTable) lookup(i uint32) string {
	if i == 0 {
		return ""
	}
	return n.all[i-1]
}

// ReadLog is ReadOps into a Log.
func ReadLog(r io.Reader) (l *Log, cut bool, err error) {
	l = &Log{}
	var spare [][]Op // blocks that have been packed and can be reused
	allocate := func(n int) []Op {
		for len(spare) > 0 {
			last := spare[len(spare)-1]
			if spare = spare[:len(spare)-1]; cap(last) >= n {
				return last[:0]
			}
		}
		return emptySlice[Op](n + n/8)
	}
	cut, err = decodeBlocks(r, newOpDecoder, allocate, func(block []Op) error {
		for i := range block {
			l.Add(&block[i])
		}
		spare = append(spare, block)
		return nil
	})
	return l, cut, err
}

// Add appends the operation to the Log, or to Ops where there is none.
func (h *History) Add(o Op) {
	if h.Log != nil {
		h.Log.Add(&o)
		return
	}
	h.Ops = append(h.Ops, o)
}

// Len returns how many operations there are.
func (h *History) Len() int {
	if h.Log != nil {
		return h.Log.rowCount
	}
	return len(h.Ops)
}

// At returns the i-th operation.
func (h *History) At(i int) (o Op) {
	if h.Log == nil {
		return h.Ops[i]
	}
	h.Log.read(i, &o)
	return o
}

// Rows yields the operations of a packed history as rows, with their indexes. It is several times faster than Each.
func (h *History) Rows() iter.Seq2[int, *Row] {
	return func(yield func(int, *Row) bool) {
		i := 0
		for _, block := range h.Log.rows {
			for j := range block {
				if !yield(i, &block[j]) {
					return
				}
				i++
			}
		}
	}
}

// In is Each for the operations of one stage.
func (h *History) In(stage Stage) iter.Seq2[int, *Op] {
	return func(yield func(int, *Op) bool) {
		if h.Log == nil {
			for i, o := range h.Each() {
				if o.Stage == stage && !yield(i, o) {
					return
				}
			}
			return
		}
		var o Op
		for i, r := range h.Rows() {
			if r.Stage != stage {
				continue
			}
			h.Log.read(i, &o)
			if !yield(i, &o) {
				return
			}
		}
	}
}

// Row returns the i-th operation of a packed history.
func (h *History) Row(i int) *Row { return h.Log.row(i) }

// Revisions returns the Revision, Version and Created of the i-th operation of a packed history.
func (h *History) Revisions(i int) (revision, version, created int64) {
	r := h.Log.row(i)
	if r.flags&isOverflow != 0 {
		o := h.Log.overflowOp(r)
		return o.Revision, o.Version, o.Created
	}
	return int64(r.revision), int64(r.version), int64(r.created)
}

// Hosts returns the Client and Via of the i-th operation of a packed history.
func (h *History) Hosts(i int) (client, via string) {
	r := h.Log.row(i)
	if r.flags&isOverflow != 0 {
		o := h.Log.overflowOp(r)
		return o.Client, o.Via
	}
	return h.Log.names.lookup(uint32(r.client)), h.Log.names.lookup(uint32(r.via))
}

// Keys and Values return the number of distinct keys and values in a packed history, including "".
func (h *History) Keys() int   { return len(h.Log.keys.offsets) + 1 }
func (h *History) Values() int { return len(h.Log.values.offsets) + 1 }

// Key and Value return the key or value with the number.
func (h *History) Key(n uint32) string   { return h.Log.keys.lookup(n) }
func (h *History) Value(n uint32) string { return h.Log.values.lookup(n) }

// KeyNumber and ValueNumber return the number of a key or value, and whether a packed history has it.
func (h *History) KeyNumber(key string) (n uint32, known bool)     { return h.Log.keys.find(key) }
func (h *History) ValueNumber(value string) (n uint32, known bool) { return h.Log.values.find(value) }

// Packed returns the history with all of its operations in a Log.
func (h *History) Packed() *History {
	if h.Log != nil {
		return h
	}
	packed := *h
	packed.Log = &Log{}
	packed.Ops = nil
	for i := range h.Ops {
		packed.Log.Add(&h.Ops[i])
	}
	return &packed
}

// Each yields the operations with their indexes. The next iteration may overwrite the Op, so copy it or call At to keep
// it.
func (h *History) Each() iter.Seq2[int, *Op] {
	return func(yield func(int, *Op) bool) {
		if h.Log == nil {
			for i := range h.Ops {
				if !yield(i, &h.Ops[i]) {
					return
				}
			}
			return
		}
		var o Op
		for i := range h.Log.rowCount {
			h.Log.read(i, &o)
			if !yield(i, &o) {
				return
			}
		}
	}
}

// Unpacked returns the history with all of its operations in Ops.
func (h *History) Unpacked() *History {
	if h.Log == nil {
		return h
	}
	whole := *h
	whole.Log, whole.Ops = nil, make([]Op, h.Log.rowCount)
	for i := range whole.Ops {
		h.Log.read(i, &whole.Ops[i])
	}
	return &whole
}
