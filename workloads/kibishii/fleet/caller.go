package fleet

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A Caller sends commands and follows their operations. It is safe for concurrent use.
//
// A command is stored exactly once. Its key is created in one transaction with a second key, which
// contains the number of the operation and that of the call. So an attempt that was not answered can
// be repeated until it is known whether one succeeded. If a caller dies, the operation continues and
// ends by its deadline at the latest; a call with the same OpID and the same command follows that
// operation instead of starting another. A call whose context ends withdraws its command, unless that has started.
type Caller struct {
	store store
	grace time.Duration
	// Watch, unless nil, is called whenever the state of an operation changes. It must not block. While the
	// Caller has to wait, it is called once for each reason, with an Operation in which only Waiting is set.
	Watch func(Operation)
	// ExpectsRestarts makes it wait for a node to come back if all have lost their lease in an operation. Otherwise it
	// fails the operation at once.
	ExpectsRestarts bool

	mu       sync.Mutex
	lastOpID int64 // the last operation ID that it assigned
}

// Call returns a Caller for the etcd cluster. It blocks only if a user must be authenticated. Otherwise the Caller's
// methods wait for the connection.
func Call(ctx context.Context, e Etcd) (*Caller, error) {
	s, err := e.connect(ctx)
	if err != nil {
		return nil, err
	}
	c := &Caller{store: s, grace: grace}
	c.store.waiting = func(reason string) {
		if c.Watch != nil {
			c.Watch(Operation{Waiting: reason})
		}
	}
	return c, nil
}

// Close closes the connection; operations continue.
func (c *Caller) Close() { c.store.close() }

// Nodes returns the names of the nodes that are present.
func (c *Caller) Nodes(ctx context.Context) (names []string, err error) {
	resp, err := c.store.get(ctx, nodesPrefix, clientv3.WithPrefix())
	if err != nil {
		return nil, err
	}
	return nodeNames(resp.Kvs), nil
}

func nodeNames(kvs []*mvccpb.KeyValue) (names []string) {
	for _, m := range nodeRecords(kvs) {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return names
}

// A TooFewError reports that fewer nodes than wanted registered in time.
type TooFewError struct {
	Want       int
	Registered []string
}

func (e *TooFewError) Error() string {
	return fmt.Sprintf("%d nodes are there (%v), want %d", len(e.Registered), e.Registered, e.Want)
}

// Await waits until n nodes are registered, and returns their names. If ctx ends first, the error is
// a *TooFewError, unless etcd never answered.
func (c *Caller) Await(ctx context.Context, n int) (names []string, err error) {
	return c.awaitNodes(ctx, n, nil)
}

// awaitNodes is Await, but also waits for the nodes with the required names.
func (c *Caller) awaitNodes(ctx context.Context, n int, required []string) (names []string, err error) {
	answered := false
	err = c.store.reconcile(ctx, prefixRange(nodesPrefix), func(w *watch) error {
		for {
			resp, err := c.store.get(ctx, nodesPrefix, clientv3.WithPrefix())
			if err != nil {
				return err
			}
			names = nodeNames(resp.Kvs)
			answered = true
			if len(names) >= n && len(without(required, names)) == 0 {
				return nil
			}
			if _, err := w.next(resp.Header.Revision, nil); err != nil {
				return err
			}
		}
	})
	if err != nil && answered && ctx.Err() != nil {
		return names, &TooFewError{n, names}
	}
	return names, err
}

const (
	// defaultTimeout is the deadline of a command that has none.
	defaultTimeout = time.Hour
	// grace is the time after its deadline within which an operation must end: one lease, so that
	// the aggregator may die meanwhile. After that, the caller ends the operation.
	grace = defaultLease + expirySlack
	// forceEndTimeout is how long the caller tries to end it.
	forceEndTimeout = 10 * time.Second
)

// Do sends the command and follows the operation to its end. An error means that the command is not
// valid, that etcd has lost it, or that the end was not observed. The Operation is then what was observed, and its
// Status is Unknown. A generate first waits for the end of a freeze, which does not count towards its timeout.
func (c *Caller) Do(ctx context.Context, command Command) (Operation, error) {
	for {
		op, err := c.attempt(ctx, command)
		if !errors.Is(err, errFrozen) {
			return op, err
		}
		c.store.waiting("the workers are frozen; kibishii run thaw resumes them")
		if err := c.store.awaitDeletion(ctx, frozenKey); err != nil {
			return op, err
		}
	}
}

// attempt is Do, but returns errFrozen instead of waiting.
func (c *Caller) attempt(ctx context.Context, command Command) (Operation, error) {
	command.Timeout = cmp.Or(command.Timeout, defaultTimeout)
	if err := command.Validate(); err != nil {
		return Operation{Status: Unknown, Cmd: command.Cmd, Spec: command.Spec, Error: err.Error()}, err
	}
	o := &Operation{OpID: command.OpID, Cmd: command.Cmd, Spec: command.Spec, Status: Unknown, Put: time.Now()}
	o.lastChange = o.Put
	o.needsNodes = command.After != ""
	s := c.store.withRetryCounter()
	bounded, cancel := context.WithDeadlineCause(ctx, o.Put.Add(command.Timeout+c.grace), errDeadline)
	defer cancel()
	err := c.putCommand(bounded, s, o, command)
	if err == nil {
		err = c.follow(bounded, s, o)
	}
	switch {
	case errors.Is(err, errNoNodes):
		err = c.forceEnd(ctx, s, o, errNoNodes.Error())
	case err != nil && errors.Is(context.Cause(bounded), errDeadline):
		err = c.forceEnd(ctx, s, o, fmt.Sprintf("%v after the command", command.Timeout))
	}
	if err != nil && ctx.Err() != nil && o.Started.IsZero() {
		err = o.withdraw(ctx, s, err)
	}
	o.Retries = s.retries.Load()
	if err != nil {
		o.Status = Unknown
		o.Error = err.Error()
		o.recordChange(time.Now())
	}
	return *o, err
}

// commandRecord is the value of a key below commandsPrefix.
type commandRecord struct {
	Call    string          `json:"call"` // a number unique to that call; "" if a node stored the command
	Command json.RawMessage `json:"command"`
}

// putCommand stores the command, and sets the operation's number and the revision of the command.
func (c *Caller) putCommand(ctx context.Context, s store, o *Operation, command Command) error {
	call := rand.Text()
	fixedID := command.OpID != ""
	for {
		if !fixedID {
			command.OpID = strconv.FormatInt(c.nextOpID(time.Now()), 10)
		}
		o.OpID = command.OpID
		value := command.encode()
		key := commandsPrefix + o.OpID
		o.record = encode(commandRecord{call, json.RawMessage(value)})
		unused := []clientv3.Cmp{createdAt(key, 0), createdAt(opsPrefix+o.OpID, 0)}
		puts := []clientv3.Op{
			clientv3.OpPut(key, o.record),
			clientv3.OpPut(controlKey, value+"\n"),
		}
		if command.Cmd != kibishii.CmdVerify {
			unused = append(unused, createdAt(frozenKey, 0))
		}
		if command.Cmd == cmdFreeze {
			puts = append(puts, clientv3.OpPut(frozenKey, o.OpID, clientv3.WithLease(command.freezeLease)))
		}
		resp, err := s.txn(ctx, "put the command", unused, puts, clientv3.OpGet(key), clientv3.OpGet(frozenKey))
		if err != nil {
			return err
		}
		o.Acknowledged = time.Now()
		if resp.Succeeded {
			o.CommandRev = resp.Header.Revision
			return nil
		}
		for _, kv := range kvsAt(resp, 0) {
			var stored commandRecord
			err := json.Unmarshal(kv.Value, &stored)
			sameCommand := fixedID && string(stored.Command) == value
			if err == nil && (stored.Call == call || sameCommand) {
				o.CommandRev = kv.CreateRevision
				o.record = string(kv.Value)
				o.Repeated = stored.Call != call
				return nil
			}
		}
		if command.Cmd != kibishii.CmdVerify && createRevisionAt(resp, 1) != 0 {
			return errFrozen
		}
		if fixedID {
			return fmt.Errorf("operation %s: another command already uses that ID", o.OpID)
		}
	}
}

// opIDLag is subtracted from the Unix time to form an operation ID. That avoids the IDs of the original Kibishii's
// scripts, which use the Unix time itself. IDs cannot be larger instead, because its workers read them as 32 bits.
const opIDLag = 1_000_000_000

// nextOpID returns the next operation ID to try: the Unix time less opIDLag, or the last ID plus one if that is
// greater. Each try of a used ID costs a transaction, so with the time alone, a series of sub-second operations would
// get slower and slower.
func (c *Caller) nextOpID(now time.Time) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastOpID = max(now.Unix()-opIDLag, c.lastOpID+1)
	return c.lastOpID
}

// spareOpID returns an operation ID that no script will choose, and that leaves the IDs of the coming seconds free.
func spareOpID() string { return strconv.FormatInt(time.Now().UnixMicro(), 10) }

// follow observes the operation from its command to its end. If etcd has lost the command, it makes sure that the
// operation cannot start, and returns errCommandLost.
func (c *Caller) follow(ctx context.Context, s store, o *Operation) error {
	o.recordChange(o.Acknowledged)
	ranges := prefixRange(root)
	ranges[0].StartRevision = o.CommandRev + 1 // the first watch shows every step, and when it happened
	err := s.reconcile(ctx, ranges, func(w *watch) error {
		replays := ranges[0].StartRevision != 0
		ranges[0].StartRevision = 0
		resp, err := s.get(ctx, commandsPrefix+o.OpID)
		if err != nil {
			return err
		}
		if len(resp.Kvs) == 0 || string(resp.Kvs[0].Value) != o.record {
			return errCommandLost
		}
		revision := o.CommandRev
		if !replays {
			revision, err = c.loadOperation(ctx, s, o)
		}
		for err == nil && !o.hasEnded() {
			err = c.applyNext(ctx, s, w, o, revision)
		}
		return err
	})
	if errors.Is(err, errCommandLost) { // a worker may still have it in its queue
		bounded, cancel := context.WithTimeout(ctx, forceEndTimeout)
		defer cancel()
		_, _ = swapStanding(bounded, s, o.OpID, 0, rejectedStanding(err), nil)
	}
	if err != nil {
		return fmt.Errorf("follow operation %s: %w", o.OpID, err)
	}
	return nil
}

func (o *Operation) hasEnded() bool { return !o.Ended.IsZero() }

// applyNext applies the next changes after the revision. If none come, the member may be cut off from the leader, or
// etcd may be refusing the nodes' writes. A write that has no effect then causes a failover, or shows the reason.
func (c *Caller) applyNext(ctx context.Context, s store, w *watch, o *Operation, revision int64) error {
	events, err := w.next(revision, time.After(s.ring.timeout()))
	if err != nil {
		return err
	}
	key := commandsPrefix + o.OpID
	if len(events) == 0 {
		never := []clientv3.Cmp{createdAt(key, -1)}
		_, err := s.txn(ctx, "write to etcd", never, []clientv3.Op{clientv3.OpPut(key, o.record)})
		if err != nil || c.ExpectsRestarts {
			return err
		}
		return o.checkNodesLeft(ctx, s)
	}
	now := time.Now()
	for _, e := range events {
		if e.Type == clientv3.EventTypeDelete && string(e.Kv.Key) == key && !o.hasEnded() {
			return errStale
		}
		o.apply(e, now)
	}
	o.Retries = s.retries.Load()
	if c.Watch != nil {
		snapshot := *o
		snapshot.Nodes = slices.Clone(o.Nodes)
		c.Watch(snapshot)
	}
	return nil
}

var errNoNodes = errors.New("no node is left")

// checkNodesLeft returns errNoNodes if the operation has started and no node is registered, so that no aggregator can
// end it. A command that has not started waits for the next node, and the caller says so. One that needs the nodes of
// an earlier operation does not wait.
func (o *Operation) checkNodesLeft(ctx context.Context, s store) error {
	resp, err := s.get(ctx, nodesPrefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	switch {
	case err != nil || resp.Count > 0:
		return err
	case len(o.Starting) > 0 || o.needsNodes:
		return errNoNodes
	case !o.saidNoNodes:
		o.saidNoNodes = true
		s.waiting("no node is registered to start operation " + o.OpID)
	}
	return nil
}

// loadOperation applies the state of the operation at one revision, which it returns. Statuses and results come before
// the operation's own key, in the order in which they were put.
func (c *Caller) loadOperation(ctx context.Context, s store, o *Operation) (revision int64, err error) {
	resp, err := s.txn(ctx, "read operation "+o.OpID, nil, []clientv3.Op{
		clientv3.OpGet(startingPrefix + o.OpID),
		clientv3.OpGet(statusPrefix+o.OpID+"/", clientv3.WithPrefix()),
		clientv3.OpGet(resultsPrefix+o.OpID+"/", clientv3.WithPrefix()),
		clientv3.OpGet(opsPrefix + o.OpID),
	})
	if err != nil {
		return 0, err
	}
	now := time.Now()
	for i := range resp.Responses {
		for _, kv := range kvsAt(resp, i) {
			o.apply(&clientv3.Event{Type: clientv3.EventTypePut, Kv: kv}, now)
		}
	}
	return resp.Header.Revision, nil
}

// forceEnd ends an operation that is overdue, because no worker is left to aggregate it or none ever started it. It
// cannot start later either, since starting requires that the operation has no key.
func (c *Caller) forceEnd(ctx context.Context, s store, o *Operation, why string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, forceEndTimeout, errDeadline)
	defer cancel()
	for {
		a := newAggregator(s)
		revision, err := a.load(ctx)
		if err != nil {
			return err
		}
		to := rejectedStanding(fmt.Errorf("no node has started it, %s", why))
		var mod int64
		var members []nodeRecord
		if op := a.ops[o.OpID]; op != nil {
			op.expiryReason = why
			to = op.standing()
			mod = op.modRevision
			members = op.members
		}
		_, err = swapStanding(ctx, s, o.OpID, mod, to, members)
		if err != nil && !errors.Is(err, errOverwritten) { // errOverwritten may mean that somebody else ended it
			return err
		}
		hadNoKey := err == nil && mod == 0
		if hadNoKey && !o.Started.IsZero() {
			return fmt.Errorf("etcd has lost operation %s after it started, for example in a restore", o.OpID)
		}
		if _, err := c.loadOperation(ctx, s, o); err != nil || o.hasEnded() {
			return err
		}
		if !sleepJittered(ctx, minBackoff) {
			return fmt.Errorf("end operation %s after revision %d: %w", o.OpID, revision, context.Cause(ctx))
		}
	}
}
