package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A Worker generates and verifies trees at a caller's command, as one node for each root.
type Worker struct {
	Etcd  Etcd
	Node  string   // its nodeID
	Roots []string // directories that exist

	Lease    time.Duration // how long a silent worker counts as present; 0 for 10 s; whole seconds
	Patience time.Duration // how long to wait for etcd at startup; 0 for 10 s
	Limit    time.Duration // the deadline of operations whose command has none; 0 for a day
	Identity bool          // write and verify node and volume; it overrides Options.OptionalIdentity
	Options  kibishii.Options
	Content  Content      // what the trees hold; nil for Kibishii's files
	Log      *slog.Logger // nil for none
}

// Content generates or verifies the tree below a root. A custom implementation needs only the pass from the Spec, and
// may ignore the rest.
type Content func(
	ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
) (kibishii.Result, error)

// defaultContent generates or verifies files in Kibishii's format.
func defaultContent(
	ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
) (kibishii.Result, error) {
	if cmd == kibishii.CmdVerify {
		return kibishii.Verify(ctx, root, s, o)
	}
	return kibishii.Generate(ctx, root, s, o)
}

const (
	defaultLease    = 10 * time.Second
	defaultPatience = 10 * time.Second
	defaultLimit    = 24 * time.Hour
	maxRoots        = 32 // etcd takes a transaction of 128 conditions
)

// Validate returns an error if the worker's node ID, roots or lease are invalid.
func (w Worker) Validate() error {
	switch {
	case !validName(w.Node):
		return fmt.Errorf("node %q: must not be empty or contain a comma, slash or control character", w.Node)
	case len(w.Roots) == 0 || len(w.Roots) > maxRoots:
		return fmt.Errorf("%d roots: want 1 to %d", len(w.Roots), maxRoots)
	case w.Lease < 0 || w.Lease%time.Second != 0:
		return fmt.Errorf("lease %v: must be whole seconds, and not negative", w.Lease)
	}
	byName := map[string]string{}
	for _, r := range w.Roots {
		if other, taken := byName[volumeName(r)]; taken {
			return fmt.Errorf("roots %s and %s: both end in %q; the last path element names the volume, "+
				"so it must be unique", other, r, volumeName(r))
		}
		byName[volumeName(r)] = r
		if !validName(volumeName(r)) {
			return fmt.Errorf("root %s: the last path element names the volume, so it must not contain a comma, "+
				"slash or control character", r)
		}
		info, err := os.Stat(r)
		if err != nil {
			return fmt.Errorf("root %s: %w", r, errors.Unwrap(err))
		}
		if !info.IsDir() {
			return fmt.Errorf("root %s: must be a directory", r)
		}
	}
	return nil
}

// Run executes commands until ctx ends. Then it releases its names and returns nil. It returns an error if the worker
// is invalid, etcd does not answer at startup, or a name is taken (errTaken). It recovers from other failures as soon
// as it can.
func (w Worker) Run(ctx context.Context) error {
	c, err := w.activate(ctx)
	if err != nil {
		return err
	}
	defer c.store.close()
	timeout := c.Patience
	for {
		s, err := c.register(ctx, timeout)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		c.leases = append(c.leases, s.lease)
		timeout = 0 // after the first registration, wait for etcd without a limit
		c.Log.Info("registered", "nodes", c.names(), "revision", s.fence)
		err = c.serve(ctx, s)
		c.deregister(s) // the lease may have outlived a node's key
		if ctx.Err() != nil {
			return nil
		}
		c.Log.Warn("registering again", "because", err)
	}
}

// activeWorker is a worker that runs: its nodes and what they share.
type activeWorker struct {
	Worker
	store       store
	nodes       []*node
	aggregating atomic.Bool        // this worker is the aggregator
	vacant      chan struct{}      // there may be no aggregator
	wakeups     watermark          // the revision of the last put of fleetSizeKey, catchUp or won campaign
	queued      memory             // values of the control key, with their revisions
	leases      []clientv3.LeaseID // of all its sessions
}

// node is one root.
type node struct {
	name, key, root string
	queue           chan controlValue
	options         kibishii.Options
	generatedIn     clientv3.LeaseID // of the session in which it last completed a generate
	seen            memory           // the commands that it has carried out or skipped
	overdue         int64            // the create revision of the last operation whose deadline it missed
	last            lastResult
}

// lastResult is the result of a node's last operation, which it puts again if etcd loses it.
type lastResult struct {
	command fingerprint
	lease   clientv3.LeaseID
	result  kibishii.Result
}

// activate sets the defaults, creates the nodes and connects to etcd. All of these outlive a lease.
func (w Worker) activate(ctx context.Context) (*activeWorker, error) {
	if err := w.Validate(); err != nil {
		return nil, err
	}
	w.Lease = cmp.Or(w.Lease, defaultLease)
	w.Patience = cmp.Or(w.Patience, defaultPatience)
	w.Limit = cmp.Or(w.Limit, defaultLimit)
	if w.Content == nil {
		w.Content = defaultContent
	}
	if w.Log == nil {
		w.Log = slog.New(slog.DiscardHandler)
	}
	c := &activeWorker{Worker: w, vacant: make(chan struct{}, 1)}
	for _, r := range w.Roots {
		abs, err := filepath.Abs(r)
		if err != nil {
			return nil, fmt.Errorf("root %s: %w", r, err)
		}
		n := &node{name: w.Node, key: w.Node + volumeName(abs), root: abs, options: w.Options}
		if len(w.Roots) > 1 {
			n.name = n.key
		}
		if w.Identity || w.Options.OptionalIdentity {
			n.options.Identity = kibishii.Identity{Node: w.Node, Volume: volumeName(abs)}
			n.options.OptionalIdentity = !w.Identity
		}
		c.nodes = append(c.nodes, n)
	}
	bounded, cancel := context.WithTimeoutCause(ctx, w.Patience, fmt.Errorf("no answer within %v", w.Patience))
	defer cancel()
	var err error
	c.store, err = w.Etcd.connect(bounded)
	c.store.waiting = func(reason string) { c.Log.Warn("waiting for etcd", "because", reason) }
	return c, err
}

func (a *activeWorker) names() (all []string) {
	for _, n := range a.nodes {
		all = append(all, n.name)
	}
	return all
}

// serve executes commands until the registration is lost or ctx ends. It waits for all its goroutines.
func (a *activeWorker) serve(ctx context.Context, s session) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	for _, n := range a.nodes {
		n.queue = make(chan controlValue, queueLength)
	}
	wg.Go(func() { cancel(a.store.keepAlive(ctx, s.lease, s.ttl)) })
	wg.Go(func() { cancel(a.listen(ctx, s)) })
	wg.Go(func() { a.aggregate(ctx, s) })
	for _, n := range a.nodes {
		wg.Go(func() {
			for {
				select {
				case <-ctx.Done():
					return
				case entry := <-n.queue:
					if err := a.execute(ctx, s, n, entry); errors.Is(err, errLeaseLost) {
						cancel(err)
					}
				}
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}

// logAndBackOff logs a persistent error, and pauses before the next attempt.
func (a *activeWorker) logAndBackOff(ctx context.Context, what string, err error) {
	if ctx.Err() == nil {
		a.Log.Error(what, "error", err)
		sleepJittered(ctx, maxBackoff)
	}
}
