package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Each node is asked for its status samplesPerTimeout times in an election timeout, but at most once in leastSample,
// and for its metrics once in metricsEvery. Answering takes processor time from the store, so in a cluster in which
// nothing has happened for calmAfter election timeouts only one turn in calmTurns is taken.
const (
	samplesPerTimeout = 20
	leastSample       = 20 * time.Millisecond
	metricsEvery      = time.Second
	calmAfter         = 2
	calmTurns         = 5
)

// stir notes that something happens, or is about to.
func (c *Cluster) stir() { c.stirred.Store(int64(c.Clock.Now())) }

// calm reports whether no fault is in effect, and nothing has happened lately.
func (c *Cluster) calm() bool {
	if c.ledger.Open() {
		c.stir()
	}
	return c.Clock.Now()-time.Duration(c.stirred.Load()) > calmAfter*c.ElectionTimeout
}

// Sample asks every node for its status, and for its metrics where it has any, until ctx ends.
func (c *Cluster) Sample(ctx context.Context) {
	var wg sync.WaitGroup
	nodes := c.all()
	for i, n := range nodes {
		wg.Go(func() { n.sample(ctx) })
		if m := c.Can.MetricsReader; m != nil {
			// In turn: a member takes milliseconds to gather them, and all at once would hold up a quorum.
			wg.Go(func() {
				if clock.Rest(ctx, metricsEvery*time.Duration(i)/time.Duration(len(nodes))) == nil {
					n.sampleMetrics(ctx, m)
				}
			})
		}
	}
	wg.Wait()
}

func (n *node) sample(ctx context.Context) {
	c := n.cluster
	every := max(c.ElectionTimeout/samplesPerTimeout, leastSample)
	turn := 0
	ask := func() {
		if turn++; turn%calmTurns != 1 && c.calm() {
			return
		}
		sctx, cancel := context.WithTimeout(ctx, reckon.StatusPatience(c.ElectionTimeout))
		st, err := c.System.Status(sctx, n.member, n.host.Dial)
		cancel()
		if ctx.Err() == nil {
			n.see(st, err)
		}
		if err != nil || !st.Ready {
			c.stir()
		}
	}
	ask()
	clock.Every(ctx, every, ask)
}

// sampleMetrics records the node's metrics. One that does not answer has none: that it is down is
// recorded elsewhere.
func (n *node) sampleMetrics(ctx context.Context, m reckon.MetricsReader) {
	clock.Every(ctx, metricsEvery, func() {
		sctx, cancel := context.WithTimeout(ctx, metricsEvery)
		defer cancel()
		if data, err := m.Metrics(sctx, n.member, n.host.Dial); err == nil {
			n.cluster.Event(history.NewMetrics(n.Name(), data))
		}
	})
}
