// Command services is seven small services on etcd, first written without knowledge of the drill's rules.
// Usage: svc -etcd ENDPOINTS [-bug NAME] registry|config|shard|cron|queue|ids|controller
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"log"
	"maps"
	mrand "math/rand/v2"
	"net"
	"net/http"
	"os/signal"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

var (
	endpoints = flag.String("etcd", "", "etcd's endpoints")
	bug       = flag.String("bug", "", "the bug to plant")
	listen    = flag.String("http", "", "where to serve /state")
	cli       *v3.Client
	me        = uuid()
)

func uuid() string {
	var b [16]byte
	rand.Read(b[:])
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

func hostPort() string {
	as, _ := net.InterfaceAddrs()
	for _, a := range as {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() {
			return fmt.Sprintf("%s:%d", n.IP, 30000+mrand.IntN(20000))
		}
	}
	return fmt.Sprintf("127.0.0.1:%d", 30000+mrand.IntN(20000))
}

func js(v any) string { b, _ := json.Marshal(v); return string(b) }

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

type backoff struct{ d time.Duration }

func (b *backoff) wait(ctx context.Context) bool {
	b.d = min(max(2*b.d, 200*time.Millisecond), 4*time.Second)
	return sleep(ctx, b.d/2+mrand.N(b.d/2))
}

func short(ctx context.Context) (context.Context, func()) {
	return context.WithTimeout(v3.WithRequireLeader(ctx), 3*time.Second)
}

func get(ctx context.Context, key string, o ...v3.OpOption) (*v3.GetResponse, error) {
	c, cancel := short(ctx)
	defer cancel()
	return cli.Get(c, key, o...)
}

func put(ctx context.Context, key, val string, o ...v3.OpOption) error {
	c, cancel := short(ctx)
	defer cancel()
	_, err := cli.Put(c, key, val, o...)
	return err
}

func txn(ctx context.Context, cond []v3.Cmp, ops ...v3.Op) (*v3.TxnResponse, error) {
	c, cancel := short(ctx)
	defer cancel()
	return cli.Txn(c).If(cond...).Then(ops...).Commit()
}

func absent(k string) v3.Cmp        { return v3.Compare(v3.CreateRevision(k), "=", 0) }
func at(k string, rev int64) v3.Cmp { return v3.Compare(v3.ModRevision(k), "=", rev) }
func when(c ...v3.Cmp) []v3.Cmp     { return c }
func seed(ctx context.Context, k, v string) {
	for b := (backoff{}); ; {
		if _, err := txn(ctx, when(absent(k)), v3.OpPut(k, v)); err == nil || !b.wait(ctx) {
			return
		}
	}
}

// sessions runs f with one session after another. f's context ends with the session.
func sessions(ctx context.Context, ttl int64, f func(context.Context, *concurrency.Session) error) {
	for b := (backoff{}); ctx.Err() == nil; b.wait(ctx) {
		c, cancel := short(ctx)
		l, err := cli.Grant(c, ttl)
		cancel()
		if err != nil {
			log.Print("grant: ", err)
			continue
		}
		s, err := concurrency.NewSession(cli, concurrency.WithLease(l.ID), concurrency.WithTTL(int(ttl)))
		if err != nil {
			continue
		}
		sctx, stop := context.WithCancel(ctx)
		go func() { <-s.Done(); stop() }()
		t := time.Now()
		log.Printf("session %x ended: %v", l.ID, f(sctx, s))
		stop()
		s.Orphan()
		c, cancel = context.WithTimeout(context.Background(), time.Second)
		cli.Revoke(c, l.ID)
		cancel()
		if time.Since(t) > 5*time.Second {
			b = backoff{}
		}
	}
}

// mirror is a local copy of a prefix: list, then watch; list again after any error.
type mirror struct {
	prefix  string
	resync  time.Duration
	mu      sync.Mutex
	kv      map[string]*mvccpb.KeyValue
	changed chan struct{}
}

func follow(ctx context.Context, prefix string, resync time.Duration) *mirror {
	m := &mirror{prefix: prefix, resync: resync, changed: make(chan struct{}, 1)}
	go m.run(ctx)
	return m
}

func (m *mirror) all() map[string]*mvccpb.KeyValue {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.kv)
}

func (m *mirror) update(f func()) {
	m.mu.Lock()
	f()
	m.mu.Unlock()
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

func (m *mirror) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	out := map[string]string{}
	for k, kv := range m.all() {
		out[k] = string(kv.Value)
	}
	fmt.Fprintln(w, js(out))
}

var errRollback = errors.New("etcd's revision went back")

func (m *mirror) run(ctx context.Context) {
	for b := (backoff{}); ctx.Err() == nil; {
		r, err := get(ctx, m.prefix, v3.WithPrefix())
		if err != nil {
			log.Printf("list %s: %v", m.prefix, err)
			b.wait(ctx)
			continue
		}
		b = backoff{}
		m.update(func() {
			m.kv = map[string]*mvccpb.KeyValue{}
			for _, kv := range r.Kvs {
				m.kv[string(kv.Key)] = kv
			}
		})
		rev := r.Header.Revision
	again:
		compacted, err := m.watch(ctx, &rev)
		if err == nil {
			continue // resync
		}
		log.Printf("watch %s: %v", m.prefix, err)
		switch {
		case *bug == "compact-loop" && err != errRollback && sleep(ctx, 20*time.Millisecond):
			goto again
		case *bug == "skip-compacted" && compacted > 0:
			rev = compacted - 1
			goto again
		case *bug == "watch-exit" && strings.Contains(m.prefix, "assignments"):
			return
		}
		b.wait(ctx)
	}
}

func (m *mirror) watch(ctx context.Context, rev *int64) (compacted int64, err error) {
	wctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if *bug != "no-require-leader" {
		wctx = v3.WithRequireLeader(wctx)
	}
	ch := cli.Watch(wctx, m.prefix, v3.WithPrefix(), v3.WithRev(*rev+1))
	var resync <-chan time.Time
	if m.resync > 0 {
		resync = time.After(m.resync + mrand.N(m.resync/10))
	}
	check := time.NewTicker(5 * time.Second)
	defer check.Stop()
	if *bug == "no-rollback-check" {
		check.Stop()
	}
	for {
		select {
		case <-resync:
			return 0, nil
		case <-check.C: // a restore from a backup makes the revision go back, and no watch says so
			r, err := get(ctx, m.prefix, v3.WithCountOnly())
			if err == nil && r.Header.Revision < *rev {
				return 0, errRollback
			}
			if err != nil && m.resync > 0 { // the controller starts afresh after a failed health check
				return 0, err
			}
		case w, ok := <-ch:
			if !ok {
				return 0, errors.New("closed")
			}
			if w.Err() != nil {
				return w.CompactRevision, w.Err()
			}
			m.update(func() {
				for _, e := range w.Events {
					if *rev = e.Kv.ModRevision; e.Type == mvccpb.DELETE {
						delete(m.kv, string(e.Kv.Key))
					} else {
						m.kv[string(e.Kv.Key)] = e.Kv
					}
				}
			})
		}
	}
}

// 1. Service discovery: registers itself, and keeps a cache of its peers.
func registry(ctx context.Context) {
	const prefix = "/services/v1/shop.orders.rpc/"
	addr := hostPort()
	key, val := prefix+addr, js(map[string]any{"id": me, "addr": addr, "weight": 10, "version": "1.14.2"})
	peers := follow(ctx, prefix, 0)
	http.Handle("/state", peers)
	go func() {
		for range peers.changed {
			log.Print("peers: ", slices.Sorted(maps.Keys(peers.all())))
		}
	}()
	sessions(ctx, 10, func(sctx context.Context, s *concurrency.Session) error {
		if err := put(sctx, key, val, v3.WithLease(s.Lease())); err != nil {
			return err
		}
		log.Print("registered ", key)
		if *bug == "old-lease" {
			sctx = ctx
		}
		for sleep(sctx, 5*time.Second) {
			if _, ok := peers.all()[key]; !ok { // somebody removed it
				log.Print("registering again: ", put(sctx, key, val, v3.WithLease(s.Lease())))
			}
		}
		if *bug == "no-reregister" {
			log.Print("keep-alive stopped")
			<-ctx.Done()
		}
		return sctx.Err()
	})
}

// 2. Configuration: installs the defaults once, then only reads. Keeps the last good value.
func config(ctx context.Context) {
	const prefix = "/config/v1/prod.eu-west-1/checkout/"
	seed(ctx, prefix+"db.pool.json", `{"max":20,"idle":5}`)
	seed(ctx, prefix+"feature.flags.json", `{"new_cart":true}`)
	seed(ctx, prefix+"rate.limit.json", `{"rps":500}`)
	m := follow(ctx, prefix, 0)
	http.Handle("/state", m)
	live := map[string]string{}
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.changed:
		}
		next := map[string]string{}
		for k, kv := range m.all() {
			if json.Valid(kv.Value) {
				next[k] = fmt.Sprintf("%s@%d", kv.Value, kv.ModRevision)
			} else if old, ok := live[k]; ok {
				next[k] = old
			}
		}
		live = next
		log.Print("config: ", live)
	}
}

// lead campaigns, and then runs f with the comparison that fences its writes.
func lead(ctx context.Context, s *concurrency.Session, name string, f func(fence v3.Cmp) error) error {
	e := concurrency.NewElection(s, name)
	done := make(chan error, 1)
	go func() { done <- e.Campaign(v3.WithRequireLeader(ctx), me) }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-done:
		if err != nil {
			return err
		}
	}
	log.Print("leading")
	defer log.Print("no longer leading")
	return f(v3.Compare(v3.CreateRevision(e.Key()), "=", e.Rev()))
}

var errDeposed = errors.New("deposed")

// 3. Sharded workers: an elected coordinator assigns shards; workers advance fenced checkpoints.
func shard(ctx context.Context) {
	const root = "/ingest/v1/"
	workers, assigned := follow(ctx, root+"workers/", 0), follow(ctx, root+"assignments/", 0)
	http.Handle("/state", assigned)
	balance := func(ctx context.Context, fence v3.Cmp) error {
		r, err := txn(ctx, when(fence),
			v3.OpGet(root+"workers/", v3.WithPrefix()), v3.OpGet(root+"assignments/", v3.WithPrefix()))
		if err != nil {
			return err
		} else if !r.Succeeded {
			return errDeposed
		}
		ws, have := r.Responses[0].GetResponseRange().Kvs, map[string]string{}
		for _, kv := range r.Responses[1].GetResponseRange().Kvs {
			have[string(kv.Key)] = string(kv.Value)
		}
		var ops []v3.Op
		for i := 0; i < 6 && len(ws) > 0; i++ {
			k, w := fmt.Sprintf("%sassignments/clicks.p%02d", root, i), path.Base(string(ws[i%len(ws)].Key))
			if have[k] != w {
				ops = append(ops, v3.OpPut(k, w))
			}
		}
		if len(ops) > 0 {
			if r, err = txn(ctx, when(fence), ops...); err == nil && !r.Succeeded {
				return errDeposed
			}
			log.Printf("moved %d shards among %d workers: %v", len(ops), len(ws), err)
		}
		return err
	}
	sessions(ctx, 8, func(ctx context.Context, s *concurrency.Session) error {
		since := js(map[string]any{"since": time.Now()})
		if err := put(ctx, root+"workers/"+me, since, v3.WithLease(s.Lease())); err != nil {
			return err
		}
		go func() {
			for sleep(ctx, 2*time.Second) {
				for k, a := range assigned.all() {
					if string(a.Value) != me {
						continue
					}
					ck := root + "checkpoints/" + path.Base(k)
					r, err := get(ctx, ck)
					if err != nil {
						break
					}
					var cp struct{ Offset int }
					var rev int64
					if len(r.Kvs) > 0 {
						json.Unmarshal(r.Kvs[0].Value, &cp)
						rev = r.Kvs[0].ModRevision
					}
					cp.Offset += 1 + mrand.IntN(100)
					t, err := txn(ctx, when(v3.Compare(v3.Value(k), "=", me), at(ck, rev)), v3.OpPut(ck, js(cp)))
					log.Printf("checkpoint %s: %v %v", path.Base(k), err == nil && t.Succeeded, err)
				}
			}
		}()
		return lead(ctx, s, root+"coordinator", func(fence v3.Cmp) error {
			dirty := true
			if *bug == "no-takeover-scan" && len(assigned.all()) > 0 { // it trusts the stored assignments
				sleep(ctx, 200*time.Millisecond)
				dirty = false
				select {
				case <-workers.changed:
				default:
				}
			}
			for {
				if dirty {
					err := balance(ctx, fence)
					if err == errDeposed {
						return err
					}
					dirty = err != nil
				}
				select {
				case <-ctx.Done():
					return ctx.Err()
				case <-workers.changed:
					dirty = true
				case <-time.After(time.Second):
				}
			}
		})
	})
}

// 4. Cron: the leader records each due run, fenced, and only then starts it.
func cron(root context.Context) {
	const p = "/cron/v1/"
	seed(root, p+"jobs/billing.sync", `{"Every":2}`)
	seed(root, p+"jobs/cache.warm", `{"Every":5}`)
	tick := func(ctx context.Context, fence []v3.Cmp) error {
		last := map[string]int64{}
		for sleep(ctx, time.Second) {
			r, err := get(ctx, p+"jobs/", v3.WithPrefix())
			if err != nil {
				log.Print("jobs: ", err)
				if *bug != "nil-response" || ctx.Err() != nil {
					continue
				}
			}
			for _, kv := range r.Kvs {
				var j struct{ Every int64 }
				json.Unmarshal(kv.Value, &j)
				if j.Every <= 0 {
					continue
				}
				name, slot := path.Base(string(kv.Key)), time.Now().Unix()/j.Every*j.Every
				if last[name] == 0 {
					last[name] = slot // the previous leader may have run this one
				}
				if slot == last[name] {
					continue
				}
				last[name] = slot
				t, err := txn(ctx, fence, v3.OpPut(p+"last-run/"+name, js(map[string]any{"slot": slot, "by": me})))
				if err != nil {
					log.Print("skipped: ", err)
				} else if !t.Succeeded {
					return errDeposed
				} else {
					log.Printf("run %s slot %d", name, slot)
				}
			}
		}
		return ctx.Err()
	}
	sessions(root, 5, func(ctx context.Context, s *concurrency.Session) error {
		work := func(fence v3.Cmp) error {
			if *bug == "worker-outlives" {
				go tick(root, nil)
				<-ctx.Done()
				return ctx.Err()
			}
			return tick(ctx, when(fence))
		}
		err := lead(ctx, s, p+"leader", work)
		for *bug == "old-session" && sleep(root, 200*time.Millisecond) {
			log.Print("campaign: ", lead(root, s, p+"leader", work))
		}
		return err
	})
}

// 5. Work queue: each instance produces and consumes. A claim is a key on the worker's lease.
func queue(ctx context.Context) {
	const p = "/mq/v1/email.send/"
	go func() {
		for sleep(ctx, time.Second+mrand.N(time.Second)) {
			id := uuid()
			for b := (backoff{}); ; {
				_, err := txn(ctx, when(absent(p+"tasks/"+id), absent(p+"results/"+id)),
					v3.OpPut(p+"tasks/"+id, js(map[string]any{"template": "welcome", "at": time.Now()})))
				if err == nil || !b.wait(ctx) {
					break
				}
			}
			log.Print("enqueued ", id)
		}
	}()
	tasks := follow(ctx, p+"tasks/", 0)
	http.Handle("/state", tasks)
	sessions(ctx, 10, func(ctx context.Context, s *concurrency.Session) error {
		for {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-tasks.changed:
			case <-time.After(2 * time.Second):
			}
			for k, t := range tasks.all() {
				id := path.Base(k)
				claim := p + "claims/" + id
				c, cancel := short(ctx)
				r, err := cli.Txn(c).If(absent(claim), at(k, t.ModRevision)).
					Then(v3.OpPut(claim, me, v3.WithLease(s.Lease()))).Else(v3.OpGet(claim)).Commit()
				cancel()
				if err != nil {
					log.Print("claim ", id, ": ", err)
					break
				}
				if !r.Succeeded { // an earlier attempt of ours may have gone through
					kvs := r.Responses[0].GetResponseRange().Kvs
					if len(kvs) == 0 || kvs[0].Lease != int64(s.Lease()) {
						continue
					}
				}
				sleep(ctx, 100*time.Millisecond)
				for b := (backoff{}); ; {
					r, err = txn(ctx, when(v3.Compare(v3.LeaseValue(claim), "=", s.Lease())),
						v3.OpDelete(k), v3.OpDelete(claim), v3.OpPut(p+"results/"+id, `{"status":"sent"}`))
					if err == nil || !b.wait(ctx) {
						break
					}
				}
				log.Print("done ", id, " ", err == nil && r.Succeeded)
			}
		}
	})
}

// 6. ID allocator: takes blocks under a mutex per pool, fenced. A block in doubt is thrown away.
func ids(ctx context.Context) {
	const p = "/idgen/v1/"
	sessions(ctx, 10, func(ctx context.Context, s *concurrency.Session) error {
		for sleep(ctx, 500*time.Millisecond+mrand.N(time.Second)) {
			pool := []string{"order.id", "invoice.id"}[mrand.IntN(2)]
			m, key := concurrency.NewMutex(s, p+"locks/"+pool), p+"next/"+pool
			c, cancel := context.WithTimeout(v3.WithRequireLeader(ctx), 15*time.Second)
			err := m.Lock(c)
			cancel()
			if err != nil {
				return err // the new session leaves nothing of this one behind
			}
			if r, err := get(ctx, key); err == nil {
				n, rev := 1000, int64(0)
				if len(r.Kvs) > 0 {
					n, _ = strconv.Atoi(string(r.Kvs[0].Value))
					rev = r.Kvs[0].ModRevision
				}
				sleep(ctx, 100*time.Millisecond) // checks the block against the database
				fence := when(m.IsOwner(), at(key, rev))
				if *bug == "trusts-lock" {
					for b := (backoff{}); put(context.Background(), key, strconv.Itoa(n+100)) != nil; {
						b.wait(context.Background())
					}
					log.Printf("block %s %d", pool, n)
				} else if t, err := txn(ctx, fence, v3.OpPut(key, strconv.Itoa(n+100))); err == nil && t.Succeeded {
					log.Printf("block %s %d", pool, n)
				}
			}
			c, cancel = short(ctx)
			err = m.Unlock(c)
			cancel()
			if err != nil {
				return err
			}
		}
		return ctx.Err()
	})
}

// 7. Controller: an informer with resync and per-item backoff. It brings each status up to its
// spec, under a lock per object and generation. Every few seconds a "user" edits a spec.
func controller(ctx context.Context) {
	const p = "/apis/net.example.io/v1/"
	names := []string{"default/web.example.com", "default/api.example.com", "ops/grafana.internal"}
	for _, n := range names {
		seed(ctx, p+"routes/"+n, `{"replicas":1}`)
	}
	go func() {
		for sleep(ctx, 2*time.Second+mrand.N(2*time.Second)) {
			put(ctx, p+"routes/"+names[mrand.IntN(3)], js(map[string]any{"replicas": 1 + mrand.IntN(9), "uid": uuid()}))
		}
	}()
	specs := follow(ctx, p+"routes/", 30*time.Second)
	http.Handle("/state", specs)
	sessions(ctx, 10, func(ctx context.Context, s *concurrency.Session) error {
		done, fails, due := map[string]string{}, map[string]int{}, map[string]time.Time{}
		for {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-specs.changed:
			case <-time.After(500 * time.Millisecond):
			}
			for k, kv := range specs.all() {
				h := fnv.New32()
				h.Write(kv.Value)
				name := strings.TrimPrefix(k, p+"routes/")
				want := js(map[string]any{"observed": kv.ModRevision, "hash": h.Sum32()})
				if done[k] == want || time.Now().Before(due[k]) {
					continue
				}
				sk, lock := p+"routestatus/"+name, p+"locks/"+name
				r, err := get(ctx, sk)
				ok := err == nil && len(r.Kvs) > 0 && string(r.Kvs[0].Value) == want
				if err == nil && !ok {
					mine := v3.Compare(v3.LeaseValue(lock), "=", s.Lease())
					t, err := txn(ctx, when(absent(lock)), v3.OpPut(lock, me, v3.WithLease(s.Lease())))
					if err != nil {
						return err // we may hold the lock: give up the lease
					}
					if t.Succeeded {
						sleep(ctx, 300*time.Millisecond) // programs the load balancer
						t, err = txn(ctx, when(mine, at(k, kv.ModRevision)), v3.OpPut(sk, want))
						ok = err == nil && t.Succeeded
						log.Print("reconciled ", name, " ", ok)
						if _, err := txn(ctx, when(mine), v3.OpDelete(lock)); err != nil {
							log.Print("unlock ", name, ": ", err)
							if *bug != "unlock-ignored" {
								return err
							}
						}
					}
				}
				if ok {
					done[k], fails[k] = want, 0
				} else {
					fails[k] = min(fails[k]+1, 5)
					due[k] = time.Now().Add(200 * time.Millisecond << fails[k])
				}
			}
		}
	})
}

func main() {
	flag.Parse()
	log.SetFlags(log.Lmicroseconds)
	run := map[string]func(context.Context){
		"registry": registry, "config": config, "shard": shard, "cron": cron, "queue": queue, "ids": ids,
		"controller": controller,
	}[flag.Arg(0)]
	if run == nil || *endpoints == "" {
		log.Fatal("usage: svc -etcd ENDPOINTS [-bug NAME] SERVICE")
	}
	cfg := v3.Config{
		Endpoints: strings.Split(*endpoints, ","), Logger: zap.NewNop(),
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 3 * time.Second,
	}
	if *bug == "no-keepalive" {
		cfg.DialKeepAliveTime, cfg.DialKeepAliveTimeout = 0, 0
	}
	var err error
	if cli, err = v3.New(cfg); err != nil {
		log.Fatal(err)
	}
	defer cli.Close()
	if *listen != "" {
		go http.ListenAndServe(*listen, nil)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	log.Print("started ", me)
	run(ctx)
}
