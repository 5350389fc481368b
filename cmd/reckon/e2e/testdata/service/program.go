package main

import (
	"context"
	"log"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// A program has the steps of which the shapes are made.
type program struct {
	*clientv3.Client
	host string
}

var forever = context.Background()

func sleep(seconds int) { time.Sleep(time.Duration(seconds) * time.Second) }

func within(seconds int) context.Context {
	ctx, cancel := context.WithCancel(forever)
	time.AfterFunc(time.Duration(seconds)*time.Second, cancel)
	return ctx
}

func repeat(do func()) {
	for ; ; time.Sleep(retryDelay) {
		do()
	}
}

func repeatFor(seconds int, do func(context.Context)) {
	for ctx := within(seconds); ctx.Err() == nil; time.Sleep(retryDelay) {
		do(ctx)
	}
}

func (p program) node() string { return nodesDir + p.host }

// put writes the keys with a new lease. It returns NoLease if that fails.
func (p program) put(keys ...string) clientv3.LeaseID {
	lease, err := p.Grant(within(2), int64(*ttl))
	if err != nil {
		return clientv3.NoLease
	}
	for _, key := range keys {
		if _, err := p.Put(within(2), key, secret, clientv3.WithLease(lease.ID)); err != nil {
			return clientv3.NoLease
		}
	}
	return lease.ID
}

// hold keeps the keys until their lease or ctx ends. It reports whether it had them.
func (p program) hold(ctx context.Context, keys ...string) bool {
	id := p.put(keys...)
	if id == clientv3.NoLease {
		return false
	}
	if renewals, err := p.KeepAlive(ctx, id); err == nil {
		for range renewals {
		}
	}
	log.Print("no longer holds ", keys)
	p.Revoke(within(2), id)
	return true
}

func (p program) register(key string) { repeat(func() { p.hold(forever, key) }) }

// registerOnce returns when the first lease is lost.
func (p program) registerOnce(keys ...string) {
	for !p.hold(forever, keys...) {
		time.Sleep(retryDelay)
	}
}

// list reads the prefix until that succeeds, and returns the next revision.
func (p program) list(prefix string, options ...clientv3.OpOption) int64 {
	for ; ; time.Sleep(retryDelay) {
		if r, err := p.Get(within(2), prefix, append(options, clientv3.WithPrefix())...); err == nil {
			return r.Header.Revision + 1
		}
	}
}

// watch follows the prefix from the revision, where 0 is the present, until the watch ends.
func (p program) watch(ctx context.Context, prefix string, from int64, options ...clientv3.OpOption) {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	for r := range p.Watch(ctx, prefix, append(options, clientv3.WithPrefix(), clientv3.WithRev(from))...) {
		log.Printf("watch of %s: %d events, error %v", prefix, len(r.Events), r.Err())
	}
}

func (p program) followOnce(prefix string) { p.watch(forever, prefix, p.list(prefix)) }
func (p program) follow(prefix string)     { repeat(func() { p.followOnce(prefix) }) }

// whileLocked calls do if it gets the mutex. Closing the session releases that.
func (p program) whileLocked(name string, do func(*concurrency.Session)) {
	s, err := concurrency.NewSession(p.Client, concurrency.WithTTL(*ttl))
	if err != nil {
		return
	}
	defer s.Close()
	if concurrency.NewMutex(s, name).Lock(s.Ctx()) == nil {
		do(s)
	}
}

func (p program) lock(name string, seconds int) {
	p.whileLocked(name, func(*concurrency.Session) { sleep(seconds) })
}
