package etcdmodel

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A lessor knows when leases expire, as etcd's does: only that of the leader counts, and a new
// leader gives every lease its whole time to live again.
type lessor struct {
	primary bool
	expiry  map[int64]time.Duration // by the host's uptime
	retry   map[int64]time.Duration // of expired ones: when to revoke them again
}

// revokeAgain is how long the leader waits for a revocation before it proposes it again
// (lease/lessor.go, defaultExpiredleaseRetryInterval).
const revokeAgain = 3 * time.Second

// Promote makes the lessor the leader's: every lease of the store begins again, and lives longer by
// extend, in which clients may not have known the leader.
func (l *lessor) Promote(s *kv, now, extend time.Duration) {
	l.primary = true
	l.expiry = map[int64]time.Duration{}
	l.retry = map[int64]time.Duration{}
	for id, ttl := range s.leases {
		l.expiry[id] = now + extend + time.Duration(ttl)*time.Second
	}
	if len(l.expiry) >= spreadFrom {
		l.spread()
	}
}

// A new leader puts off the ends of leases where it has so many of them, and more than so many would end within
// a second (lease/lessor.go, leaseRevokeRate).
const (
	spreadFrom    = 1000
	endsPerSecond = 750
)

// spread puts off the ends that are too many for their second, each by as much longer as there are more before it.
func (l *lessor) spread() {
	ids := slices.SortedFunc(maps.Keys(l.expiry), func(a, b int64) int {
		return cmp.Or(cmp.Compare(l.expiry[a], l.expiry[b]), cmp.Compare(a, b))
	})
	from := l.expiry[ids[0]]
	n := 0
	until := from + time.Second
	for _, id := range ids {
		at := l.expiry[id]
		if at > until {
			from = at
			until = at + time.Second
			n = 1
			continue
		}
		if n++; n > endsPerSecond {
			late := time.Duration(n)*time.Second/endsPerSecond - (at - from)
			until = from + late
			l.expiry[id] = at + late
		}
	}
}

// Demote ends that.
func (l *lessor) Demote() { *l = lessor{} }

// Renew gives the lease its time to live again. It reports false for one that has expired: the store
// is about to revoke it.
func (l *lessor) Renew(id, ttl int64, now time.Duration) bool {
	if at, ok := l.expiry[id]; !l.primary || ok && at <= now {
		return false
	}
	l.expiry[id] = now + time.Duration(ttl)*time.Second
	return true
}

// Forget forgets a lease that has ended.
func (l *lessor) Forget(id int64) {
	delete(l.expiry, id)
	delete(l.retry, id)
}

// Expired lists the leases that are to be revoked now, in order.
func (l *lessor) Expired(now time.Duration) (all []int64) {
	for id, at := range l.expiry {
		if at <= now && l.retry[id] <= now {
			l.retry[id] = now + revokeAgain
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return all
}
