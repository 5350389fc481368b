package check

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// locking returns the history of one lock, after a fenced write by its first holder. Of the steps, +a is a's key that
// comes and -a one that goes; w:a is a write by a without a fence, f:a one with a fence, and r:a one that the fence
// refused. Each operation takes that long.
func locking(steps string, took time.Duration) *history.History {
	h := &history.History{}
	revision := int64(1)
	for n, step := range strings.Fields("+z f:z -z " + steps) {
		key := history.LockPrefix + "1/" + step[len(step)-1:]
		o := history.Op{Client: "c1", Process: n, Kind: history.Write, Lock: key, Outcome: history.OK, Return: took}
		if step[0] != 'w' {
			o.Txn = &history.Txn{}
		}
		if step[0] == 'r' {
			h.Ops = append(h.Ops, o)
			continue
		}
		revision++
		c := history.Change{Revision: revision, Key: key, Version: 1}
		switch step[0] {
		case '-':
			c.Deleted = true
			c.Version = 0
		case 'w', 'f':
			c.Key = "locked/1"
			o.Revision = revision
			h.Ops = append(h.Ops, o)
		}
		h.Changes = append(h.Changes, c)
	}
	return h
}

func TestLateWritesAreCounted(t *testing.T) {
	u := Lock(locking("+a +b w:a -a w:a w:b", LockTTL*time.Second)).Unfenced
	if assert.NotNil(t, u) {
		assert.Equal(t, Unfenced{Writes: 3, Late: 1}, *u)
	}
	if u := Lock(locking("+a w:a", LockTTL*time.Second)).Unfenced; u != nil {
		t.Errorf("%+v, though none was late", u)
	}
}

func TestLock(t *testing.T) {
	const brief, long = 1900 * time.Millisecond, LockTTL * time.Second
	for _, c := range []struct {
		steps  string
		took   time.Duration
		want   Verdict
		detail string
	}{
		{"+a +b w:a -a w:b", brief, Valid, "0 of 2 took effect too late"},
		{"+a +b w:b", long, Invalid, "held by the older key"},
		{"+a +b -b w:b", long, Invalid, "held by the older key"},
		{"+a +b f:b", long, Invalid, "as that of the lock's holder"},
		{"+a w:b +b", long, Invalid, "had never been in the lock"},
		{"+a +b -a w:a", long, Valid, "1 of 1 took effect too late"},
		{"+a +b -a w:a", brief, Invalid, "within its time to live"},
		{"+a -a r:a", long, Valid, "the fence refused 1 write"},
		{"+a -a r:a", brief, Invalid, "within its time to live"},
	} {
		r := Lock(locking(c.steps, c.took))
		assert.Equal(t, c.want, r.Verdict, "%s, in %v", c.steps, c.took)
		assert.Contains(t, r.Detail, c.detail, "%s, in %v", c.steps, c.took)
	}
}
