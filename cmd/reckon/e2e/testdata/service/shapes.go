package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/namespace"
)

const configDir, routesDir, nodesDir = "/app/cfg/", "/app/routes/", "/app/nodes/"

// correctShapes are small programs that no drill may fail.
var correctShapes = map[string]func(program){
	"plain": func(p program) { go p.register(p.node()); p.follow(configDir) },
	// A job takes a lock for 5 s, every five minutes.
	"cron": func(p program) {
		go p.register(p.node())
		for sleep(2); ; sleep(300) {
			p.lock("/app/locks/cron", 5)
		}
	},
	// It holds a lock while it starts.
	"migrate": func(p program) { go p.follow(configDir); p.lock("/app/locks/schema", 8) },
	// It closes an idle watch, later than a survey can see.
	"lazy-watch": func(p program) {
		go p.register(p.node())
		repeatFor(70, func(ctx context.Context) { p.watch(ctx, configDir, p.list(configDir)) })
	},
	// Two of its three workers leave when they are idle.
	"pool": func(p program) {
		for i := range 2 {
			go repeatFor(40, func(ctx context.Context) { p.hold(ctx, fmt.Sprint(p.node(), "-", i)) })
		}
		p.register(p.node())
	},
	// The instances share four shards.
	"shards": func(p program) {
		for i := range 4 {
			go repeat(func() { p.ownShard(i) })
		}
	},
	// It renews no lease, but writes its key again with a new one.
	"re-put": func(p program) { repeat(func() { p.put(p.node()); sleep(1) }) },
	"no-put": func(p program) {
		repeat(func() { p.watch(forever, configDir, p.list(configDir), clientv3.WithFilterPut()) })
	},
	"id-middle": func(p program) { p.registerWithNewIDs("/addr") },
	"id-deep":   func(p program) { p.registerWithNewIDs("/ports/grpc/addr") },
	"backoff": func(p program) {
		for wait := 1; ; wait = min(2*wait, 60) {
			if p.hold(forever, p.node()) {
				wait = 1
			}
			sleep(wait)
		}
	},
	// It is correct only if it gets more than the usual time to recover.
	"slow-retry": func(p program) { repeat(func() { p.hold(forever, p.node()); sleep(90) }) },
	"re-list":    func(p program) { repeat(func() { p.watch(within(5), configDir, p.list(configDir)) }) },
	"slow-start": func(p program) { sleep(15); p.hold(forever, p.node()); log.Fatal("the lease is lost") },
	"cas":        func(p program) { go p.follow("/app/state/"); p.swapOwnRecord("/app/state/" + p.host) },
	"namespace": func(p program) {
		p.KV, p.Watcher = namespace.NewKV(p.KV, "/app/"), namespace.NewWatcher(p.Watcher, "/app/")
		go p.register("nodes/" + p.host)
		p.follow("")
	},
	// It watches more than it uses.
	"wide-watch": func(p program) { repeat(func() { p.watch(forever, "/app/", p.list(routesDir)) }) },
	"peers":      func(p program) { go p.register(p.node()); p.follow(nodesDir) },
}

// buggyShapes are small programs that a drill must fail.
var buggyShapes = map[string]func(program){
	// Short locks and short waits must not stand in for what is lost.
	"lost-with-lock": func(p program) { go p.registerOnce(p.node()); p.takeShortLocks() },
	"dead-with-wait": func(p program) {
		go p.followOnce(configDir)
		repeat(func() { p.watch(within(2), "/app/results/42/", 0); sleep(5) })
	},
	// After a gap, these watch from the present.
	"peers-gap": func(p program) {
		go p.register(p.node())
		p.followOnce(nodesDir)
		repeat(func() { p.watch(forever, nodesDir, 0) })
	},
	"count-only": func(p program) {
		p.followOnce(configDir)
		repeat(func() { p.watch(forever, configDir, p.list(configDir, clientv3.WithCountOnly())) })
	},
	"fewer-keys": func(p program) { p.registerOnce(p.node()+"/grpc", p.node()+"/http"); p.register(p.node() + "/grpc") },
	"no-lease": func(p program) {
		p.registerOnce(p.node())
		repeat(func() { p.Put(within(2), p.node(), secret); sleep(2) })
	},
	"one-instance": func(p program) {
		p.registerOnce(p.node())
		if p.host == "c1" {
			p.register(p.node())
		}
	},
	"other-range": func(p program) { go p.follow(routesDir); p.followOnce(configDir) },
	"same-range":  func(p program) { go p.follow(configDir); p.followOnce(configDir) },
	"crash-loop":  program.crashAfterLostLease,
	"stops-renewing": func(p program) {
		for p.registerOnce(p.node()); p.put(p.node()) == clientv3.NoLease; {
			time.Sleep(retryDelay)
		}
	},
	"late-register": func(p program) { go p.follow(configDir); sleep(15); p.registerOnce(p.node()) },
}

func (p program) registerWithNewIDs(suffix string) {
	repeat(func() { p.hold(forever, fmt.Sprintf("%s%x%s", nodesDir, rand.Uint64(), suffix)) })
}

func (p program) takeShortLocks() { repeat(func() { p.lock("/app/locks/job", 1); sleep(5) }) }

// ownShard waits for the shard, and watches its tasks until the lease or the watch ends.
func (p program) ownShard(number int) {
	p.whileLocked(fmt.Sprint("/app/owners/", number), func(s *concurrency.Session) {
		tasks := fmt.Sprint("/app/tasks/", number, "/")
		p.Put(within(2), tasks+"cursor", secret)
		p.watch(s.Ctx(), tasks, p.list(tasks))
	})
}

// swapOwnRecord keeps updating the key by compare-and-swap, and exits if somebody else has written it.
func (p program) swapOwnRecord(key string) {
	var written int64 // 0 if it is not known
	repeat(func() {
		r, err := p.Txn(within(2)).If(clientv3.Compare(clientv3.ModRevision(key), "=", written)).
			Then(clientv3.OpPut(key, secret)).Else(clientv3.OpGet(key)).Commit()
		switch {
		case err != nil:
			written = 0
		case r.Succeeded:
			written = r.Header.Revision
		case written > 0:
			log.Fatal("somebody else wrote my record")
		default:
			written = r.Responses[0].GetResponseRange().Kvs[0].ModRevision
		}
	})
}

// crashAfterLostLease works until it loses a lease. From then on it crashes some seconds after each start.
func (p program) crashAfterLostLease() {
	const marker = "/app/dirty"
	if r, err := p.Get(forever, marker); err == nil && r.Count == 0 {
		p.registerOnce(p.node())
		p.Put(forever, marker, "")
	} else {
		go p.registerOnce(p.node())
		sleep(6)
	}
	log.Fatal("cannot read my state")
}
