package workloads

import (
	"fmt"
	"iter"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "mixed",
		Doc: "gets, puts, deletes, ranges (also of the past), compare-and-swaps and transactions, at a fixed " +
			"rate; judged by the store's revisions",
		New: func(fs *pflag.FlagSet) reckon.Workload { return newMixed(fs, "m") },
	})
}

// mixed sends all kinds of key-value operations. Its arrivals, keys and values are those of uniform. Keys form groups
// of ten for ranges and transactions: "m3/7" is key 7 of group 3.
type mixed struct {
	*Uniform
	prefix            string // of all keys and values: those of other workloads have another
	compareAllPercent int    // percent of the operations that compare every key first
}

func newMixed(fs *pflag.FlagSet, prefix string) *mixed {
	m := &mixed{Uniform: BindUniform(fs), prefix: prefix}
	fs.IntVar(&m.compareAllPercent, "compare-all", 0,
		"percent of the operations that compare the versions of all keys before they read or write one: with "+
			"thousands of keys, each keeps a member busy for milliseconds")
	return m
}

// groupSize is how many keys have a prefix in common.
const groupSize = 10

func (m *mixed) keyName(key int) string {
	return fmt.Sprintf("%s%d", m.groupPrefix(key), key%groupSize)
}
func (m *mixed) groupPrefix(key int) string { return fmt.Sprintf("%s%d/", m.prefix, key/groupSize) }

var _ reckon.Describer[reckon.WorkloadInfo] = (*mixed)(nil)

func (m *mixed) Info() reckon.WorkloadInfo {
	info := m.Uniform.Info()
	info.Needs = []reckon.Feature{reckon.Transactions}
	return info
}

var _ reckon.Validator = (*mixed)(nil)

// Validate returns an error if the store lacks global revisions, or if the workload's settings are invalid.
func (m *mixed) Validate(s reckon.Setting) error {
	if s.Revisions != reckon.GlobalRevisions {
		return fmt.Errorf("needs a store with a store-wide revision, such as etcd")
	}
	if err := m.Uniform.Validate(s); err != nil {
		return err
	}
	if err := m.checkRequestSize(s, 2); err != nil {
		return err
	}
	if m.compareAllPercent < 0 || m.compareAllPercent > 100 {
		return fmt.Errorf("--compare-all %d: must be from 0 to 100", m.compareAllPercent)
	}
	return m.checkValueSize(m.uniqueValuesNeeded(s, 2), m.size-1)
}

// value returns the n-th unique value. The prefix keeps it distinct from the values of uniform.
func (m *mixed) value(n int) string { return m.prefix + UniqueValue(n, m.size-1) }

func (m *mixed) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for a := range m.arrivals(s, client, rng) {
			op := m.read(rng, a)
			if a.write {
				op = m.write(rng, a)
			}
			op.Stage = history.Load
			op.Due = a.due
			if !yield(op) {
				return
			}
		}
	}
}

// read returns a get of one key or, three times in ten, of a group. A get of a group may have a limit or a past
// revision.
func (m *mixed) read(rng *rand.Rand, a arrival) reckon.Op {
	if m.drawCompareAll(rng) {
		return reckon.Op{Txn: m.compareAllTxn(history.Action{Do: history.Get, Key: m.keyName(a.key)})}
	}
	chance := rng.IntN(10)
	if chance < 7 {
		return reckon.Op{Key: m.keyName(a.key), Serializable: chance == 0}
	}
	get := history.Action{Do: history.Get, Key: m.groupPrefix(a.key), Prefix: true}
	switch chance {
	case 7:
		get.Limit = 3
	case 8:
		get.At = history.LastSeen
	}
	return reckon.Op{Txn: &history.Txn{Then: []history.Action{get}}}
}

// write returns a put, or in half of the cases a deletion, a compare-and-swap or a transaction.
func (m *mixed) write(rng *rand.Rand, a arrival) reckon.Op {
	op := reckon.Op{Kind: history.Write}
	key := m.keyName(a.key)
	unique := m.preloadValueIndex(reckon.PreloadAttempts, 0) + 2*a.number // each arrival has two values
	put := history.Action{Do: history.Put, Key: key, Value: m.value(unique)}
	if m.drawCompareAll(rng) {
		op.Txn = m.compareAllTxn(put)
		return op
	}
	switch chance := rng.IntN(10); {
	case chance < 5:
		op.Key = key
		op.Value = put.Value
	case chance < 6:
		op.Key = key
		op.Delete = true
	case chance < 8: // compare-and-swap on the revision last seen; reads the key if that fails
		op.Txn = &history.Txn{
			If:   []history.Compare{{Key: key, What: history.ModifiedOf, Is: "=", Number: history.LastSeen}},
			Then: []history.Action{put}, Else: []history.Action{{Do: history.Get, Key: key}},
		}
	default: // reads the group, and changes two of its keys
		other := a.key - a.key%groupSize + (a.key+1+rng.IntN(groupSize-1))%groupSize
		second := history.Action{Do: history.Put, Key: m.keyName(other), Value: m.value(unique + 1)}
		if chance == 9 {
			second = history.Action{Do: history.Delete, Key: second.Key}
		}
		op.Txn = &history.Txn{Then: []history.Action{{Do: history.Get, Key: m.groupPrefix(a.key), Prefix: true}, put, second}}
	}
	return op
}

func (m *mixed) drawCompareAll(rng *rand.Rand) bool {
	return m.compareAllPercent > 0 && rng.IntN(100) < m.compareAllPercent
}

// compareAllTxn returns the action as a transaction with a condition on every key.
func (m *mixed) compareAllTxn(a history.Action) *history.Txn {
	allExist := history.Compare{Key: m.prefix, Prefix: true, What: history.VersionOf, Is: ">"}
	return &history.Txn{If: []history.Compare{allExist}, Then: []history.Action{a}}
}

var _ reckon.Preloader = (*mixed)(nil)

// Preload writes every key once; clients share the keys.
func (m *mixed) Preload(s reckon.Setting, client, attempt int) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for key := client; key <= m.maxKey; key += len(s.Clients) {
			value := m.value(m.preloadValueIndex(attempt, key))
			if !yield(reckon.Op{Stage: history.Preload, Kind: history.Write, Key: m.keyName(key), Value: value}) {
				return
			}
		}
	}
}

var _ reckon.FinalReader = (*mixed)(nil)

// Final reads every key.
func (m *mixed) Final(reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for key := range m.maxKey + 1 {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: m.keyName(key)}) {
				return
			}
		}
	}
}

// Checks verify that replicas agree, and that the store's revisions explain every response.
func (m *mixed) Checks(s reckon.Setting) []reckon.Check {
	all := []reckon.Check{SharedCheck("revisions", check.Revisions)}
	if s.Shared { // the nodes' hashes also cover other users' data
		return all
	}
	replicas := ReplicasCheck(s)
	replicas.Whole = true
	return append([]reckon.Check{replicas}, all...)
}
