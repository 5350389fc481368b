package client

import (
	"cmp"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// How locks are acquired (systems/etcd/lock.go, and etcd's client/v3/concurrency).
const (
	// lookAgain is how often a client that waits for a lock looks whether it is its turn. etcd's
	// recipe watches the key before its own instead.
	lookAgain = 50 * time.Millisecond
)

// A holder is a client that has a lock, or waits for one.
type holder struct {
	client  *Client
	task    *loop.Coroutine
	lease   int64
	key     string
	created int64
	queued  time.Duration // when it found the lock taken; 0 if it did not
	until   time.Duration // when the whole operation times out
	via     string        // the member that did not grant its lease, or take its key
	paused  bool
	gone    bool
}

// doUnderLock carries out the operation while it holds the lock, by etcd's recipe: a lease, a key of its
// own under the lock's name, and the oldest key holds the lock.
func (c *Client) doUnderLock(op history.Op, only int, done func(history.Op)) {
	called := c.loop.Now()
	c.locks++
	c.ids++
	h := &holder{client: c, lease: int64(c.host+1)<<40 | int64(c.ids), until: called + c.timeout}
	h.key = fmt.Sprintf("%s/%x", op.Lock, h.lease)
	c.loop.Go("lock "+h.key, func(task *loop.Coroutine) {
		h.task = task
		end := func(op history.Op) {
			op.Call = called
			c.locks--
			done(op)
			h.release()
		}
		err := h.acquire(op.Lock)
		if h.paused = err == "" && op.Paused > 0; h.paused { // as a process that stands still
			h.queued = cmp.Or(h.queued, c.loop.Now())
			task.WaitUntil(min(c.loop.Now()+op.Paused, h.until))
			if c.loop.Now() >= h.until {
				err = timedOut
			}
		}
		if h.queued > 0 {
			op.Queued, op.Waited = h.queued-called, c.loop.Now()-h.queued
		}
		if err != "" {
			op.Outcome = history.Failed
			op.Error = fmt.Sprintf("never sent: the lock %s was not acquired: %s", op.Lock, err)
			if op.LockMissed = !h.paused; h.paused {
				op.Error = fmt.Sprintf("never sent: paused with the lock %s: %s", op.Lock, err)
			}
			op.Return = c.loop.Now()
			op.Via = h.via
			end(op)
			return
		}
		if op.Txn != nil {
			t := op.Txn.Request()
			t.If = append([]history.Compare{{Key: h.key, What: history.CreatedOf, Is: "=", Number: h.created}}, t.If...)
			op.Txn = t
		}
		op.Lock = ""
		c.doUntil(h.until, op, only, func(op history.Op) {
			op.Lock = h.key
			end(op)
		})
	})
}

// ask carries out an operation of the recipe, which is not recorded.
func (h *holder) ask(op history.Op) history.Op {
	var got *history.Op
	h.client.doUntil(h.until, op, -1, func(op history.Op) { got = &op })
	h.task.Await(2*h.client.timeout, func() bool { return got != nil })
	return *got // every operation ends within its timeout
}

const timedOut = "context deadline exceeded"

// acquire waits for the lock until the operation times out. It returns why it did not get it; "" where it did.
func (h *holder) acquire(lock string) string {
	if got := h.ask(history.Op{Kind: history.Write, Verb: history.Grant, Lease: h.lease, TTL: check.LockTTL}); got.Outcome != history.OK {
		h.via = got.Via
		return got.Error
	}
	h.keepAlive()
	enter := history.Op{Kind: history.Write, Txn: &history.Txn{
		If:   []history.Compare{{Key: h.key, What: history.CreatedOf, Is: "="}},
		Then: []history.Action{{Do: history.Put, Key: h.key, Lease: h.lease}},
	}}
	if got := h.ask(enter); got.Outcome != history.OK {
		h.via = got.Via
		return got.Error
	}
	for h.client.loop.Now() < h.until {
		got := h.ask(history.Op{Txn: &history.Txn{Then: []history.Action{{Do: history.Get, Key: lock + "/", Prefix: true}}}})
		if got.Outcome == history.OK {
			first := history.KV{}
			own := history.KV{}
			for _, kv := range got.Txn.Answers[0].Keys {
				if first.Created == 0 || kv.Created < first.Created {
					first = kv
				}
				if kv.Key == h.key {
					own = kv
				}
			}
			h.created = own.Created
			switch h.key {
			case first.Key:
				return ""
			case own.Key:
				h.queued = cmp.Or(h.queued, h.client.loop.Now())
			default:
				return "mutex: session is expired"
			}
		}
		h.task.WaitUntil(h.client.loop.Now() + lookAgain)
	}
	return timedOut
}

// keepAlive renews the lease three times in its time to live, until the holder has gone or stands
// still.
func (h *holder) keepAlive() {
	c := h.client
	c.loop.After(check.LockTTL*time.Second/3, loop.Label{Kind: loop.Timer, Subject: c.host, Content: uint64(h.lease)}, func() {
		if h.gone || h.paused {
			return
		}
		c.do(history.Op{Kind: history.Write, Verb: history.KeepAlive, Lease: h.lease}, -1, func(history.Op) {})
		h.keepAlive()
	})
}

// release deletes the key, with its lease. If that fails the lease expires.
func (h *holder) release() {
	h.gone = true
	h.client.do(history.Op{Kind: history.Write, Verb: history.Revoke, Lease: h.lease}, -1, func(history.Op) {})
}
