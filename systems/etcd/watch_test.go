package etcd

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// A stream that begins in the past of large values gets them all, though they are more than gRPC takes
// in one message, and those of one revision in one piece.
func TestWatchOfLargeValues(t *testing.T) {
	t.Parallel()
	const values, size = 50, 200 << 10 // 10 MB
	c := systemtest.Start(t, systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true"), 1)
	client := c.Dial(c.Members...)
	large := func(i int) string { return strconv.Itoa(i) + strings.Repeat(".", size) }
	for i := range values {
		c.Write(client, "k", large(i))
	}
	two := &history.Txn{Then: []history.Action{{Do: history.Put, Key: "a", Value: large(values)}, {Do: history.Put, Key: "b", Value: large(values + 1)}}}
	end := c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Txn: two})).Revision

	ctx, cancel := context.WithCancel(c.Ctx())
	defer cancel()
	messages := map[int64]int{}
	changes := 0
	client.(reckon.Watcher).Watch(ctx, reckon.Watch{Prefix: true, From: -values}, func(n history.Notice) {
		if n.Kind == history.WatchLost && ctx.Err() == nil {
			t.Errorf("the stream was lost: %s", n.Error)
			cancel()
		}
		seen := map[int64]bool{}
		for _, change := range n.Changes {
			changes++
			seen[change.Revision] = true
		}
		for revision := range seen {
			messages[revision]++
		}
		if seen[end] { // what is acknowledged before the end must still come
			c.Write(client, "k", "last")
			cancel()
		}
	})
	if changes != values+3 || len(messages) != values+2 || messages[end] != 1 {
		t.Errorf("%d changes of %d revisions, want %d of %d; the last in %d messages", changes, len(messages), values+3, values+2, messages[end])
	}
}
