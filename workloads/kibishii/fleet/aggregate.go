package fleet

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// minWriteInterval is the minimum time between two writes of an operation. Its last write is exempt.
// Each write lists the nodes, so the time grows with their number.
const (
	minWriteInterval     = 50 * time.Millisecond
	writeIntervalPerNode = 2 * time.Millisecond
)

// aggregate makes this worker the aggregator whenever there is no other, until its lease is lost.
func (a *activeWorker) aggregate(ctx context.Context, s session) {
	defer a.aggregating.Store(false)
	for ctx.Err() == nil {
		elected, err := a.campaign(ctx, s)
		if err != nil {
			a.logAndBackOff(ctx, "cannot stand for the aggregator", err)
			continue
		}
		if elected > 0 {
			a.aggregating.Store(true)
			a.wakeups.set(elected)
			a.Log.Info("aggregates the results")
			a.aggregateAll(ctx, s)
			a.aggregating.Store(false)
			continue
		}
		select {
		case <-a.vacant:
		case <-ctx.Done():
		}
	}
}

// campaign takes the aggregator's key if nobody has it. If this worker has it, it returns the present revision.
func (a *activeWorker) campaign(ctx context.Context, s session) (elected int64, err error) {
	n := a.nodes[0]
	conditions := []clientv3.Cmp{createdAt(aggregatorKey, 0), createdAt(nodesPrefix+n.key, s.fence)}
	put := clientv3.OpPut(aggregatorKey, n.name, clientv3.WithLease(s.lease))
	get := clientv3.OpGet(aggregatorKey)
	resp, err := a.store.txn(ctx, "stand for the aggregator", conditions, []clientv3.Op{put}, get)
	if err != nil {
		return 0, err
	}
	if resp.Succeeded {
		return resp.Header.Revision, nil
	}
	switch kvs := kvsAt(resp, 0); {
	case len(kvs) == 0:
		return 0, errLeaseLost
	case kvs[0].Lease == int64(s.lease):
		return resp.Header.Revision, nil
	}
	return 0, nil
}

// aggregateAll aggregates until ctx ends or the aggregator's key is no longer this worker's.
func (a *activeWorker) aggregateAll(ctx context.Context, s session) {
	var announcing sync.WaitGroup
	defer announcing.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	announcing.Go(func() { a.store.announceElections(ctx) })
	err := a.store.reconcile(ctx, prefixRange(root), func(w *watch) error {
		resp, err := a.store.get(ctx, aggregatorKey)
		if err != nil || len(resp.Kvs) == 0 || resp.Kvs[0].Lease != int64(s.lease) {
			return err
		}
		return newAggregator(a.store).run(ctx, w)
	})
	if err != nil {
		a.logAndBackOff(ctx, "cannot aggregate: reading everything again", err)
	}
}

// aggregator holds all running operations as of one revision of the store.
type aggregator struct {
	store  store
	fences map[string]int64 // fences, by key
	ops    map[string]*openOperation
	live   bool // changes arrive as they happen
}

// openOperation is an operation that has not ended.
type openOperation struct {
	tally
	modRevision  int64     // of the operation's key
	initialValue string    // its first value
	lastValue    string    // what this aggregator wrote last
	dirty        bool      // its key has to be written
	nextWrite    time.Time // the earliest time of the next write
	deadline     time.Time
	limit        time.Duration
}

func newAggregator(s store) *aggregator {
	return &aggregator{store: s, fences: map[string]int64{}, ops: map[string]*openOperation{}}
}

// run reads the running operations, follows the changes, and aggregates. It returns errStale when everything must be
// read again.
func (a *aggregator) run(ctx context.Context, w *watch) error {
	revision, err := a.load(ctx)
	if err != nil {
		return err
	}
	for {
		wait, err := a.writeDirty(ctx)
		if err != nil {
			return err
		}
		events, err := w.next(revision, time.After(wait))
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := a.apply(e); err != nil {
				return err
			}
		}
	}
}

// load reads the running operations and everything about them as of one revision.
func (a *aggregator) load(ctx context.Context) (revision int64, err error) {
	started, err := a.store.get(ctx, startingPrefix, clientv3.WithPrefix())
	if err != nil {
		return 0, err
	}
	revision = started.Header.Revision
	at := clientv3.WithRev(revision)
	nodes, err := a.store.get(ctx, nodesPrefix, clientv3.WithPrefix(), at)
	if err != nil {
		return 0, err
	}
	kvs := started.Kvs
	kvs = append(kvs, nodes.Kvs...)
	for _, kv := range started.Kvs {
		op := strings.TrimPrefix(string(kv.Key), startingPrefix)
		own, err := a.store.get(ctx, opsPrefix+op, at)
		if err != nil {
			return 0, err
		}
		results, err := a.store.get(ctx, resultsPrefix+op+"/", clientv3.WithPrefix(), at)
		if err != nil {
			return 0, err
		}
		kvs = append(append(kvs, own.Kvs...), results.Kvs...)
	}
	for _, kv := range kvs {
		if err := a.apply(&clientv3.Event{Type: clientv3.EventTypePut, Kv: kv}); err != nil {
			return 0, err
		}
	}
	a.live = true
	return revision, nil
}

// apply applies one change. Keys of one revision arrive in the order in which they were put:
// the starting key before the operation's key.
func (a *aggregator) apply(e *clientv3.Event) error {
	key := string(e.Kv.Key)
	put := e.Type == clientv3.EventTypePut
	switch {
	case key == aggregatorKey && !put:
		return errStale
	case strings.HasPrefix(key, nodesPrefix):
		name := strings.TrimPrefix(key, nodesPrefix)
		delete(a.fences, name)
		if put {
			a.fences[name] = e.Kv.CreateRevision
		}
		for _, op := range a.ops {
			op.dirty = true
		}
	case strings.HasPrefix(key, startingPrefix):
		op := strings.TrimPrefix(key, startingPrefix)
		delete(a.ops, op)
		if put {
			return a.addOperation(op, e.Kv.Value)
		}
	case strings.HasPrefix(key, opsPrefix):
		if op := a.ops[strings.TrimPrefix(key, opsPrefix)]; op != nil && put {
			op.modRevision = e.Kv.ModRevision
		}
	case strings.HasPrefix(key, resultsPrefix) && put:
		a.applyResult(strings.TrimPrefix(key, resultsPrefix), e.Kv.Value)
	}
	return nil
}

// addOperation starts to track an operation, given the value of its starting key.
func (a *aggregator) addOperation(op string, value []byte) error {
	var s startRecord
	if err := json.Unmarshal(value, &s); err != nil {
		return fmt.Errorf("read %s%s: %w", startingPrefix, op, err)
	}
	limit := time.Duration(s.Timeout) * time.Second
	a.ops[op] = &openOperation{
		cmd: s.Cmd, pass: s.PassNum, members: s.Members, results: map[string]bool{}, fences: a.fences,
		initialValue: encode(s.standing()), dirty: true, limit: limit, deadline: a.startTime(s, time.Now()).Add(limit),
	}
	return nil
}

// startTime returns when the operation started: now, if this aggregator sees it happen, or else the
// time by the clock of the node that created it. Otherwise each new aggregator would restart its
// deadline.
func (a *aggregator) startTime(s startRecord, now time.Time) time.Time {
	if a.live || s.At.IsZero() || s.At.After(now) {
		return now
	}
	return s.At
}

// applyResult records a result, whose key has the form opID/name. A result that cannot be decoded is a failure.
func (a *aggregator) applyResult(key string, value []byte) {
	opID, name, _ := strings.Cut(key, "/")
	if op := a.ops[opID]; op != nil {
		var r report
		op.results[name] = json.Unmarshal(value, &r) == nil && r.Success()
		op.dirty = true
	}
}

// writeDirty writes the state of the operations that have changed. wait is the time until the next
// write that is due without a change.
func (a *aggregator) writeDirty(ctx context.Context) (wait time.Duration, err error) {
	wait = time.Hour
	now := time.Now()
	for id, op := range a.ops {
		if now.After(op.deadline) && op.expiryReason == "" {
			op.expiryReason = fmt.Sprintf("%v after the start", op.limit)
			op.dirty = true
		}
		wait = min(wait, op.deadline.Sub(now))
		if !op.dirty {
			continue
		}
		if now.Before(op.nextWrite) && op.awaitsNode() {
			wait = min(wait, op.nextWrite.Sub(now))
			continue
		}
		if err := a.write(ctx, id, op, op.standing()); err != nil {
			return 0, err
		}
	}
	return max(wait, time.Millisecond), nil
}

// write stores the operation's state if it has changed, and forgets an operation that has ended.
func (a *aggregator) write(ctx context.Context, id string, op *openOperation, s Standing) error {
	interval := max(minWriteInterval, time.Duration(len(op.members))*writeIntervalPerNode)
	// The pause begins after the write. A slow write would use it up, and each queued result would get its own write.
	defer func() { op.nextWrite = time.Now().Add(interval) }()
	op.dirty = false
	value := encode(s)
	if value == op.lastValue || (op.lastValue == "" && value == op.initialValue) {
		return nil
	}
	mod, err := swapStanding(ctx, a.store, id, op.modRevision, s, op.members)
	if err != nil {
		return err
	}
	op.modRevision = mod
	op.lastValue = value
	if s.Status != running {
		delete(a.ops, id)
	}
	return nil
}

// errOverwritten means that the operation's key has changed: another worker wrote it, or this one did in an attempt
// whose response was lost. It also covers a node that lost its lease before the aggregator saw that.
var errOverwritten = fmt.Errorf("%w: somebody else wrote the operation's key, or a node lost its lease", errStale)

// maxConditions is the most conditions that etcd allows in a transaction by default.
const maxConditions = 128

// swapStanding writes the operation's state if its key was last modified at the revision mod. A success also requires
// that no node has lost its lease, for as many nodes as one transaction can check.
func swapStanding(
	ctx context.Context, s store, id string, mod int64, to Standing, members []nodeRecord,
) (revision int64, err error) {
	conditions := []clientv3.Cmp{clientv3.Compare(clientv3.ModRevision(opsPrefix+id), "=", mod)}
	if to.Status == Success {
		for _, m := range members[:min(len(members), maxConditions-1)] {
			conditions = append(conditions, createdAt(nodesPrefix+m.Key, m.Fence))
		}
	}
	then := []clientv3.Op{clientv3.OpPut(opsPrefix+id, encode(to))}
	if to.Status != running {
		then = append(then, clientv3.OpDelete(runningPrefix+id), clientv3.OpDelete(startingPrefix+id))
		if to.cmd == string(kibishii.CmdGenerate) {
			then = append(then, clientv3.OpPut(generatedPrefix+to.pass, encode(to.generation(id))))
		}
	}
	resp, err := s.txn(ctx, "write operation "+id, conditions, then)
	if err == nil && !resp.Succeeded {
		err = errOverwritten
	}
	if err != nil {
		return 0, err
	}
	return resp.Header.Revision, nil
}
