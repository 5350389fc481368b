package etcdmodel

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"iter"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The code in kv*.go is the state of a simulated etcd: keys with revisions, versions and leases, ranges and
// transactions, at present and in the past, as mvcc and the lessor keep them. It is a state machine: what it holds
// follows from the commands that it was given, in their order.

// firstRevision is the empty store's; the first change makes the next.
const firstRevision = 1

// Errors of etcd's, in its words.
var (
	errCompacted     = errors.New("etcdserver: mvcc: required revision has been compacted")
	errFuture        = errors.New("etcdserver: mvcc: required revision is a future revision")
	errLeaseNotFound = errors.New("etcdserver: requested lease not found")
	errLeaseExists   = errors.New("etcdserver: lease already exists")
	errSnapshot      = errors.New("snapshot: not what a store wrote")
)

// A kv is one member's state.
type kv struct {
	tape      *Tape
	past      int // how many of the tape's changes are this store's past
	revision  int64
	compacted int64
	leases    map[int64]int64 // time to live in seconds, by the lease's number
	granted   uint64          // hash of the leases
}

// newKV makes an empty store whose past is on the tape.
func newKV(t *Tape) *kv { return &kv{tape: t, revision: firstRevision} }

// Revision returns that of the last change.
func (k *kv) Revision() int64 { return k.revision }

// Bytes returns how large the store's past is.
func (k *kv) Bytes() int { return k.tape.before(k.past).end }

// ChangesHash returns the hash of all changes of keys. Unlike Hash, it is the same wherever the revision is, because
// grants and compactions get no revision.
func (k *kv) ChangesHash() uint64 { return k.tape.before(k.past).hash }

// Hash returns the hash of all of the state.
func (k *kv) Hash() uint64 {
	return k.ChangesHash() ^ k.granted ^ uint64(k.compacted)*0xff51afd7ed558ccd
}

// Put gives the key a value, and returns the revision. A lease that does not exist is an error.
func (k *kv) Put(key, value []byte, lease int64) (int64, error) {
	if err := k.checkLease(lease); err != nil {
		return 0, err
	}
	k.revision++
	advance(k, key, value, lease, false)
	return k.revision, nil
}

func (k *kv) checkLease(lease int64) error {
	if _, ok := k.leases[lease]; lease != 0 && !ok {
		return errLeaseNotFound
	}
	return nil
}

// advance adds a change at the present revision.
func advance[T string | []byte](s *kv, key, value T, lease int64, deleted bool) {
	t := s.tape
	next := appendChange(t.next[:0], key, value, lease, deleted, t.before(s.past).revision == s.revision)
	if s.past < len(t.changes) { // which is usual: another member was here before
		if t.changes[s.past].revision == s.revision && bytes.Equal(t.encoding(s.past), next) {
			t.next = next
			s.past++
			return
		}
		s.tape = t.fork(s.past)
	}
	s.tape.next = next
	s.tape.add(string(key), s.revision, deleted)
	s.past++
}

// Get returns the key as it is now; its Version is 0 where it does not exist.
func (k *kv) Get(key string) history.KV { return k.get(key, k.past) }

func (k *kv) get(key string, bound int) history.KV {
	i := k.tape.last(key, bound)
	if i < 0 || k.tape.changes[i].version == 0 {
		return history.KV{Key: key}
	}
	c := &k.tape.changes[i]
	_, value, lease := k.tape.read(i)
	return history.KV{Key: key, Value: string(value), Created: c.created, Modified: c.revision, Version: c.version, Lease: lease}
}

// keys lists those that the action is about and that exist, in order.
func (k *kv) keys(a *history.Action, bound int) (all []history.KV) {
	if !a.Prefix {
		if kv := k.get(a.Key, bound); kv.Version > 0 {
			all = append(all, kv)
		}
		return all
	}
	for _, key := range k.tape.candidates(a.Key, a.Start, bound) {
		if kv := k.get(key, bound); kv.Version > 0 {
			all = append(all, kv)
		}
	}
	return all
}

// Range carries out an action that reads.
func (k *kv) Range(a *history.Action) (history.Answer, error) {
	bound := k.past
	if a.At > 0 {
		switch {
		case a.At > k.revision:
			return history.Answer{}, errFuture
		case a.At < k.compacted:
			return history.Answer{}, errCompacted
		}
		bound = k.tape.bound(a.At, k.past)
	}
	all := k.keys(a, bound)
	answer := history.Answer{Keys: all, Count: int64(len(all))}
	if a.Limit > 0 && answer.Count > a.Limit {
		answer.Keys = all[:a.Limit]
	}
	return answer, nil
}

// Txn carries out a transaction: all of it at one revision. changed reports whether it changed
// anything. With an error it changed nothing.
func (k *kv) Txn(t *history.Txn) (held bool, answers []history.Answer, changed bool, err error) {
	held = !slices.ContainsFunc(t.If, func(c history.Compare) bool { return !k.holds(&c) })
	actions := t.Else
	if held {
		actions = t.Then
	}
	for i := range actions { // etcd checks before it writes, too (txn.checkTxn...)
		a := &actions[i]
		if a.Do == history.Put {
			if err == nil {
				err = k.checkLease(a.Lease)
			}
		} else if a.Do == history.Get {
			_, wrong := k.Range(a)
			err = cmp.Or(err, wrong)
		}
	}
	if err != nil {
		return held, nil, false, err
	}
	k.revision++ // what it writes has this one
	for i := range actions {
		a := &actions[i]
		switch a.Do {
		case history.Put:
			advance(k, a.Key, a.Value, a.Lease, false)
			answers = append(answers, history.Answer{})
			changed = true
		case history.Delete:
			n := k.remove(k.keys(a, k.past))
			answers = append(answers, history.Answer{Count: n})
			changed = changed || n > 0
		default:
			answer, _ := k.Range(a) // checked above
			answers = append(answers, answer)
		}
	}
	if !changed {
		k.revision--
	}
	return held, answers, changed, nil
}

// remove deletes the keys at the present revision.
func (k *kv) remove(all []history.KV) int64 {
	for _, kv := range all {
		advance(k, kv.Key, "", 0, true)
	}
	return int64(len(all))
}

// holds reports whether the comparison does.
func (k *kv) holds(c *history.Compare) bool {
	if c.Prefix {
		one := *c
		one.Prefix = false
		all := k.keys(&history.Action{Key: c.Key, Prefix: true}, k.past)
		for _, kv := range all {
			if one.Key = kv.Key; !k.holds(&one) {
				return false
			}
		}
		return len(all) > 0 || k.holds(&one)
	}
	kv := k.Get(c.Key)
	order := 0
	switch c.What {
	case history.ValueOf:
		if kv.Version == 0 {
			return false
		}
		order = strings.Compare(kv.Value, c.Value)
	case history.VersionOf:
		order = cmp.Compare(kv.Version, c.Number)
	case history.CreatedOf:
		order = cmp.Compare(kv.Created, c.Number)
	default:
		order = cmp.Compare(kv.Modified, c.Number)
	}
	switch c.Is {
	case "=":
		return order == 0
	case "!=":
		return order != 0
	case "<":
		return order < 0
	}
	return order > 0
}

// Compact has the store forget what was before the revision: it answers no more questions about it.
func (k *kv) Compact(revision int64) error {
	switch {
	case revision <= k.compacted:
		return errCompacted
	case revision > k.revision:
		return errFuture
	}
	k.compacted = revision
	return nil
}

// Since returns the changes of the matching keys from the revision on, in order. A revision that was
// compacted is an error.
func (k *kv) Since(revision int64, key string, prefix bool) (all []history.Change, err error) {
	if revision < k.compacted {
		return nil, errCompacted
	}
	for i := k.tape.bound(revision-1, k.past); i < k.past; i++ {
		if got, _, _ := k.tape.read(i); string(got) == key || prefix && strings.HasPrefix(string(got), key) {
			all = append(all, k.tape.record(i))
		}
	}
	return all, nil
}

// Compacted returns the oldest revision that the store answers questions about.
func (k *kv) Compacted() int64 { return k.compacted }

// record returns the i-th change as histories have it.
func (t *Tape) record(i int) history.Change {
	c := &t.changes[i]
	key, value, _ := t.read(i)
	return history.Change{
		Revision: c.revision, Version: c.version, Created: c.created, Key: string(key), Value: history.Abridge(string(value)), Deleted: c.version == 0,
	}
}

// Changes returns the store's past for the record.
func (k *kv) Changes(member string) iter.Seq[history.Change] {
	return func(yield func(history.Change) bool) {
		for i := range k.past {
			c := k.tape.record(i)
			c.Member = member
			if !yield(c) {
				return
			}
		}
	}
}

// Snapshot returns the state as Restore reads it: its past, from which most else follows. The bytes
// are not changed by anybody.
func (k *kv) Snapshot() []byte {
	end := k.Bytes()
	b := k.tape.encoded[:end:end]
	if k.compacted > 0 {
		b = binary.AppendVarint(append(b, compactedRecord), k.compacted)
	}
	for _, id := range slices.Sorted(maps.Keys(k.leases)) {
		b = binary.AppendVarint(binary.AppendVarint(append(b, leaseRecord), id), k.leases[id])
	}
	return b
}

// restoreKV makes a store of a snapshot, on the tape.
func restoreKV(t *Tape, b []byte) (*kv, error) {
	s := newKV(t)
	if len(b) <= len(t.encoded) && bytes.Equal(b, t.encoded[:len(b)]) { // which is usual
		n := sort.Search(len(t.changes), func(i int) bool { return t.changes[i].end >= len(b) })
		if len(b) == 0 {
			return s, nil
		}
		if t.changes[n].end == len(b) {
			s.past = n + 1
			s.revision = t.changes[n].revision
			return s, nil
		}
	}
	r := reader{b: b}
	for len(r.b) > 0 && !r.bad {
		s.read(&r)
	}
	if r.bad {
		return nil, errSnapshot
	}
	return s, nil
}

// read reads a record of a snapshot.
func (k *kv) read(r *reader) {
	kind := r.b[0]
	r.b = r.b[1:]
	switch kind {
	case putRecord, putRecord | sameRevision, deleteRecord, deleteRecord | sameRevision:
		key := r.text()
		value := ""
		lease := int64(0)
		deleted := kind&deleteRecord != 0
		if !deleted {
			value = r.text()
			lease = r.number()
		}
		if kind&sameRevision == 0 {
			k.revision++
		}
		if !r.bad {
			advance(k, key, value, lease, deleted)
		}
	case compactedRecord:
		k.compacted = r.number()
	case leaseRecord:
		id := r.number()
		ttl := r.number()
		if k.leases[id] != 0 {
			r.bad = true
			return
		}
		k.grant(id, ttl)
	default:
		r.bad = true
	}
}

// A reader reads numbers and texts from the front of b. Once something is not there it is bad.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) number() int64 {
	v, n := binary.Varint(r.b)
	if n <= 0 {
		r.bad = true
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) text() string { return string(r.bytes()) }

func (r *reader) bytes() []byte {
	n, size := binary.Uvarint(r.b)
	if size <= 0 || uint64(len(r.b)-size) < n {
		r.bad = true
		return nil
	}
	t := r.b[size : size+int(n)]
	r.b = r.b[size+int(n):]
	return t
}
