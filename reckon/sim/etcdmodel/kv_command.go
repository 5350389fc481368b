package etcdmodel

import (
	"encoding/binary"
	"encoding/json"
	"errors"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A command is anything that changes a store, apart from the write of one key.
type command struct {
	Txn     *history.Txn `json:",omitempty"`
	Verb    history.Verb `json:",omitempty"` // Grant and Revoke
	Lease   int64        `json:",omitempty"`
	TTL     int64        `json:",omitempty"`
	Delete  *string      `json:",omitempty"` // key
	Compact int64        `json:",omitempty"` // revision
}

// A result is what came of a command.
type result struct {
	Revision int64 // of the change; 0: there was none
	Held     bool
	Answers  []history.Answer
	Refused  error // in etcd's words; every member refuses alike
}

// What a log entry holds: the number of its request, a kind, and a write of one key or, more rarely, a
// Command.
const (
	putEntry     = 'p'
	commandEntry = 'j'
	entryHead    = 8 + 1
)

// errEntry is the error of an entry that holds no command.
var errEntry = errors.New("a log entry holds no command")

// encode returns the log entry of an operation that changes the store.
func encode(number uint64, op *history.Op) []byte {
	if op.Txn == nil && op.Verb == history.Data && !op.Delete {
		b := make([]byte, 0, entryHead+4+len(op.Key)+len(op.Value))
		b = append(binary.LittleEndian.AppendUint64(b, number), putEntry)
		b = binary.AppendVarint(b, op.Lease)
		b = binary.AppendUvarint(b, uint64(len(op.Key)))
		return append(append(b, op.Key...), op.Value...)
	}
	c := command{Txn: op.Txn, Verb: op.Verb, Lease: op.Lease, TTL: op.TTL}
	if op.Delete {
		c.Delete = &op.Key
	}
	return c.Encode(number)
}

// Encode returns the command's log entry.
func (c command) Encode(number uint64) []byte {
	text, err := json.Marshal(c)
	if err != nil {
		panic(err) // of plain values
	}
	return append(append(binary.LittleEndian.AppendUint64(nil, number), commandEntry), text...)
}

// Execute carries out what a log entry holds. An entry may be empty, as a new leader's first is; its
// number is 0. done is the command where it was one.
func (k *kv) Execute(entry []byte) (number uint64, done command, r result, err error) {
	if len(entry) == 0 {
		return 0, done, r, nil
	}
	if len(entry) < entryHead {
		return 0, done, r, errEntry
	}
	number = binary.LittleEndian.Uint64(entry)
	if entry[8] == putEntry {
		r, err = k.write(entry[entryHead:])
		return number, done, r, err
	}
	var c command // done would be allocated for every entry if it were decoded into
	if json.Unmarshal(entry[entryHead:], &c) != nil {
		return number, c, r, errEntry
	}
	return number, c, k.carryOut(&c), nil
}

// write carries out a write of one key.
func (k *kv) write(b []byte) (r result, err error) {
	lease, n := binary.Varint(b)
	if n <= 0 {
		return r, errEntry
	}
	length, m := binary.Uvarint(b[n:])
	b = b[n+max(m, 0):]
	if m <= 0 || uint64(len(b)) < length {
		return r, errEntry
	}
	r.Revision, r.Refused = k.Put(b[:length], b[length:], lease)
	return r, nil
}

func (k *kv) carryOut(c *command) (r result) {
	txn := c.Txn
	if c.Delete != nil {
		txn = &history.Txn{Then: []history.Action{{Do: history.Delete, Key: *c.Delete}}}
	}
	switch {
	case txn != nil:
		var changed bool
		if r.Held, r.Answers, changed, r.Refused = k.Txn(txn); changed {
			r.Revision = k.revision
		}
	case c.Verb == history.Grant:
		r.Refused = k.Grant(c.Lease, c.TTL)
	case c.Verb == history.Revoke:
		r.Refused = k.Revoke(c.Lease)
	case c.Compact > 0:
		r.Refused = k.Compact(c.Compact)
	}
	return r
}
