package model

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// checkLease checks the response to a request about leases.
func (c *checker) checkLease(x *etcdapi.Exchange, e *epoch) *violation {
	switch r := x.Request.(type) {
	case *pb.LeaseGrantRequest:
		return c.checkGrant(x, r, e)
	case *pb.LeaseRevokeRequest:
		return c.checkRevocation(x, r.ID, e)
	case *pb.LeaseKeepAliveRequest:
		return c.checkKeepAlive(x, r.ID, e)
	case *pb.LeaseTimeToLiveRequest:
		return c.checkTimeToLive(x, r, e)
	}
	return c.checkLeaseList(x, e)
}

func (c *checker) checkLeaseRefusal(x *etcdapi.Exchange, refusal etcdapi.Refusal, e *epoch) *violation {
	isRight := false
	switch r := x.Request.(type) {
	case *pb.LeaseGrantRequest:
		isRight = refusal == etcdapi.LeaseExists && c.leases[r.ID].mayExist(x, e)
	case *pb.LeaseRevokeRequest:
		isRight = refusal == etcdapi.LeaseNotFound && !c.leases[r.ID].mustExist(x, e)
	}
	if isRight {
		return nil
	}
	return wrongOutcome(x, "a response")
}

// maxGrantedTTL returns the longest TTL that a node may grant, in seconds. etcd's minimum is 1.5 election timeouts.
func (c *checker) maxGrantedTTL(l lease) int64 {
	return max(l.ttl, int64(math.Ceil(1.5*c.in.ElectionTimeout.Seconds())))
}

// checkGrantedTTL checks a field that has the TTL with which the lease was granted.
func (c *checker) checkGrantedTTL(x *etcdapi.Exchange, field string, got int64, l lease) *violation {
	return checkBounds(x, field, got, max(1, l.ttl), c.maxGrantedTTL(l))
}

func checkBounds(x *etcdapi.Exchange, field string, got, low, high int64) *violation {
	switch {
	case low <= got && got <= high:
		return nil
	case low == high:
		return wrongField(x, field, got, low)
	}
	return wrongField(x, field, got, fmt.Sprintf("from %d to %d", low, high))
}

func (c *checker) checkGrant(x *etcdapi.Exchange, r *pb.LeaseGrantRequest, e *epoch) *violation {
	got := x.Response.(*pb.LeaseGrantResponse)
	switch {
	case r.ID == 0 && got.ID <= 0:
		return wrongField(x, "ID", got.ID, "a positive ID")
	case r.ID != 0 && got.ID != r.ID:
		return wrongField(x, "ID", got.ID, r.ID)
	case got.Error != "":
		return wrongField(x, "error", got.Error, "none")
	case c.leases[got.ID].mustExist(x, e):
		return wrongOutcome(x, "the refusal "+etcdapi.LeaseExists.String())
	}
	return c.checkGrantedTTL(x, "TTL", got.TTL, lease{ttl: r.TTL})
}

func (c *checker) checkRevocation(x *etcdapi.Exchange, id int64, e *epoch) *violation {
	if !c.leases[id].mayExist(x, e) {
		return wrongOutcome(x, "the refusal "+etcdapi.LeaseNotFound.String())
	}
	revision := etcdapi.HeaderOf(x.Response).GetRevision()
	if left := c.store.stateAt(revision).withLease(id); len(left) > 0 {
		return wrongField(x, "header.revision", revision,
			fmt.Sprintf("a revision without the lease's key %s", left[0].Key))
	}
	return nil
}

func (c *checker) checkKeepAlive(x *etcdapi.Exchange, id int64, e *epoch) *violation {
	got := x.Response.(*pb.LeaseKeepAliveResponse)
	l := c.leases[id]
	switch {
	case got.ID != id:
		return wrongField(x, "ID", got.ID, id)
	case got.TTL == 0 && e.knewLeader(x) && l.mustExist(x, e):
		return wrongField(x, "TTL", got.TTL, "that of a lease that exists")
	case got.TTL == 0:
		return nil
	case l.firstGrant() > x.Return: // the leader may renew a lease whose revocation it has not applied yet
		return wrongField(x, "TTL", got.TTL, "0, for a lease that was never granted")
	}
	return c.checkGrantedTTL(x, "TTL", got.TTL, l)
}

// leasesEndedPerSecond is the rate to which a new leader spreads the ends of many leases.
const leasesEndedPerSecond = 750

// newLeaderSlack is how many more seconds a new leader may add to a lease. The API sets no limit, so this is the slack
// of the check lease.
const newLeaderSlack = 5

func (c *checker) checkTimeToLive(x *etcdapi.Exchange, r *pb.LeaseTimeToLiveRequest, e *epoch) *violation {
	got := x.Response.(*pb.LeaseTimeToLiveResponse)
	l := c.leases[r.ID]
	isCurrent := e.knewLeader(x)
	isFound := got.GrantedTTL != 0
	isImpossible := l.firstGrant() > x.Return || (isCurrent && !l.mayExist(x, e))
	switch {
	case got.ID != r.ID:
		return wrongField(x, "ID", got.ID, r.ID)
	case len(got.Keys) > 0 && !(isFound && r.Keys):
		return wrongField(x, "keys", fmt.Sprintf("%q", got.Keys), "none")
	case !isFound && isCurrent && l.mustExist(x, e):
		return wrongField(x, "grantedTTL", 0, "that of a lease that exists")
	case !isFound:
		return checkBounds(x, "TTL", got.TTL, -1, -1)
	case isImpossible:
		return wrongField(x, "grantedTTL", got.GrantedTTL, "0, for a lease that does not exist")
	}
	remaining := int64((l.firstGrant() + l.shortestLife() - x.Return) / time.Second)
	// A new leader adds an election timeout to every lease.
	added := int64(math.Ceil(c.in.ElectionTimeout.Seconds()))
	added += int64(len(c.leases)+c.in.OtherLeases) / leasesEndedPerSecond
	if e.hasNewTermAfter(l.firstGrant()) {
		added += newLeaderSlack
	}
	v := cmp.Or(
		c.checkGrantedTTL(x, "grantedTTL", got.GrantedTTL, l),
		checkBounds(x, "TTL", got.TTL, remaining, got.GrantedTTL+added),
	)
	if v != nil || !r.Keys {
		return v
	}
	return c.checkLeasedKeys(x, got, e)
}

// checkLeasedKeys checks the keys of a lease one by one, because etcd lists them while writes go on.
func (c *checker) checkLeasedKeys(x *etcdapi.Exchange, got *pb.LeaseTimeToLiveResponse, e *epoch) *violation {
	low := int64(1)
	high := e.highestBy(x.Return)
	if e.isLost(high) {
		return nil
	}
	if e.knewLeader(x) {
		low = e.lowestAfter(x.Call)
	}
	steps := c.store.stepsDuring(low, high)
	listed := map[string]bool{}
	for _, key := range got.Keys {
		if listed[string(key)] || !hadLease(steps, key, got.ID) {
			return wrongField(x, "keys", fmt.Sprintf("%q", got.Keys), fmt.Sprintf("a list without this %s", key))
		}
		listed[string(key)] = true
	}
	last := steps[len(steps)-1].state
	isMissing := func(kv *mvccpb.KeyValue) bool { return kv.ModRevision <= low && !listed[string(kv.Key)] }
	if missing := last.withLease(got.ID).filter(isMissing); len(missing) > 0 {
		return wrongField(x, "keys", fmt.Sprintf("%q", got.Keys), fmt.Sprintf("a list with %s", missing[0].Key))
	}
	return nil
}

// hadLease reports whether the key had the lease after one of the steps. It begins with the last, which is the
// likeliest.
func hadLease(steps []step, key []byte, id int64) bool {
	for _, s := range slices.Backward(steps) {
		if s.state.get(key).GetLease() == id {
			return true
		}
	}
	return false
}

// checkLeaseList checks the workload's leases in a list that may be as stale as its node.
func (c *checker) checkLeaseList(x *etcdapi.Exchange, e *epoch) *violation {
	since := c.times.lastStop(x.Node, x.Return)
	listed := map[int64]bool{}
	for _, status := range x.Response.(*pb.LeaseLeasesResponse).Leases {
		id := status.GetID()
		l, isOurs := c.leases[id]
		isOurs = isOurs || (id >= etcdapi.FirstLeaseID && id < etcdapi.FirstLeaseID+etcdapi.LeaseIDs)
		if id == 0 || listed[id] || (isOurs && !l.asKnownTo(x.Node, since).mayExist(x, e)) {
			return wrongField(x, "leases", fmt.Sprintf("a list with %d", id), "one without this entry")
		}
		listed[id] = true
	}
	for _, g := range c.recentGrants(x) {
		l := c.leases[g.id]
		if !listed[g.id] && l.mustExist(x, e) && l.asKnownTo(x.Node, since).mustExist(x, e) {
			return wrongField(x, "leases", fmt.Sprintf("a list without %d", g.id), "one with it")
		}
	}
	return nil
}

// A grantTime is when a lease was asked for.
type grantTime struct {
	at time.Duration
	id int64
}

// indexGrants sets c.grants and c.longestLife.
func (c *checker) indexGrants() {
	for id, l := range c.leases {
		for _, g := range l.grants {
			c.grants = append(c.grants, grantTime{g.call, id})
			if g.ret != never {
				c.longestLife = max(c.longestLife, l.shortestLife())
			}
		}
	}
	slices.SortFunc(c.grants, func(a, b grantTime) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.id, b.id))
	})
}

// recentGrants returns the grants before the call that are not all old enough to have expired.
func (c *checker) recentGrants(x *etcdapi.Exchange) []grantTime {
	before := func(at time.Duration) int {
		return sort.Search(len(c.grants), func(i int) bool { return c.grants[i].at >= at })
	}
	return c.grants[before(x.Call-c.longestLife):before(x.Call)]
}
