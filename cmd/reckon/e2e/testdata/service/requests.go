package main

import (
	"context"
	"log"
	"maps"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// Each of these programs has a twin that differs in one decision.
func init() {
	maps.Copy(correctShapes, map[string]func(program){
		"checks-put":    func(p program) { p.registerAgain(true) },
		"repeats-read":  func(p program) { go p.register(p.node()); p.follow(configDir) },
		"from-revision": func(p program) { p.follow(configDir) },
		"own-lock":      func(p program) { p.workUnderLock(true) },
		"poller":        func(p program) { p.pollConfig(true) },
		"new-session":   func(p program) { p.workUnderMutex(true) },
		"keeps-value":   func(p program) { p.writeDefault(true) },
		"rereads":       func(p program) { p.readAfterEvents(true) },
	})
	maps.Copy(buggyShapes, map[string]func(program){
		"ignores-put": func(p program) { p.registerAgain(false) },
		"skips-read": func(p program) {
			go p.register(p.node())
			if _, err := p.Get(within(2), configDir, clientv3.WithPrefix()); err != nil {
				log.Print("using the default configuration: ", err)
				return
			}
			p.follow(configDir)
		},
		"from-now": func(p program) { repeat(func() { p.list(configDir); p.watch(forever, configDir, 0) }) },
		"peers-from-now": func(p program) {
			go p.register(p.node())
			repeat(func() { p.list(nodesDir); p.watch(forever, nodesDir, 0) })
		},
		// It watches from the present if a list fails.
		"ignores-list": func(p program) {
			repeat(func() {
				var from int64
				if r, err := p.Get(within(2), configDir, clientv3.WithPrefix()); err == nil {
					from = r.Header.Revision + 1
				}
				p.watch(forever, configDir, from)
			})
		},
		"foreign-lock": func(p program) { p.workUnderLock(false) },
		"dead-poller":  func(p program) { p.pollConfig(false) },
		"one-session":  func(p program) { p.workUnderMutex(false) },
		"resets-value": func(p program) { p.writeDefault(false) },
		"reads-once":   func(p program) { p.readAfterEvents(false) },
	})
}

// inSessions calls do with a new session each time that it returns.
func (p program) inSessions(do func(*concurrency.Session)) {
	repeat(func() {
		lease, err := p.Grant(within(2), int64(*ttl))
		if err != nil {
			return
		}
		if s, err := concurrency.NewSession(p.Client, concurrency.WithLease(lease.ID)); err == nil {
			do(s)
			s.Orphan()
		}
	})
}

// registerAgain has separate code for the first registration and for later ones.
func (p program) registerAgain(checksError bool) {
	p.registerOnce(p.node())
	p.inSessions(func(s *concurrency.Session) {
		_, err := p.Put(within(2), p.node(), secret, clientv3.WithLease(s.Lease()))
		log.Print("registered again: error ", err)
		if err == nil || !checksError {
			<-s.Done()
		}
	})
}

// workUnderLock takes a lock once a second, and writes a result while it has it.
func (p program) workUnderLock(knowsOwnLease bool) {
	const key = "/app/lock"
	p.inSessions(func(s *concurrency.Session) {
		isOwn := clientv3.Compare(clientv3.LeaseValue(key), "=", s.Lease())
		for ; s.Ctx().Err() == nil; sleep(1) {
			r, err := p.Txn(within(2)).If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
				Then(clientv3.OpPut(key, secret, clientv3.WithLease(s.Lease()))).Else(clientv3.OpGet(key)).Commit()
			if err != nil {
				continue
			}
			if !r.Succeeded && !(knowsOwnLease && r.Responses[0].GetResponseRange().Kvs[0].Lease == int64(s.Lease())) {
				log.Print("another instance has the lock")
				continue
			}
			p.Put(within(2), "/app/result", secret)
			for ; s.Ctx().Err() == nil; time.Sleep(retryDelay) {
				if _, err := p.Txn(within(2)).If(isOwn).Then(clientv3.OpDelete(key)).Commit(); err == nil {
					break
				}
			}
		}
	})
}

func (p program) pollConfig(survivesErrors bool) {
	for ; ; sleep(2) {
		if _, err := p.Get(within(5), configDir, clientv3.WithPrefix()); err != nil {
			log.Print("poll: ", err)
			if !survivesErrors {
				return
			}
		}
	}
}

// workUnderMutex takes short locks with one session.
func (p program) workUnderMutex(replacesSession bool) {
	p.inSessions(func(s *concurrency.Session) {
		for ; !replacesSession || s.Ctx().Err() == nil; sleep(1) {
			m := concurrency.NewMutex(s, "/app/locks/job")
			if err := m.Lock(within(5)); err != nil {
				log.Print("lock: ", err)
				continue
			}
			p.Put(within(2), "/app/result", secret)
			for s.Ctx().Err() == nil && m.Unlock(within(2)) != nil {
				time.Sleep(retryDelay)
			}
		}
	})
}

// readAfterEvents takes an event only as a sign that it must read the key.
func (p program) readAfterEvents(repeatsRead bool) {
	const key = configDir + "a"
	repeat(func() {
		ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(forever))
		defer cancel()
		for range p.Watch(ctx, key, clientv3.WithRev(p.list(key))) {
			if _, err := p.Get(within(2), key); err != nil {
				log.Print("reload: ", err)
				if repeatsRead {
					return
				}
			}
		}
	})
}

// writeDefault gives a missing setting its default, once at the start.
func (p program) writeDefault(checksError bool) {
	const key = "/app/mode"
	r, err := p.Get(within(2), key)
	for ; err != nil && checksError; r, err = p.Get(within(2), key) {
		time.Sleep(retryDelay)
	}
	if err != nil || r.Count == 0 {
		p.Put(within(2), key, "default")
	}
	p.register(p.node())
}
