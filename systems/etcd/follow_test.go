package etcd

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestFollowingAddsNoWatcherToTheApplication(t *testing.T) {
	t.Parallel()
	c := systemtest.Start(t, systemtest.New(t, "etcd"), 1)
	m := c.Members[0]
	c.Write(c.Dial(m), "k", "v")
	ctx, cancel := context.WithCancel(c.Ctx())
	defer cancel()
	got := -1
	var countErr error
	count := func([]history.Change) {
		got, countErr = c.System.(apprecord.Store).CountWatchers(c.Ctx(), m, systemtest.Direct)
		cancel()
	}
	err := c.System.(admin.Compactor).FollowChanges(ctx, m, 0, systemtest.Direct, count)
	assert.Zero(t, got, "want 0; FollowChanges ended with %v", err)
	assert.NoError(t, countErr, "want 0; FollowChanges ended with %v", err)
}
