package etcdmodel

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

func put(t *testing.T, s *kv, key, value string, lease int64) int64 {
	t.Helper()
	at, err := s.Put([]byte(key), []byte(value), lease)
	require.NoError(t, err)
	return at
}

// fill does n random things to the store.
func fill(t *testing.T, s *kv, rng *rand.Rand, n int) {
	for i := range n {
		key := fmt.Sprint(rng.IntN(20))
		switch rng.IntN(8) {
		case 0:
			s.Txn(&history.Txn{Then: []history.Action{{Do: history.Delete, Key: key, Prefix: rng.IntN(5) == 0}}})
		case 1:
			id := int64(rng.IntN(5) + 1)
			if s.Grant(id, id) != nil {
				_ = s.Revoke(id) // it was there
			}
		case 2:
			s.Txn(&history.Txn{Then: []history.Action{{Do: history.Put, Key: key, Value: fmt.Sprint(i)}, {Do: history.Put, Key: key + "x", Value: "x"}}})
		default:
			lease := int64(0)
			if all := s.Leases(); len(all) > 0 && rng.IntN(2) == 0 {
				lease = all[0]
			}
			put(t, s, key, strings.Repeat("v", rng.IntN(100))+fmt.Sprint(i), lease)
		}
	}
}

// same compares two stores by all that they answer.
func same(t *testing.T, a, b *kv) {
	t.Helper()
	assert.Equal(t, b.Revision(), a.Revision())
	assert.Equal(t, b.Hash(), a.Hash())
	assert.True(t, slices.Equal(a.Leases(), b.Leases()))
	assert.Equal(t, b.Compacted(), a.Compacted())
	if !slices.Equal(slices.Collect(a.Changes("n1")), slices.Collect(b.Changes("n1"))) {
		t.Error("their pasts differ")
	}
	all := &history.Action{Do: history.Get, Prefix: true}
	x, _ := a.Range(all)
	y, _ := b.Range(all)
	if !slices.Equal(x.Keys, y.Keys) {
		t.Errorf("keys %v and %v", x, y)
	}
}

// A snapshot holds all of the state, whether or not the tape has it already.
func TestSnapshotsHoldTheState(t *testing.T) {
	tape := newTape()
	s := newKV(tape)
	fill(t, s, rand.New(rand.NewPCG(1, 2)), 500)
	require.NoError(t, s.Compact(s.Revision()-10))
	b := s.Snapshot()
	for _, on := range []*Tape{tape, newTape()} {
		r, err := restoreKV(on, b)
		require.NoError(t, err)
		same(t, s, r)
	}
	for _, cut := range []int{1, len(b) / 2, len(b) - 1} {
		if got, err := restoreKV(newTape(), b[:cut]); err == nil && got.Hash() == s.Hash() {
			t.Errorf("%d of %d bytes restore all of the state", cut, len(b))
		}
	}
}

// Stores on one tape are what they would be on tapes of their own, also where their pasts part.
func TestTheTapeIsOnlyShared(t *testing.T) {
	tape := newTape()
	one := newKV(tape)
	two := newKV(tape)
	alone := newKV(newTape())
	fill(t, one, rand.New(rand.NewPCG(3, 4)), 200)
	fill(t, two, rand.New(rand.NewPCG(3, 4)), 150)
	fill(t, alone, rand.New(rand.NewPCG(3, 4)), 150)
	same(t, two, alone)
	if one.tape != two.tape {
		t.Error("equal pasts are not shared")
	}
	put(t, two, "other", "than one's", 0)
	put(t, alone, "other", "than one's", 0)
	same(t, two, alone)
	fresh := newKV(newTape())
	fill(t, fresh, rand.New(rand.NewPCG(3, 4)), 200)
	same(t, one, fresh)
}

// States are equal exactly where the same writes made them, in the same order.
func TestHashesTellStatesApart(t *testing.T) {
	hash := func(writes ...string) uint64 {
		s := newKV(newTape())
		for _, w := range writes {
			k, v, _ := strings.Cut(w, "=")
			put(t, s, k, v, 0)
		}
		return s.Hash()
	}
	all := map[uint64]string{}
	for _, writes := range [][]string{{}, {"a=1"}, {"a=2"}, {"b=1"}, {"a=1", "b=2"}, {"b=2", "a=1"}, {"a=1", "a=1"}, {"1=a"}} {
		h := hash(writes...)
		if other, ok := all[h]; ok {
			t.Errorf("%v has the hash of %s", writes, other)
		}
		all[h] = fmt.Sprint(writes)
	}
}

func TestTransactions(t *testing.T) {
	s := newKV(newTape())
	put(t, s, "a", "1", 0) // revision 2
	put(t, s, "b", "1", 0)
	put(t, s, "a", "2", 0)
	get := func(a history.Action) string {
		a.Do = history.Get
		got, err := s.Range(&a)
		if err != nil {
			return err.Error()
		}
		return got.String()
	}
	swap := &history.Txn{
		If:   []history.Compare{{Key: "a", What: history.ModifiedOf, Is: "=", Number: 4}, {Key: "none", What: history.CreatedOf, Is: "=", Number: 0}},
		Then: []history.Action{{Do: history.Put, Key: "a", Value: "3"}, {Do: history.Delete, Key: "b"}, {Do: history.Get, Key: "", Prefix: true}},
		Else: []history.Action{{Do: history.Get, Key: "a"}},
	}
	held, answers, changed, err := s.Txn(swap)
	if assert.True(t, held, "swap") {
		assert.True(t, changed, "swap")
		if assert.NoError(t, err, "swap") {
			if assert.Len(t, answers, 3, "swap") {
				assert.Equal(t, int64(1), answers[1].Count, "swap")
				assert.Equal(t, "a=3", answers[2].String(), "swap")
				assert.Equal(t, int64(5), s.Revision(), "swap")
			}
		}
	}
	held, answers, changed, _ = s.Txn(swap)
	assert.False(t, held, "again")
	assert.False(t, changed, "again")
	assert.Equal(t, "a=3", answers[0].String(), "again")
	assert.Equal(t, int64(5), s.Revision(), "again")
	for _, c := range []struct {
		action history.Action
		want   string
	}{
		{history.Action{Key: "a", At: 3}, "a=1"},
		{history.Action{Prefix: true, At: 4}, "a=2 b=1"},
		{history.Action{Prefix: true, At: 4, Limit: 1}, "a=2 (2 in all)"},
		{history.Action{Prefix: true, Start: "b", At: 4}, "b=1"},
		{history.Action{Key: "a", At: 6}, errFuture.Error()},
	} {
		if got := get(c.action); got != c.want {
			t.Errorf("%v: %s, want %s", c.action, got, c.want)
		}
	}
	require.NoError(t, s.Compact(4))
	if got := get(history.Action{Key: "a", At: 3}); got != errCompacted.Error() {
		t.Errorf("compacted: %s", got)
	}
	if _, err := s.Since(3, "a", false); !errors.Is(err, errCompacted) {
		t.Errorf("watched from a compacted revision: %v", err)
	}
	all, err := s.Since(4, "", true)
	assert.NoError(t, err, "watched from revision 4")
	assert.Len(t, all, 3, "watched from revision 4")
}

func TestLeases(t *testing.T) {
	s := newKV(newTape())
	if _, err := s.Put([]byte("a"), nil, 7); !errors.Is(err, errLeaseNotFound) {
		t.Errorf("a key with a lease that is not there: %v", err)
	}
	require.NoError(t, errors.Join(s.Grant(7, 2), s.Grant(8, 5)))
	if err := s.Grant(7, 2); !errors.Is(err, errLeaseExists) {
		t.Errorf("granted twice: %v", err)
	}
	put(t, s, "a", "1", 7)
	put(t, s, "b", "1", 7)
	put(t, s, "b", "2", 0) // it is no longer the lease's
	err := s.Revoke(7)
	if assert.NoError(t, err, "revoked") {
		assert.Zero(t, s.Get("a").Version, "revoked")
		assert.Equal(t, "2", s.Get("b").Value, "revoked")
		assert.Equal(t, int64(5), s.Revision(), "revoked")
	}
	var l lessor
	l.Promote(s, 0, time.Second) // 8 lives until 6 s
	got := l.Expired(5 * time.Second)
	assert.Nil(t, got, "expired early")
	assert.True(t, l.Renew(8, 5, 5*time.Second), "expired early: %v", got)
	got = l.Expired(10 * time.Second)
	assert.Equal(t, []int64{8}, got, "expired")
	assert.False(t, l.Renew(8, 5, 10*time.Second), "expired: %v", got)
	if got := l.Expired(11 * time.Second); got != nil {
		t.Errorf("revoked again at once: %v", got)
	}
	if got := l.Expired(14 * time.Second); len(got) != 1 {
		t.Error("never revoked again")
	}
}

// TestManyLeases has as many leases end in each second after a new leader's first look as etcd lets end.
func TestManyLeases(t *testing.T) {
	s := newKV(newTape())
	const leases, ttl = 6000, 4
	for id := range int64(leases) {
		require.NoError(t, s.Grant(id+1, ttl))
	}
	var l lessor
	l.Promote(s, 0, time.Second)
	ended := 0
	for second := 1; second <= 20; second++ {
		now := 0
		for _, id := range l.Expired(time.Duration(second) * time.Second) {
			l.Forget(id)
			now++
		}
		ended += now
		assert.LessOrEqual(t, now, endsPerSecond+1, "%d leases ended in second %d", now, second)
		assert.False(t, second <= ttl && now > 0, "%d leases ended in second %d", now, second)
	}
	if ended != leases {
		t.Errorf("%d of %d leases ended", ended, leases)
	}
}

// A range looks at no key that was deleted before its revision, and finds those that were deleted after it.
func TestRangeSkipsDeletedKeys(t *testing.T) {
	s := newKV(newTape())
	var last int64
	for id := int64(1); id <= 100; id++ {
		require.NoError(t, s.Grant(id, 5))
		last = put(t, s, fmt.Sprint("lock/", id), "", id)
		require.NoError(t, s.Revoke(id))
	}
	if got := s.tape.candidates("lock/", "", s.past); len(got) > 0 {
		t.Errorf("a range of an empty store looks at %d keys", len(got))
	}
	got, err := s.Range(&history.Action{Key: "lock/", Prefix: true, At: last})
	if assert.NoError(t, err, "at revision %d", last) {
		if assert.Len(t, got.Keys, 1, "at revision %d", last) {
			assert.Equal(t, "lock/100", got.Keys[0].Key, "at revision %d", last)
		}
	}
}
