package etcdmodel

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Grant makes the lease with a time to live in seconds.
func (s *kv) Grant(id, ttl int64) error {
	if _, ok := s.leases[id]; ok {
		return errLeaseExists
	}
	s.grant(id, ttl)
	return nil
}

func (s *kv) grant(id, ttl int64) {
	if s.leases == nil {
		s.leases = map[int64]int64{}
	}
	s.leases[id] = ttl
	s.granted += leaseHash(id, ttl)
}

// leaseHash is the share of a lease in the hash, which does not depend on the order of leases.
func leaseHash(id, ttl int64) uint64 {
	h := uint64(id)*0x9e3779b97f4a7c15 + uint64(ttl)
	h ^= h >> 32
	return h * 0xff51afd7ed558ccd
}

// Revoke ends the lease, and deletes its keys, at one revision.
func (s *kv) Revoke(id int64) error {
	ttl, ok := s.leases[id]
	if !ok {
		return errLeaseNotFound
	}
	delete(s.leases, id)
	s.granted -= leaseHash(id, ttl)
	var attached []history.KV
	for _, key := range sortedSet(slices.Clone(s.tape.leased[id])) {
		if kv := s.Get(key); kv.Version > 0 && kv.Lease == id {
			attached = append(attached, kv)
		}
	}
	if len(attached) > 0 {
		s.revision++
		s.remove(attached)
	}
	return nil
}

// TTL returns the lease's time to live in seconds, and whether there is such a lease.
func (s *kv) TTL(id int64) (seconds int64, ok bool) {
	seconds, ok = s.leases[id]
	return seconds, ok
}

// Leases lists all leases, in order.
func (s *kv) Leases() []int64 { return slices.Sorted(maps.Keys(s.leases)) }
