package model

import (
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// leases has the leases that clients asked to grant or revoke, by ID.
type leases map[int64]lease

// A lease has the requests that tell when a lease existed. The store's history does not: a grant takes no revision. An
// ID may be granted again after its end.
type lease struct {
	ttl         int64 // as requested, in seconds
	grants      []leaseRequest
	revocations []leaseRequest
}

// A leaseRequest is a grant that was not refused, or a revocation.
type leaseRequest struct {
	node      string
	call, ret time.Duration // ret is never if it may still take effect
	epoch     *epoch
	isRefused bool
}

// add notes the exchange if it is a grant or a revocation. isInOne is false if a restore lies within its call.
func (all leases) add(x *etcdapi.Exchange, e *epoch, isInOne bool) {
	_, isRefused := x.Refusal()
	r := leaseRequest{node: x.Node, call: x.Call, ret: never, epoch: e, isRefused: isRefused}
	if isInOne && x.IsAnswered() {
		r.ret = x.Return
	}
	switch request := x.Request.(type) {
	case *pb.LeaseGrantRequest:
		id := request.ID
		if response, ok := x.Response.(*pb.LeaseGrantResponse); ok && id == 0 {
			id = response.ID
		}
		if id != 0 && !isRefused {
			l := all[id]
			l.ttl = request.TTL
			l.grants = append(l.grants, r)
			all[id] = l
		}
	case *pb.LeaseRevokeRequest:
		l := all[request.ID]
		l.revocations = append(l.revocations, r)
		all[request.ID] = l
	}
}

// shortestLife is the time for which a lease lasts at least. etcd grants no less than a second.
func (l lease) shortestLife() time.Duration { return time.Duration(max(1, l.ttl)) * time.Second }

// firstGrant returns when the lease was first asked for, or never.
func (l lease) firstGrant() time.Duration {
	first := never
	for _, g := range l.grants {
		first = min(first, g.call)
	}
	return first
}

// mayExist reports whether the lease can have existed at some time during the call.
func (l lease) mayExist(x *etcdapi.Exchange, e *epoch) bool {
	return slices.ContainsFunc(l.grants, func(g leaseRequest) bool {
		// A refused revocation shows the end too.
		endsIt := func(r leaseRequest) bool { return r.epoch == e && g.ret < r.call && r.ret < x.Call }
		return g.call <= x.Return && !slices.ContainsFunc(l.revocations, endsIt)
	})
}

// mustExist reports whether the lease certainly existed throughout the call. Renewals do not count: the workload lease
// checks what they guarantee.
func (l lease) mustExist(x *etcdapi.Exchange, e *epoch) bool {
	return !l.mayExpireBy(x.Return) && slices.ContainsFunc(l.grants, func(g leaseRequest) bool {
		isGranted := g.epoch == e && g.ret < x.Call
		mayEndIt := func(r leaseRequest) bool { return !r.isRefused && r.call <= x.Return && r.ret >= g.call }
		return isGranted && !slices.ContainsFunc(l.revocations, mayEndIt)
	})
}

// mayExpireBy reports whether the lease can have expired by the time. It counts from the first grant, because a leader
// may propose an expiry twice, and so end a later grant of the ID.
func (l lease) mayExpireBy(at time.Duration) bool { return l.firstGrant() <= at-l.shortestLife() }

// mayEndBy reports whether the lease can have expired or been revoked by the time.
func (l lease) mayEndBy(at time.Duration) bool {
	mayEndIt := func(r leaseRequest) bool { return !r.isRefused && r.call <= at }
	return l.mayExpireBy(at) || slices.ContainsFunc(l.revocations, mayEndIt)
}

// asKnownTo returns the lease for a node that answers from its own state. It is only certain to have applied the
// requests that it has answered since it last stopped.
func (l lease) asKnownTo(node string, since time.Duration) lease {
	known := l
	known.grants = slices.Clone(l.grants)
	known.revocations = slices.Clone(l.revocations)
	for _, requests := range [][]leaseRequest{known.grants, known.revocations} {
		for i, r := range requests {
			if r.node != node || r.call <= since {
				requests[i].ret = never
			}
		}
	}
	return known
}
