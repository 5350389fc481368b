package draw

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

const (
	// recentLeases is how many of its leases a client goes on using. Some of them have ended.
	recentLeases = 4
	// lastingTTL is the TTL, in seconds, of the leases that a client never revokes. They must outlive a fault.
	lastingTTL = 20
	// leaseIDsPerClient is the size of a client's share of the lease IDs. The first of a share is never granted.
	leaseIDsPerClient = 1 << 28
)

// A lease is one that the client has asked for. ttl is in seconds.
type lease struct{ id, ttl int64 }

func (s *Source) ungrantedID() int64 { return etcdapi.FirstLeaseID + int64(s.client)*leaseIDsPerClient }

// appendRecent appends the lease, and drops the oldest if there are too many.
func appendRecent(all []lease, l lease) []lease {
	return append(all[max(0, len(all)+1-recentLeases):], l)
}

// observeGrant notes a lease that was granted. A lasting one counts only now, or the requests during an outage would
// displace those that exist.
func (s *Source) observeGrant(r *pb.LeaseGrantRequest, id int64) {
	if r.TTL == lastingTTL {
		s.lasting = appendRecent(s.lasting, lease{id, r.TTL})
	} else if r.ID == 0 {
		s.leases = appendRecent(s.leases, lease{id, r.TTL})
	}
}

// someLease returns a lasting lease or a revocable one.
func (s *Source) someLease() lease {
	if len(s.lasting) > 0 && s.oneIn(3) {
		return pick(s, s.lasting...)
	}
	return s.revocableLease()
}

// revocableLease returns a recent lease of the client, or rarely one that was never granted.
func (s *Source) revocableLease() lease {
	if len(s.leases) == 0 || s.oneIn(20) {
		return lease{id: s.ungrantedID()}
	}
	return pick(s, s.leases...)
}

func (s *Source) leaseRequest(kind etcdapi.Kind) (etcdapi.Method, proto.Message) {
	switch kind {
	case etcdapi.Grant:
		return etcdapi.MethodGrant, s.grant()
	case etcdapi.Revoke:
		return etcdapi.MethodRevoke, &pb.LeaseRevokeRequest{ID: s.revocableLease().id}
	case etcdapi.KeepAlive:
		return etcdapi.MethodKeepAlive, &pb.LeaseKeepAliveRequest{ID: s.someLease().id}
	case etcdapi.TimeToLive:
		return etcdapi.MethodTimeToLive, &pb.LeaseTimeToLiveRequest{ID: s.someLease().id, Keys: !s.oneIn(4)}
	}
	return etcdapi.MethodLeases, &pb.LeaseLeasesRequest{}
}

// grant asks for a new lease, with an ID or without one, or for a recent lease again. An ID always has the same TTL.
func (s *Source) grant() *pb.LeaseGrantRequest {
	ttl := pick[int64](s, 0, 2, 3, 10, lastingTTL) // etcd raises 0 to its minimum
	switch n := s.rng.IntN(6); {
	case n == 0:
		return &pb.LeaseGrantRequest{TTL: ttl}
	case n == 1 && len(s.leases) > 0:
		l := pick(s, s.leases...)
		return &pb.LeaseGrantRequest{ID: l.id, TTL: l.ttl}
	}
	s.grants++
	l := lease{s.ungrantedID() + s.grants, ttl}
	if ttl != lastingTTL {
		s.leases = appendRecent(s.leases, l)
	}
	return &pb.LeaseGrantRequest{ID: l.id, TTL: l.ttl}
}
