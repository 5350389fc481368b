package model

import (
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// checkKV checks the response to a request on keys, and that the history has exactly its changes.
func (c *checker) checkKV(x *etcdapi.Exchange, op *pb.RequestOp, epoch *epoch) *violation {
	e, want := c.store.execute(op, baseRevision(x), x.Response)
	if refusal, isDue := c.dueRefusal(x, e, epoch); isDue {
		return wrongOutcome(x, "the refusal "+refusal.String())
	}
	if !proto.Equal(x.Response, want) {
		return wrongResponse(x, want)
	}
	if len(e.events) == 0 {
		return nil
	}
	revision := e.base + 1
	s := &c.store.steps[c.store.indexAt(revision)]
	var stored []*mvccpb.Event
	if s.revision == revision {
		stored = s.events
	}
	switch {
	case !equalEvents(stored, e.events):
		return wrongChanges(x, stored, e.events)
	case s.isAcknowledged:
		return wrongField(x, "header.revision", revision, "a revision that no other write has")
	}
	s.isAcknowledged = true
	return nil
}

func equalEvents(a, b []*mvccpb.Event) bool {
	return slices.EqualFunc(a, b, func(a, b *mvccpb.Event) bool { return proto.Equal(a, b) })
}

// dueRefusal returns a refusal that the store had to give in place of the execution, if there is one.
func (c *checker) dueRefusal(x *etcdapi.Exchange, e *execution, epoch *epoch) (_ etcdapi.Refusal, isDue bool) {
	if len(e.refusals) > 0 {
		return e.refusals[0], true
	}
	for _, id := range e.leases {
		if !c.leases[id].mayExist(x, epoch) {
			return etcdapi.LeaseNotFound, true
		}
	}
	// A node that answers by itself may not know of the compaction yet.
	if len(e.pastRevisions) > 0 && isLinearizable(x) {
		return etcdapi.Compacted, slices.Min(e.pastRevisions) < c.times.certainCompaction(x.Call)
	}
	return etcdapi.Refusal{}, false
}

// checkRefusal checks that a well-formed request deserved the refusal at some revision during its call.
func (c *checker) checkRefusal(x *etcdapi.Exchange, refusal etcdapi.Refusal, epoch *epoch) *violation {
	op := etcdapi.AsOp(x.Request)
	if op == nil {
		return c.checkLeaseRefusal(x, refusal, epoch)
	}
	low := int64(1)
	high := epoch.highestBy(x.Return)
	if isLinearizable(x) {
		low = epoch.lowestAfter(x.Call)
	}
	for _, s := range slices.Backward(c.store.stepsDuring(low, high)) {
		// Of the revisions with this state, the first has the most future, and the last the most past.
		for _, base := range []int64{max(low, s.revision), max(low, high)} {
			if e, _ := c.store.execute(op, base, nil); c.mayRefuse(x, refusal, e, epoch) {
				return nil
			}
		}
		high = s.revision - 1
	}
	_, want := c.store.execute(op, max(low, epoch.highestBy(x.Return)), nil)
	return wrongOutcome(x, fmt.Sprintf("another outcome at every revision from %d on, such as %s", low, text(want)))
}

// mayRefuse reports whether the refusal can be right in place of the execution.
func (c *checker) mayRefuse(x *etcdapi.Exchange, refusal etcdapi.Refusal, e *execution, epoch *epoch) bool {
	switch refusal {
	case etcdapi.LeaseNotFound:
		return slices.ContainsFunc(e.leases, func(id int64) bool { return !c.leases[id].mustExist(x, epoch) })
	case etcdapi.Compacted:
		needed := e.pastRevisions
		if x.Method == etcdapi.MethodRangeStream { // its later parts read the revision of the first
			needed = append(needed, e.base)
		}
		return len(needed) > 0 && slices.Min(needed) < c.possibleCompaction(epoch, x.Return)
	}
	return slices.Contains(e.refusals, refusal)
}
