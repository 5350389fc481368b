package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

type manualClock struct {
	clock.Clock
	now time.Duration
}

func (c *manualClock) Now() time.Duration { return c.now }

// laggingStore takes a second to catch up, or to fail with err.
type laggingStore struct {
	dead
	administered
	clock *manualClock
	err   error
}

var _ admin.System = (*laggingStore)(nil)

func (s laggingStore) AwaitCatchUp(context.Context, reckon.Member, reckon.Dial) error {
	s.clock.now += time.Second
	return s.err
}

func TestSnapshotIsCompleteOnlyAfterItsMemberCaughtUp(t *testing.T) {
	o := operate(t, "n2")
	now := &manualClock{}
	for name, c := range map[string]struct {
		system reckon.System
		want   time.Duration
	}{
		"caught up":   {laggingStore{clock: now}, time.Minute},
		"cut off":     {laggingStore{clock: now, err: context.DeadlineExceeded}, 0},
		"cannot tell": {dead{}, 0},
	} {
		o.System = c.system
		o.Clock = now
		now.now = time.Minute
		if got := (task{o, unseen{}, o.member("n2")}).awaitCatchUp(t.Context()); got != c.want {
			t.Errorf("%s: complete up to %v, want %v", name, got, c.want)
		}
	}
}
