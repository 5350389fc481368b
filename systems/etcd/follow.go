package etcd

import (
	"context"
	"errors"
	"fmt"
	"math"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ admin.Compactor = (*etcd)(nil)

// FollowChanges keeps one watch open. Once that has caught up, etcd sends it each change before a compaction can remove
// it. If the watch is out of order, the error is an *answers.WatchError.
func (e *etcd) FollowChanges(
	ctx context.Context, m reckon.Member, after int64, dial reckon.Dial, record func([]history.Change),
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if _, err := e.status(ctx, m, dial); err != nil { // etcd's client would wait for a member that is down
		return err
	}
	client, err := newEtcdClient([]reckon.Member{m}, dial, e.tls, e.users.dialOptions(rootUser))
	if err != nil {
		return err
	}
	defer client.Close()
	if err := awaitReady(ctx, client.ActiveConnection()); err != nil {
		return fmt.Errorf("follow the changes of %s: %w", m.Name, err)
	}
	w, err := openWatch(ctx, client, m, max(after, e.dataset().Revision, reckon.FirstRevision)+1, math.MaxInt64)
	if err != nil {
		return err
	}
	w.mapChange = e.ownChange
	e.followed.Store(m.Name, true) // openWatch returns once the member has created the watch
	defer e.followed.Delete(m.Name)
	go func() { // a member that is shutting down refuses new calls, and would wait for the watch to end
		client.ActiveConnection().WaitForStateChange(ctx, connectivity.Ready)
		cancel()
	}()
	for answer := range w.answers {
		if err := answer.Err(); err != nil {
			return fmt.Errorf("follow the changes of %s after revision %d: %w", m.Name, w.revision, err)
		}
		if what := w.advance(answer.Events); what != "" {
			return &answers.WatchError{Node: m.Name, What: what}
		}
		var changes []history.Change
		w.yieldEvents(answer.Events, m, func(c history.Change) bool {
			changes = append(changes, c)
			return true
		})
		record(changes)
	}
	return ctx.Err()
}

// awaitReady waits until the connection reports that it is ready. An answered call does not show that, because gRPC
// sends calls a moment before it changes the state.
func awaitReady(ctx context.Context, conn *grpc.ClientConn) error {
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		if state == connectivity.TransientFailure {
			return errors.New("the connection failed")
		}
		conn.Connect()
		if !conn.WaitForStateChange(ctx, state) {
			return ctx.Err()
		}
	}
	return nil
}
