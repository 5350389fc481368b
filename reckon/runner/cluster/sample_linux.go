package cluster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Each node's status is sampled samplesPerTimeout times per election timeout, but at most once per minSampleInterval.
// Its metrics are sampled once per metricsEvery. Answering costs the store CPU time, so after idleAfterTimeouts
// election timeouts without activity, only one status sample in idleSampleDivisor is taken.
const (
	samplesPerTimeout = 20
	minSampleInterval = 20 * time.Millisecond
	metricsEvery      = time.Second
	idleAfterTimeouts = 2
	idleSampleDivisor = 5
)

// noteActivity notes that something is happening or is about to, which keeps sampling at its full rate.
func (c *Cluster) noteActivity() { c.lastActivity.Store(int64(c.Clock.Now())) }

// isIdle reports whether no fault is in effect and there has been no recent activity.
func (c *Cluster) isIdle() bool {
	if c.ledger.HasEntries() {
		c.noteActivity()
	}
	return c.Clock.Now()-time.Duration(c.lastActivity.Load()) > idleAfterTimeouts*c.ElectionTimeout
}

// Sample asks every node for its status, and for its metrics if it has any, until ctx ends.
func (c *Cluster) Sample(ctx context.Context) {
	var wg sync.WaitGroup
	nodes := c.allNodes()
	for i, n := range nodes {
		wg.Go(func() { n.sample(ctx) })
		if m := c.Can.MetricsReader; m != nil {
			// Stagger the requests. Gathering metrics takes a member milliseconds, and all members doing so at once
			// would stall a quorum.
			wg.Go(func() {
				if clock.Sleep(ctx, metricsEvery*time.Duration(i)/time.Duration(len(nodes))) == nil {
					n.sampleMetrics(ctx, m)
				}
			})
		}
	}
	wg.Wait()
}

// sample records the node's status periodically until ctx ends.
func (n *node) sample(ctx context.Context) {
	c := n.cluster
	turn := 0
	poll := func() {
		turn++
		if turn%idleSampleDivisor != 1 && c.isIdle() {
			return
		}
		sctx, cancel := context.WithTimeout(ctx, reckon.StatusPatience(c.ElectionTimeout))
		st, err := c.System.Status(sctx, n.member, n.host.Dial)
		cancel()
		if ctx.Err() == nil {
			n.recordStatus(st, err)
		}
		if err != nil || !st.Ready {
			c.noteActivity()
		}
	}
	poll()
	clock.Every(ctx, c.sampleInterval(), poll)
}

func (c *Cluster) sampleInterval() time.Duration {
	return max(c.ElectionTimeout/samplesPerTimeout, minSampleInterval)
}

// WatchWrites compares the revisions in the status samples with those after the delay.
func (v *View) WatchWrites(delay time.Duration) func(context.Context, time.Duration) bool {
	c := v.cluster
	var first atomic.Pointer[int64]
	time.AfterFunc(delay+c.sampleInterval(), func() { // until then, a sample may be too old
		_, _, _ = c.Monitor.Evaluate(func(s clusterstate.View) error {
			first.Store(new(s.Revision()))
			return nil
		})
	})
	return func(ctx context.Context, limit time.Duration) bool {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return c.await(ctx, func(s clusterstate.View) error {
			if before := first.Load(); before == nil || s.Revision() <= *before {
				return errors.New("no write was committed")
			}
			return nil
		}) == nil
	}
}

// sampleMetrics records the node's metrics periodically. It ignores failed requests, because the status samples record
// that a node is down.
func (n *node) sampleMetrics(ctx context.Context, m reckon.MetricsReader) {
	clock.Every(ctx, metricsEvery, func() {
		sctx, cancel := context.WithTimeout(ctx, metricsEvery)
		defer cancel()
		if data, err := m.Metrics(sctx, n.member, n.host.Dial); err == nil {
			n.cluster.Event(history.NewMetrics(n.Name(), data))
		}
	})
}
