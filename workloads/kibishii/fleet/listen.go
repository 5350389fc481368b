package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// controlValue is a value of the control key.
type controlValue struct {
	value    []byte
	revision int64
	seen     time.Time
}

// queueLength is how many commands may wait for a node. A full queue blocks the watch.
const queueLength = 64

// sharedKeysEnd ends the range of the control key, the fleet's size and the aggregator's key, which are adjacent.
const sharedKeysEnd = aggregatorKey + "\x00"

var errUnregistered = fmt.Errorf("its key was deleted, or %w", errLeaseLost)

// listen queues every value of the control key for every node, beginning with its value at the registration. It returns
// when ctx ends, or with errLeaseLost when the key of one of the nodes is gone.
func (a *activeWorker) listen(ctx context.Context, s session) error {
	ranges := []*pb.WatchCreateRequest{{Key: []byte(controlKey), RangeEnd: []byte(sharedKeysEnd)}}
	for _, n := range a.nodes {
		ranges = append(ranges, &pb.WatchCreateRequest{Key: []byte(nodesPrefix + n.key)})
	}
	for ctx.Err() == nil {
		err := a.store.reconcile(ctx, ranges, func(w *watch) error {
			revision, err := a.catchUp(ctx, s)
			for err == nil {
				var events []*clientv3.Event
				events, err = w.next(revision, nil)
				if err == nil {
					err = a.applyChanges(ctx, events)
				}
			}
			return err
		})
		if errors.Is(err, errLeaseLost) {
			return err
		}
		a.logAndBackOff(ctx, "cannot read the control key", err)
	}
	return context.Cause(ctx)
}

// catchUp reads the keys that listen watches, and applies their values. It returns the revision of the read.
func (a *activeWorker) catchUp(ctx context.Context, s session) (revision int64, err error) {
	reads := []clientv3.Op{clientv3.OpGet(controlKey, clientv3.WithRange(sharedKeysEnd))}
	for _, n := range a.nodes {
		reads = append(reads, clientv3.OpGet(nodesPrefix+n.key))
	}
	resp, err := a.store.txn(ctx, "read the control key", nil, reads)
	if err != nil {
		return 0, err
	}
	for i := range a.nodes {
		if own := kvsAt(resp, i+1); len(own) == 0 || own[0].Lease != int64(s.lease) {
			return 0, errUnregistered
		}
	}
	a.wakeups.set(resp.Header.Revision)
	otherAggregates := false
	for _, kv := range kvsAt(resp, 0) {
		switch string(kv.Key) {
		case controlKey:
			a.enqueueMissed(ctx, kv, s.fence)
		case fleetSizeKey:
			a.setFleetSize(kv.Value)
		case aggregatorKey:
			otherAggregates = kv.Lease != int64(s.lease)
		}
	}
	if !otherAggregates {
		a.signalVacancy()
	}
	return resp.Header.Revision, nil
}

// enqueueMissed queues the latest value of the control key, after the earlier ones that etcd still has. It goes back to
// the registration, or to a value that was queued before. That one is queued again, as etcd may have lost its results.
func (a *activeWorker) enqueueMissed(ctx context.Context, latest *mvccpb.KeyValue, fence int64) {
	missed := []*mvccpb.KeyValue{latest}
	for kv := latest; ; {
		alreadyQueued := a.queued.add(fingerprintOf(kv.ModRevision, string(kv.Value)))
		if alreadyQueued || kv.ModRevision <= fence {
			break
		}
		resp, err := a.store.get(ctx, controlKey, clientv3.WithRev(kv.ModRevision-1))
		if err != nil || len(resp.Kvs) == 0 { // the previous value was compacted, or there is none
			break
		}
		kv = resp.Kvs[0]
		missed = append(missed, kv)
	}
	for _, kv := range slices.Backward(missed) {
		a.enqueue(ctx, kv)
	}
}

func (a *activeWorker) enqueue(ctx context.Context, kv *mvccpb.KeyValue) {
	a.queued.add(fingerprintOf(kv.ModRevision, string(kv.Value)))
	for _, n := range a.nodes {
		select {
		case n.queue <- controlValue{kv.Value, kv.ModRevision, time.Now()}:
		case <-ctx.Done():
		}
	}
}

// applyChanges applies changes of the keys that listen watches. After a deletion, it returns errStale.
func (a *activeWorker) applyChanges(ctx context.Context, events []*clientv3.Event) error {
	for _, e := range events {
		switch key := string(e.Kv.Key); {
		case e.Type == clientv3.EventTypeDelete:
			return errStale
		case key == controlKey:
			a.enqueue(ctx, e.Kv)
		case key == fleetSizeKey:
			a.setFleetSize(e.Kv.Value)
			a.wakeups.set(e.Kv.ModRevision)
		}
	}
	return nil
}

func (a *activeWorker) setFleetSize(value []byte) {
	size, _ := strconv.ParseInt(string(value), 10, 32) // 0 is unknown
	a.store.ring.fleetSize.Store(size)
}

// signalVacancy makes this worker campaign for the role of aggregator.
func (a *activeWorker) signalVacancy() {
	select {
	case a.vacant <- struct{}{}:
	default: // a signal is already pending
	}
}
