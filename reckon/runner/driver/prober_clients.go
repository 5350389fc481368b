package driver

import (
	"context"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// clientPool holds the clients of one member. A client is reused only if its last request succeeded: on a connection
// that a partition has sent into TCP back-off, a recovered member would seem to answer late. A durable client is kept
// in any case, and serves concurrent requests. It may be a process, and starting processes faster than they can answer
// would overload the machine until no member answers.
type clientPool struct {
	dial func(ctx context.Context) (reckon.Client, error)

	mu   sync.Mutex
	kept *client // nil if there is none
}

type client struct {
	reckon.Client
	users int // requests that use it, guarded by clientPool.mu
}

// take returns the client that was kept, or a new one.
func (c *clientPool) take(ctx context.Context) *client {
	if k := c.reuse(); k != nil {
		return k
	}
	dialed, err := c.dial(ctx)
	if err != nil {
		dialed = unreachableClient{err}
	}
	k := &client{dialed, 1}
	if _, durable := dialed.(reckon.DurableClient); durable {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.kept == nil {
			c.kept = k
		}
	}
	return k
}

// reuse returns the client that was kept, or nil.
func (c *clientPool) reuse() *client {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.kept
	if k == nil {
		return nil
	}
	d, durable := k.Client.(reckon.DurableClient)
	switch {
	case !durable:
		c.kept = nil
	case d.Ended():
		c.kept = nil
		if k.users == 0 { // else the last of them closes it
			k.Close()
		}
		return nil
	}
	k.users++
	return k
}

// release takes the client back after a request, and closes it unless it is kept.
func (c *clientPool) release(k *client, answered bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k.users--
	if answered && c.kept == nil {
		c.kept = k
	}
	if c.kept != k && k.users == 0 {
		k.Close()
	}
}

// close closes the client that was kept. No request may be under way.
func (c *clientPool) close() {
	if c.kept != nil {
		c.kept.Close()
	}
}

// unreachableClient stands in for a client that could not be dialed. All its operations fail.
type unreachableClient struct{ err error }

func (u unreachableClient) Do(_ context.Context, op reckon.Op) reckon.Op {
	op.Outcome = history.Failed
	op.Error = "never sent: " + u.err.Error()
	return op
}

func (unreachableClient) Close() error { return nil }
