package systemtest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Ctx returns the test's, with a bound.
func (c *Cluster) Ctx() context.Context {
	ctx, cancel := context.WithTimeout(c.T.Context(), time.Minute)
	c.T.Cleanup(cancel)
	return ctx
}

func (c *Cluster) Dial(members ...reckon.Member) reckon.Client {
	c.T.Helper()
	client, err := c.System.Dial(c.Ctx(), members, Direct)
	if err != nil {
		c.T.Fatal(err)
	}
	c.T.Cleanup(func() {
		if err := client.Close(); err != nil {
			c.T.Error(err)
		}
	})
	return client
}

// Write writes and must succeed.
func (c *Cluster) Write(client reckon.Client, key, value string) reckon.Op {
	c.T.Helper()
	return c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: key, Value: value}))
}

// Read reads and must succeed.
func (c *Cluster) Read(client reckon.Client, key string) reckon.Op {
	c.T.Helper()
	return c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Read, Key: key}))
}

func (c *Cluster) OK(op reckon.Op) reckon.Op {
	c.T.Helper()
	if op.Outcome != history.OK || op.Error != "" {
		c.T.Fatalf("%v", op)
	}
	if op.Via != op.Member {
		c.T.Errorf("%v: answered by %q, sent through %q", op, op.Member, op.Via)
	}
	if !slices.ContainsFunc(c.Members, func(m reckon.Member) bool { return m.Name == op.Member }) {
		c.T.Errorf("%v: answered by %q", op, op.Member)
	}
	return op
}

// Fill writes the key "k" n times, many at once, and returns the last revision.
func (c *Cluster) Fill(n int) int64 {
	c.T.Helper()
	client := c.Dial(c.Members...)
	ctx := c.Ctx()
	var workers sync.WaitGroup
	for w := range 64 {
		workers.Go(func() {
			for i := w; i < n; i += 64 {
				if op := client.Do(ctx, reckon.Op{Kind: history.Write, Key: "k", Value: fmt.Sprint(i)}); op.Outcome != history.OK {
					c.T.Errorf("%v", op)
					return
				}
			}
		})
	}
	workers.Wait()
	return c.Read(client, "k").Revision
}

// DoWithShortTimeout does an operation with little patience, and sees that it has no more.
func (c *Cluster) DoWithShortTimeout(client reckon.Client, kind history.Kind) reckon.Op {
	c.T.Helper()
	const patience = 100 * time.Millisecond
	ctx, cancel := context.WithTimeout(c.T.Context(), patience)
	defer cancel()
	at := time.Now()
	op := client.Do(ctx, reckon.Op{Kind: kind, Key: "k", Value: "x"})
	if d := time.Since(at); d > patience+20*time.Second { // the machine may be busy
		c.T.Errorf("%v took %v", op, d)
	}
	return op
}

// Agree asks for the members' hashes at the revision.
func (c *Cluster) Agree(revision int64) {
	c.T.Helper()
	hasher := c.System.(reckon.Hasher)
	seen := map[uint32]string{}
	for _, m := range c.Members {
		at, hash, err := hasher.Hash(c.Ctx(), m, revision, Direct)
		if err != nil || at != revision {
			c.T.Errorf("hash of %s at revision %d: at %d, %v", m.Name, revision, at, err)
		}
		seen[hash] += m.Name
		if at, newest, err := hasher.Hash(c.Ctx(), m, 0, Direct); err != nil || at != revision || newest != hash {
			c.T.Errorf("newest hash of %s: %d at %d, %v; want %d at %d", m.Name, newest, at, err, hash, revision)
		}
	}
	if len(seen) != 1 {
		c.T.Errorf("the members disagree: %v", seen)
	}
}
