package administrator

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/admin"
)

// countTimeout bounds one request for the defragmentation count. A member may not answer while it defragments.
const countTimeout = time.Second

// defragment starts a defragmentation of the member. The undo function waits for it to end, and checks that the
// member's defragmentation count has risen.
func (t task) defragment(ctx context.Context, system admin.System) (string, func(context.Context) error, error) {
	dial := t.Hosts[t.m.Name].Dial
	count := func(ctx context.Context) (int, bool, error) {
		ctx, cancel := context.WithTimeout(ctx, countTimeout)
		defer cancel()
		return system.Defragmented(ctx, t.m, dial)
	}
	before, _, err := count(ctx)
	if err != nil {
		return "", nil, fmt.Errorf("defragment %s: %w", t.m.Name, err)
	}
	begun := time.Now()
	asking, giveUp := context.WithCancel(context.WithoutCancel(ctx)) // etcd continues even if the client cancels
	ended := make(chan struct{})
	var failed error
	go func() {
		defer close(ended)
		failed = system.Defragment(asking, t.m, dial)
	}()
	err = eventually(ctx, func() error {
		now, busy, err := count(ctx)
		if err == nil && !busy && now == before {
			err = errors.New("it has not begun")
		}
		return err
	})
	if err != nil {
		giveUp()
		<-ended
		return "", nil, fmt.Errorf("defragment %s: %w", t.m.Name, errors.Join(failed, err))
	}
	return "it rewrites its database, by its own count", func(ctx context.Context) error {
		defer giveUp()
		select {
		case <-ended:
		case <-ctx.Done():
			return fmt.Errorf("defragment %s: it has not ended after %v", t.m.Name, time.Since(begun).Round(time.Second))
		}
		if failed != nil {
			return fmt.Errorf("defragment %s: %w", t.m.Name, failed)
		}
		var now int
		err := eventually(ctx, func() (err error) { now, _, err = count(ctx); return err })
		if err != nil || now <= before {
			return fmt.Errorf("defragment %s: it counts %d defragmentations after %d (%v)", t.m.Name, now, before, err)
		}
		t.recordHeal("it has rewritten its database, by its own count")
		return nil
	}, nil
}
