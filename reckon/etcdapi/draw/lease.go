package draw

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

const (
	// recentLeases is how many of its leases a client goes on using. Some of them have ended.
	recentLeases = 4
	// leaseIDsPerClient is the size of a client's share of the lease IDs. The first of a share is never granted.
	leaseIDsPerClient = 1 << 28
)

// A lease is one that the client has asked for. ttl is in seconds.
type lease struct{ id, ttl int64 }

func (s *Source) ungrantedID() int64 { return etcdapi.FirstLeaseID + int64(s.client)*leaseIDsPerClient }

func (s *Source) addLease(l lease) {
	s.leases = append(s.leases, l)
	s.leases = s.leases[max(0, len(s.leases)-recentLeases):]
}

// someLease returns a recent lease of the client, or rarely one that was never granted.
func (s *Source) someLease() lease {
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
		return etcdapi.MethodRevoke, &pb.LeaseRevokeRequest{ID: s.someLease().id}
	case etcdapi.KeepAlive:
		return etcdapi.MethodKeepAlive, &pb.LeaseKeepAliveRequest{ID: s.someLease().id}
	case etcdapi.TimeToLive:
		return etcdapi.MethodTimeToLive, &pb.LeaseTimeToLiveRequest{ID: s.someLease().id, Keys: !s.oneIn(4)}
	}
	return etcdapi.MethodLeases, &pb.LeaseLeasesRequest{}
}

// grant asks for a new lease, with an ID or without one, or for a recent lease again. An ID always has the same TTL.
func (s *Source) grant() *pb.LeaseGrantRequest {
	ttl := pick[int64](s, 0, 2, 3, 10, 20) // etcd raises 0 to its minimum
	switch n := s.rng.IntN(6); {
	case n == 0:
		return &pb.LeaseGrantRequest{TTL: ttl}
	case n == 1 && len(s.leases) > 0:
		l := pick(s, s.leases...)
		return &pb.LeaseGrantRequest{ID: l.id, TTL: l.ttl}
	}
	s.grants++
	l := lease{s.ungrantedID() + s.grants, ttl}
	s.addLease(l)
	return &pb.LeaseGrantRequest{ID: l.id, TTL: l.ttl}
}
