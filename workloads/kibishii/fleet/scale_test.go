package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// hundred starts n workers at once and waits until all are registered.
func hundred(c *cluster, n int) *Caller {
	c.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	for i := range n {
		w := Worker{Etcd: c.etcd(), Node: fmt.Sprintf("n%04d", i), Roots: []string{c.root("data")}, Lease: 30 * time.Second, Patience: time.Minute}
		all.Go(func() {
			if err := w.Run(ctx); err != nil {
				c.t.Errorf("worker %s: %v", w.Node, err)
			}
		})
	}
	c.t.Cleanup(func() { stop(); all.Wait() })
	caller := c.caller()
	waiting, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	_, err := caller.Await(waiting, n)
	require.NoError(c.t, err)
	return caller
}

// TestHundredWorkers: what a pass of a hundred costs etcd, counted by etcd itself: each revision is
// a write.
func TestHundredWorkers(t *testing.T) {
	const n, most = 100, 5
	c := newCluster(t, 1)
	caller := hundred(c, n)
	for _, cmd := range []kibishii.Command{kibishii.CmdGenerate, kibishii.CmdVerify} {
		op := c.do(caller, Command{Cmd: cmd, Spec: small}, Success)
		assert.Len(t, op.Nodes, n)
		assert.Equal(t, fmt.Sprint(n), op.Standing.NodesCompleted)
		assert.Equal(t, n-1, strings.Count(op.Standing.NodesSuccessful, ","))
		resp, err := c.client().Get(t.Context(), "x")
		require.NoError(t, err)
		writes := resp.Header.Revision - op.CommandRev
		beside := int64(op.Ended.Sub(op.Put)/statusInterval) * n
		t.Logf("%s: %v, %d writes, %.2f a worker", cmd, op.Ended.Sub(op.Put).Round(time.Millisecond), writes, float64(writes)/n)
		if writes-beside > most*n {
			t.Errorf("%s: %d writes for %d workers, want at most %d a worker", cmd, writes, n, most)
		}
		ops, err := c.client().Get(t.Context(), opsPrefix+op.OpID)
		require.NoError(t, err)
		v := ops.Kvs[0].Version
		assert.GreaterOrEqual(t, v, int64(2), "%s: the operation's key was written %d times", cmd, v)
		assert.LessOrEqual(t, v, int64(n), "%s: the operation's key was written %d times", cmd, v)
	}
	left, err := c.client().Get(t.Context(), runningPrefix, clientv3.WithPrefix())
	if assert.NoError(t, err, "left") {
		assert.Empty(t, left.Kvs, "left")
	}
}

// BenchmarkFleet is what coordination costs as workers grow: an operation without files, from the
// command to its end.
func BenchmarkFleet(b *testing.B) {
	for _, n := range testenv.Few(1, []int{10, 100, 1000}) {
		b.Run(fmt.Sprintf("workers=%d", n), func(b *testing.B) {
			c := newCluster(b, 1)
			began := time.Now()
			caller := hundred(c, n)
			registered := time.Since(began)
			var took []time.Duration
			writes := int64(0)
			for b.Loop() {
				op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: kibishii.Spec{}}, Success)
				took = append(took, op.Ended.Sub(op.Put))
				writes += op.EndRev - op.CommandRev + 1
			}
			reportFleet(b, n, took, writes)
			b.ReportMetric(float64(registered.Milliseconds()), "ms-to-register-all") // the loop forgets what was reported before it
		})
	}
}

// leader returns which member leads.
func (c *cluster) leader() (at int) {
	c.t.Helper()
	client := c.client()
	c.eventually("a leader", func(ctx context.Context) error {
		for i, e := range c.endpoints() {
			if s, err := client.Status(ctx, e); err == nil && s.Leader != 0 && s.Leader == s.Header.MemberId {
				at = i
				return nil
			}
		}
		return errors.New("no member leads")
	})
	return at
}

func reportFleet(b *testing.B, workers int, took []time.Duration, writes int64) {
	slices.Sort(took)
	ms := func(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
	b.ReportMetric(ms(took[len(took)/2]), "ms/op-p50")
	b.ReportMetric(ms(took[len(took)-1]), "ms/op-max")
	b.ReportMetric(float64(writes)/float64(len(took)*workers), "writes/worker")
}
