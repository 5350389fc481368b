package etcdmodel

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Grant makes the lease with a time to live in seconds.
func (k *kv) Grant(id, ttl int64) error {
	if _, ok := k.leases[id]; ok {
		return errLeaseExists
	}
	k.grant(id, ttl)
	return nil
}

func (k *kv) grant(id, ttl int64) {
	if k.leases == nil {
		k.leases = map[int64]int64{}
	}
	k.leases[id] = ttl
	k.granted += leaseHash(id, ttl)
}

// leaseHash is the share of a lease in the hash, which does not depend on the order of leases.
func leaseHash(id, ttl int64) uint64 {
	h := uint64(id)*0x9e3779b97f4a7c15 + uint64(ttl)
	h ^= h >> 32
	return h * 0xff51afd7ed558ccd
}

// Revoke ends the lease, and deletes its keys, at one revision.
func (k *kv) Revoke(id int64) error {
	ttl, ok := k.leases[id]
	if !ok {
		return errLeaseNotFound
	}
	delete(k.leases, id)
	k.granted -= leaseHash(id, ttl)
	var attached []history.KV
	for _, key := range sortedSet(slices.Clone(k.tape.leased[id])) {
		if kv := k.Get(key); kv.Version > 0 && kv.Lease == id {
			attached = append(attached, kv)
		}
	}
	if len(attached) > 0 {
		k.revision++
		k.remove(attached)
	}
	return nil
}

// TTL returns the lease's time to live in seconds, and whether there is such a lease.
func (k *kv) TTL(id int64) (seconds int64, ok bool) {
	seconds, ok = k.leases[id]
	return seconds, ok
}

// Leases lists all leases, in order.
func (k *kv) Leases() []int64 { return slices.Sorted(maps.Keys(k.leases)) }
