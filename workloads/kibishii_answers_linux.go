package workloads

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

// answerConfig is what a process needs to record etcd's answers to it.
type answerConfig struct {
	Epoch time.Duration // of the run's clock
	Nodes map[netip.Addr]string
}

// newAnswerConfig returns nil if the run records no answers.
func newAnswerConfig(env worker.Env) *answerConfig {
	runClock, isShared := env.Clock.(*clock.Monotonic)
	if env.Answer == nil || !isShared {
		return nil
	}
	c := &answerConfig{Epoch: runClock.Epoch(), Nodes: map[netip.Addr]string{}}
	for _, m := range env.Members {
		c.Nodes[m.Addr] = m.Name
	}
	return c
}

// dialOptions returns the options that pass each answer to record, as a line. c may be nil.
func (c *answerConfig) dialOptions(client string, record func(line []byte)) []grpc.DialOption {
	if c == nil {
		return nil
	}
	w := witness{Client: client, Nodes: c.Nodes, Now: clock.NewMonotonic(c.Epoch).Now, Record: record}
	return w.DialOptions()
}

// callerName is the client of the caller's answers.
const callerName = "caller"

// listKeys lists the workers' keys once through each node, for the record of answers. A node that does not serve is
// left out: the check recovers reports it, and the check of the answers counts the listings.
func listKeys(ctx context.Context, store fleet.Etcd, s reckon.Setting) {
	ctx, cancel := context.WithTimeout(ctx, plan.TimeoutsOf(s, 0).FinalRead)
	defer cancel()
	var all sync.WaitGroup
	for _, endpoint := range s.Endpoints {
		node := store
		node.Endpoints = []string{endpoint}
		all.Go(func() { _ = node.ListKeys(ctx) })
	}
	all.Wait()
}
