package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// countTimeout bounds a request for a member's counts that is repeated or optional. A member may not answer while it
// defragments.
const countTimeout = time.Second

// defragment starts a defragmentation of the member. The undo function waits for it to end, and checks that the
// member's defragmentation count has risen.
func (t task) defragment(ctx context.Context, system admin.System) (string, undoFunc, error) {
	dial := t.Hosts[t.m.Name].Dial
	count := func(ctx context.Context) (int, bool, error) {
		ctx, cancel := context.WithTimeout(ctx, countTimeout)
		defer cancel()
		return system.Defragmented(ctx, t.m, dial)
	}
	before, _, err := system.Defragmented(ctx, t.m, dial)
	if err != nil {
		return "", nil, fmt.Errorf("defragment %s: %w", t.m.Name, err)
	}
	spaceBefore, measured := t.space(ctx)
	start := time.Now()
	// The request outlives ctx, because etcd continues even if the client cancels.
	requestCtx, cancelRequest := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	var requestErr error
	var reclaimed history.Reclaimed
	var took time.Duration
	go func() {
		defer close(ended)
		requestErr = system.Defragment(requestCtx, t.m, dial)
		took = time.Since(start)
		if after, ok := t.space(requestCtx); ok && measured { // at once, before the load fills the file again
			reclaimed.Bytes = new(max(0, spaceBefore.Bytes-after.Bytes))
		}
	}()
	err = eventually(ctx, func() error {
		current, busy, err := count(ctx)
		if err == nil && !busy && current == before {
			err = errors.New("it has not begun")
		}
		return err
	})
	if err != nil {
		cancelRequest()
		<-ended
		return "", nil, fmt.Errorf("defragment %s: %w", t.m.Name, errors.Join(requestErr, err))
	}
	return "it rewrites its database, by its own count", func(ctx context.Context) error {
		defer cancelRequest()
		select {
		case <-ended:
		case <-ctx.Done():
			return fmt.Errorf("defragment %s: it has not ended after %v",
				t.m.Name, time.Since(start).Round(time.Second))
		}
		if requestErr != nil {
			return fmt.Errorf("defragment %s: %w", t.m.Name, requestErr)
		}
		var current int
		err := eventually(ctx, func() (err error) { current, _, err = count(ctx); return err })
		if err != nil || current <= before {
			return fmt.Errorf("defragment %s: it counts %d defragmentations after %d (%v)",
				t.m.Name, current, before, err)
		}
		const seen = "it has rewritten its database, by its own count"
		done := history.NewVerified(t.injection.Number(), history.EndHealed, t.m.Name, seen)
		t.Event(done.WithReclaimed(reclaimed).WithWork(took))
		return nil
	}, nil
}
