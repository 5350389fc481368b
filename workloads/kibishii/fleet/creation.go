package fleet

import (
	"context"
	"math/rand/v2"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A creationWait is a node's wait for an operation to be created.
//
// Creating it costs etcd the list of all nodes, so only the aggregator does that, and wakes the others. If it is dying
// or busy, one node at a time substitutes. If all did, a slow etcd would get n lists of n nodes.
type creationWait struct {
	worker   *activeWorker
	op       *operation
	seen     int64 // a revision at which the operation did not exist
	pause    time.Duration
	timedOut bool // nothing ended the last sleep early

	lastOffer   int64 // the revision at which this node last offered to substitute
	substitutes bool
}

func (w *creationWait) isCreator() bool {
	return w.substitutes || (w.worker.aggregating.Load() && w.op.node == w.worker.nodes[0])
}

// sleep returns when the operation may exist or this node should create it, and at the latest after a growing pause.
func (w *creationWait) sleep(ctx context.Context) {
	revision, woken := w.worker.wakeups.load()
	if w.timedOut = false; revision > w.seen || w.isCreator() {
		return
	}
	select {
	case <-woken:
	case <-ctx.Done():
	case <-time.After(w.pause + rand.N(w.pause/4)):
		w.timedOut = true
		w.pause = max(w.pause, min(2*w.pause, maxAttemptTimeout))
	}
}

// offerToSubstitute makes this node the substitute, unless another became that since the command or the last offer.
func (w *creationWait) offerToSubstitute(ctx context.Context) error {
	o := w.op
	vacant := clientv3.Compare(clientv3.ModRevision(substituteKey), "<", max(o.revision, w.lastOffer)+1)
	resp, err := o.store.txn(ctx, "offer to create operation "+o.OpID,
		[]clientv3.Cmp{vacant}, []clientv3.Op{clientv3.OpPut(substituteKey, o.node.name)}, clientv3.OpGet(substituteKey))
	if err != nil {
		return err
	}
	// An earlier attempt, whose answer did not come, may have put this node's name.
	w.substitutes = resp.Succeeded || valueAt(resp, 0) == o.node.name
	w.lastOffer = resp.Header.Revision
	return nil
}
