package fleet

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// cmdFreeze makes every node sync its file system. It is put in one transaction with frozenKey. Nodes run commands in
// order, so when it has succeeded, all earlier generates are done and all later ones wait.
const cmdFreeze kibishii.Command = "freeze"

const thawPollInterval = 250 * time.Millisecond

var (
	errFrozen = errors.New("the workers are frozen already; kibishii run thaw resumes them")
	// errNotFrozen means that the workers may have been writing before the thaw.
	errNotFrozen = errors.New("the workers were not frozen: the freeze has expired, or there was none")
)

// Frozen describes the trees during a freeze.
type Frozen struct {
	Nodes []string `json:"nodes"`
	Pass  *int32   `json:"pass"` // that every tree holds; nil if this etcd knows of no generate
}

// Freeze returns when all nodes have finished their pass and synced. No generate begins until Thaw is called or the
// timeout has passed, which counts from the return. It also limits the wait for the nodes. Freeze fails, and leaves
// nothing frozen, unless the nodes are exactly those that completed the last generate.
func (c *Caller) Freeze(ctx context.Context, timeout time.Duration) (f Frozen, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout+c.grace, errDeadline)
	defer cancel()
	s, err := c.store.grant(ctx, timeout)
	if err != nil {
		return f, err
	}
	defer func() {
		if err != nil {
			_ = c.store.revoke(s.lease) // otherwise it expires
		}
	}()
	op, err := c.attempt(ctx, Command{OpID: spareOpID(), Cmd: cmdFreeze, Timeout: timeout, freezeLease: s.lease})
	if err != nil {
		return f, err
	}
	if op.Status != Success {
		return f, fmt.Errorf("not every node has synced: %s", op.failures())
	}
	f.Nodes = op.NodeNames()
	if f.Pass, err = c.lastPass(ctx, op); err != nil {
		return f, err
	}
	return f, c.store.retry(ctx, "restart the timeout", func(ctx context.Context) error {
		_, err := c.store.client.KeepAliveOnce(ctx, s.lease)
		return err
	})
}

// failures returns the errors of the operation and of its nodes.
func (o Operation) failures() string {
	var all []string
	if o.Error != "" {
		all = append(all, o.Error)
	}
	for _, n := range o.Nodes {
		if n.Result != nil && n.Result.Error != "" {
			all = append(all, n.Name+": "+n.Result.Error)
		}
	}
	return strings.Join(all, "; ")
}

// lastPass returns the pass of the last generate before the freeze, or an error if not every tree holds it.
func (c *Caller) lastPass(ctx context.Context, freeze Operation) (*int32, error) {
	// The aggregator may end the freeze just before the generate that preceded it.
	err := c.store.awaitDeletion(ctx, runningPrefix, clientv3.WithPrefix(), clientv3.WithMaxCreateRev(freeze.EndRev))
	if err != nil {
		return nil, err
	}
	resp, err := c.store.get(ctx, generatedPrefix, clientv3.WithLastRev()...)
	if err != nil || len(resp.Kvs) == 0 {
		return nil, err
	}
	number, err := strconv.ParseInt(strings.TrimPrefix(string(resp.Kvs[0].Key), generatedPrefix), 10, 32)
	if err != nil {
		return nil, fmt.Errorf("read the last pass: %w", err)
	}
	pass := int32(number)
	g, _, err := c.Generated(ctx, pass)
	if err != nil {
		return nil, err
	}
	gone, added := g.Compare(freeze.NodeNames())
	if behind := append(added, g.Failed...); len(behind) > 0 {
		return nil, fmt.Errorf("pass %d, the last, was not completed by %s", pass, strings.Join(behind, ", "))
	}
	if len(gone) > 0 {
		return nil, &AbsentError{gone}
	}
	return &pass, nil
}

// Thaw ends the freeze. It returns errNotFrozen if there is none.
func (c *Caller) Thaw(ctx context.Context) error {
	frozen, err := c.store.get(ctx, frozenKey)
	if err != nil {
		return err
	}
	if len(frozen.Kvs) == 0 {
		return errNotFrozen
	}
	revision := frozen.Kvs[0].CreateRevision
	receipt := strconv.FormatInt(revision, 10)
	resp, err := c.store.txn(ctx, "end the freeze", []clientv3.Cmp{createdAt(frozenKey, revision)},
		[]clientv3.Op{clientv3.OpDelete(frozenKey), clientv3.OpPut(thawedKey, receipt)}, clientv3.OpGet(thawedKey))
	if err != nil || resp.Succeeded {
		return err
	}
	for _, kv := range resp.Responses[0].GetResponseRange().Kvs {
		if string(kv.Value) == receipt { // an earlier attempt, whose answer did not come
			return nil
		}
	}
	return errNotFrozen
}

// awaitDeletion waits until a read with the options finds no key.
func (s store) awaitDeletion(ctx context.Context, key string, options ...clientv3.OpOption) error {
	for {
		resp, err := s.get(ctx, key, options...)
		if err != nil || len(resp.Kvs) == 0 {
			return err
		}
		sleepJittered(ctx, thawPollInterval) // if ctx ends, the next read fails
	}
}
