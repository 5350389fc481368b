package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// statusInterval is the time between two reports of a node's progress.
const statusInterval = 10 * time.Second

// operation is a command that a node carries out.
type operation struct {
	Command
	node           *node
	session        session
	store          store  // counts this operation's retries
	revision       int64  // of the command
	createRevision int64  // the revision that created the operation
	rosterDigest   string // of the nodes with which it started
	record         string // the value of its key below commandsPrefix
}

// fingerprint identifies the command. Its revision and its operation ID do not, because both can be reused after a
// restore.
func (o *operation) fingerprint() fingerprint { return fingerprintOf(o.call(), o.encode()) }

// call returns the unique number of the Caller's call, or "" if a script put the command.
func (o *operation) call() string {
	var stored commandRecord
	_ = json.Unmarshal([]byte(o.record), &stored) // a script's command may have no record
	return stored.Call
}

// guards returns the conditions that the node is still registered, and that etcd still has the command.
func (o *operation) guards() []clientv3.Cmp {
	guards := []clientv3.Cmp{createdAt(o.nodeKey(), o.session.fence)}
	if o.record != "" { // workers of early releases do not store a script's command
		guards = append(guards, clientv3.Compare(clientv3.Value(commandsPrefix+o.OpID), "=", o.record))
	}
	return guards
}

func (o *operation) statusKey() string { return statusPrefix + o.OpID + "/" + o.node.name }
func (o *operation) resultKey() string { return resultsPrefix + o.OpID + "/" + o.node.name }
func (o *operation) nodeKey() string   { return nodesPrefix + o.node.key }

// execute carries out the command in a value of the control key, if it is for this node and has not
// been done yet. Only errLeaseLost matters to the caller; the log and the operation's keys have the
// rest.
func (a *activeWorker) execute(ctx context.Context, s session, n *node, entry controlValue) error {
	log := a.Log.With("node", n.name, "revision", entry.revision)
	command, err := decodeCommand(entry.value)
	if err != nil {
		log.Error("no command", "error", err, "op", command.OpID)
		return a.reject(ctx, command.OpID, err)
	}
	o := &operation{Command: command, node: n, session: s, store: a.store.withRetryCounter(), revision: entry.revision}
	if o.Timeout == 0 {
		o.Timeout = a.Limit
	}
	log = log.With("op", o.OpID, "cmd", o.Cmd, "pass", o.Spec.Pass)
	skipReason, err := a.join(ctx, o)
	seen := err == nil && n.seen.add(o.fingerprint())
	if seen && skipReason == "" && n.overdue == o.createRevision { // the aggregator is about to end it
		skipReason = errDeadline.Error()
	}
	if err != nil || skipReason != "" {
		log.Info("passed over", "because", skipReason, "error", err)
		return err
	}
	if seen {
		log.Warn("passed over", "because", errRepeated)
		return o.putResult(ctx, o.earlierResult())
	}
	log.Info("begins")
	err = a.runOperation(ctx, o, entry.seen.Add(o.Timeout))
	if errors.Is(err, errDeadline) {
		n.overdue = o.createRevision
	}
	log.Info("ended", "error", err, "lease_lost", errors.Is(err, errLeaseLost))
	return err
}

var errRepeated = errors.New("this node has had the command before: etcd was restored, or the opID was used again")

// earlierResult returns the result of a command that comes a second time. Carrying it out again would overwrite later
// passes. A script's command fails, because the script may have sent it again to learn what the tree holds now.
func (o *operation) earlierResult() kibishii.Result {
	if last := o.node.last; o.call() != "" && last.command == o.fingerprint() && last.lease == o.session.lease {
		return last.result
	}
	return kibishii.Result{Cmd: o.Cmd, Error: errRepeated.Error()}
}

// reject marks the operation as failed, because its command is invalid. It does so even if the operation has ended: an
// earlier command with the same number may have succeeded, and that must not count for this one.
func (a *activeWorker) reject(ctx context.Context, opID string, why error) error {
	if opID == "" {
		return nil
	}
	key := opsPrefix + opID
	value := encode(rejectedStanding(why))
	// All nodes reject the command, but only one writes. A comparison with the value of a missing key always fails, so
	// a missing key needs a condition of its own.
	for _, unwritten := range []clientv3.Cmp{createdAt(key, 0), clientv3.Compare(clientv3.Value(key), "!=", value)} {
		resp, err := a.store.txn(ctx, "reject "+opID, []clientv3.Cmp{unwritten}, []clientv3.Op{
			clientv3.OpPut(key, value), clientv3.OpDelete(runningPrefix + opID), clientv3.OpDelete(startingPrefix + opID),
		})
		if err != nil || resp.Succeeded {
			return err
		}
	}
	return nil
}

func encode(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // all types of this package can be encoded
	}
	return string(b)
}

// join finds or creates the operation. skipReason is not empty if this node takes no part in it.
func (a *activeWorker) join(ctx context.Context, o *operation) (skipReason string, err error) {
	wait := creationWait{worker: a, op: o, seen: o.revision, pause: o.store.ring.timeout()}
	if o.revision > o.session.fence { // otherwise the operation may have been created before this node listened
		wait.sleep(ctx)
	}
	for {
		resp, err := o.store.txn(ctx, "look at operation "+o.OpID, nil, []clientv3.Op{
			clientv3.OpGet(o.nodeKey(), clientv3.WithKeysOnly()),
			clientv3.OpGet(opsPrefix+o.OpID, clientv3.WithKeysOnly()),
			clientv3.OpGet(runningPrefix + o.OpID),
			clientv3.OpGet(o.resultKey(), clientv3.WithKeysOnly()),
			clientv3.OpGet(commandsPrefix + o.OpID),
			clientv3.OpGet(frozenKey, clientv3.WithKeysOnly()),
			clientv3.OpGet(controlKey, clientv3.WithKeysOnly(), clientv3.WithMinModRev(o.revision)),
		})
		if err != nil {
			return "", err
		}
		// The create revision of each key, or 0 if it does not exist.
		self := createRevisionAt(resp, 0)
		op := createRevisionAt(resp, 1)
		running := createRevisionAt(resp, 2)
		result := createRevisionAt(resp, 3)
		frozen := createRevisionAt(resp, 5)
		control := createRevisionAt(resp, 6)
		o.record = valueAt(resp, 4)
		conflict := o.checkSameCommand()
		switch {
		case self != o.session.fence:
			return "", errLeaseLost
		case op != 0 && conflict != nil:
			return conflict.Error(), a.reject(ctx, o.OpID, conflict)
		case op != 0 && running == 0:
			return "it has ended", nil
		case op != 0 && running < o.session.fence:
			return "it started without this node", nil
		case result != 0:
			return "this node has done it", nil
		case op != 0:
			o.createRevision = running
			o.rosterDigest = valueAt(resp, 2)
			return "", nil
		case control == 0 && (o.record == "" || conflict != nil):
			return errCommandLost.Error(), nil
		}
		heldBack := o.Cmd == kibishii.CmdGenerate && frozen != 0 && frozen < o.revision // scripts do not wait
		if wait.timedOut && !heldBack && !wait.isCreator() {
			if err := wait.offerToSubstitute(ctx); err != nil {
				return "", err
			}
		}
		switch {
		case !wait.isCreator():
			wait.seen = resp.Header.Revision
			wait.sleep(ctx)
		case heldBack:
			sleepJittered(ctx, thawPollInterval)
		default:
			if err := a.create(ctx, o, o.record != "" && conflict == nil); err != nil {
				return "", err
			}
		}
	}
}

// checkSameCommand returns an error if a different command is stored under the operation's number.
func (o *operation) checkSameCommand() error {
	var stored commandRecord
	if json.Unmarshal([]byte(o.record), &stored) != nil {
		return nil
	}
	first, err := decodeCommand(stored.Command)
	if err == nil && (first.Cmd != o.Cmd || first.Spec != o.Spec) {
		return fmt.Errorf("operation %s already ran as %s of pass %d; give every command its own opID",
			o.OpID, first.Cmd, first.Spec.Pass)
	}
	return nil
}

// createRevisionAt returns the create revision of the key that a transaction's i-th get found, or 0 if it found none.
func createRevisionAt(resp *clientv3.TxnResponse, i int) int64 {
	for _, kv := range kvsAt(resp, i) {
		return kv.CreateRevision
	}
	return 0
}

// startRecord is the value of a key below startingPrefix.
type startRecord struct {
	OpID    string       `json:"opID"`
	Timeout int64        `json:"timeout"`     // seconds
	At      time.Time    `json:"at,omitzero"` // when, by the clock of the node that created it
	Members []nodeRecord `json:"members"`
	Cmd     string       `json:"cmd,omitempty"`
	PassNum string       `json:"passNum,omitempty"`
}

// create creates the operation with the registered nodes. It does nothing if another node is faster, if a node
// registers meanwhile, or if etcd has lost the command. It also stores the command, unless the caller has done so.
func (a *activeWorker) create(ctx context.Context, o *operation, stored bool) error {
	resp, err := o.store.get(ctx, nodesPrefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	all := nodeRecords(resp.Kvs)
	names := nodeNames(resp.Kvs)
	s := startRecord{
		OpID: o.OpID, Timeout: int64(o.Timeout / time.Second), At: time.Now().UTC(), Members: all,
		Cmd: string(o.Cmd), PassNum: strconv.Itoa(int(o.Spec.Pass)),
	}
	then := []clientv3.Op{
		clientv3.OpPut(startingPrefix+o.OpID, encode(s)),
		clientv3.OpPut(runningPrefix+o.OpID, rosterDigest(names)),
		clientv3.OpPut(fleetSizeKey, strconv.Itoa(len(all))),
		clientv3.OpPut(opsPrefix+o.OpID, encode(s.standing())),
	}
	if o.RecordFleet || o.Cmd == kibishii.CmdVerify {
		then = append(then, clientv3.OpPut(rosterKey, encodeRoster(names)))
	}
	if !stored {
		record := commandRecord{Command: json.RawMessage(o.encode())}
		then = append(then, clientv3.OpPut(commandsPrefix+o.OpID, encode(record)))
	}
	_, err = o.store.txn(ctx, "create operation "+o.OpID, append(o.guards(),
		createdAt(opsPrefix+o.OpID, 0),
		clientv3.Compare(clientv3.ModRevision(nodesPrefix).WithPrefix(), "<", resp.Header.Revision+1),
	), then)
	return err
}

// report is what a node puts below statusPrefix and resultsPrefix.
type report struct {
	kibishii.Result
	Retries int64 // how many requests to etcd were repeated
}

// MarshalJSON adds the retries to the Result's JSON. The method promoted from Result would omit them.
func (r report) MarshalJSON() ([]byte, error) {
	b, err := json.Marshal(r.Result)
	if err != nil {
		return nil, fmt.Errorf("write a result: %w", err)
	}
	return fmt.Appendf(b[:len(b)-1], `,"retries":%d}`, r.Retries), nil
}

// runOperation does the work, reports progress, and puts the result.
func (a *activeWorker) runOperation(ctx context.Context, o *operation, deadline time.Time) error {
	work, cancel := context.WithDeadlineCause(ctx, deadline, errDeadline)
	defer cancel()
	options := o.node.options
	options.Progress = new(kibishii.Progress)
	unlock, err := lockRoot(work, o.node.root, a.Lease)
	if err != nil {
		return o.putResult(work, kibishii.Result{Cmd: o.Cmd, Error: err.Error()})
	}
	defer unlock()
	// The first status also checks that the lease has outlived the wait for the lock.
	if err := o.putStatus(work, kibishii.Result{Cmd: o.Cmd}); err != nil {
		return err
	}
	var result kibishii.Result
	done := make(chan struct{})
	go func() {
		defer close(done)
		var err error
		begun := time.Now()
		result, err = a.work(work, o, options)
		if err != nil && result.Error == "" {
			result.Error = err.Error()
		}
		result.Cmd = o.Cmd
		result.Worked = time.Since(begun)
	}()
	if err := a.reportProgress(work, o, options.Progress, done); err != nil {
		cancel()
		<-done
		return err
	}
	if work.Err() != nil { // unfinished work has no result; the aggregator enforces the deadline too
		return context.Cause(work)
	}
	o.node.last = lastResult{o.fingerprint(), o.session.lease, result}
	return o.putResult(work, result)
}

// reportProgress puts the status until done is closed, or until the registration or the command turns out to be lost.
// It also does so at each wakeup, so that the work for a lost command ends at once.
func (a *activeWorker) reportProgress(
	ctx context.Context, o *operation, progress *kibishii.Progress, done <-chan struct{},
) error {
	for {
		_, woken := a.wakeups.load()
		select {
		case <-done:
			return nil
		case <-woken:
		case <-time.After(statusInterval):
		}
		if err := o.putStatus(ctx, progress.Result()); errors.Is(err, errLeaseLost) || errors.Is(err, errCommandLost) {
			return err
		}
	}
}

var (
	errDeadline    = errors.New("the operation's deadline has passed")
	errCommandLost = errors.New("etcd has lost the command, for example in a restore")
)

// putStatus stores the node's progress. It returns errLeaseLost or errCommandLost if a guard fails.
func (o *operation) putStatus(ctx context.Context, progress kibishii.Result) error {
	resp, err := o.store.txn(ctx, "tell the status of "+o.OpID, o.guards(),
		[]clientv3.Op{clientv3.OpPut(o.statusKey(), encode(report{progress, o.store.retries.Load()}))},
		clientv3.OpGet(o.nodeKey(), clientv3.WithKeysOnly()))
	switch {
	case err != nil || resp.Succeeded:
		return err
	case createRevisionAt(resp, 0) != o.session.fence:
		return errLeaseLost
	}
	return errCommandLost
}

// putResult stores the result once, if the node's registration is unchanged and the operation still runs. errLeaseLost
// means that the result was not stored.
func (o *operation) putResult(ctx context.Context, result kibishii.Result) error {
	conditions := append(o.guards(), createdAt(runningPrefix+o.OpID, o.createRevision), createdAt(o.resultKey(), 0))
	resp, err := o.store.txn(ctx, "put the result of "+o.OpID, conditions,
		[]clientv3.Op{clientv3.OpPut(o.resultKey(), encode(report{result, o.store.retries.Load()}))},
		clientv3.OpGet(o.nodeKey(), clientv3.WithKeysOnly()),
		clientv3.OpGet(o.resultKey(), clientv3.WithKeysOnly()))
	switch {
	case err != nil: // never wrap errLeaseLost here: an earlier attempt may have stored the result
		return fmt.Errorf("no answer to the result, which may count: %v", err)
	case resp.Succeeded:
		return nil
	case createRevisionAt(resp, 1) > o.createRevision: // an earlier attempt, whose answer did not come
		return nil
	case createRevisionAt(resp, 0) != o.session.fence:
		return errLeaseLost
	}
	return errors.New("the operation ended without this node's result")
}
