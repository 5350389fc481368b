package etcd

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

const (
	// watchSpan is how many revisions one watch covers: as many as etcd sends at once
	// (watchBatchMaxRevs).
	watchSpan = 1000
	// watchesAhead is how many watches are open at once. etcd serves all lagging watches together every 100 ms, and
	// reads the whole rest of its history each time. A single watch over n revisions would therefore take n/1000 times
	// 100 ms, and O(n²) reads.
	watchesAhead = 32
	// watchBudget is how many bytes the open watches may hold in memory together. A single watch may exceed it.
	watchBudget = 64 << 20
)

var _ reckon.Historian = (*etcd)(nil)

// Changes yields the changes of all keys through the member, from the first revision to the newest acknowledged write.
// The member may have to catch up first. Compacted history is an error. If a watch stalls or is out of order, the error
// is an *answers.WatchError.
func (e *etcd) Changes(ctx context.Context, m reckon.Member, dial reckon.Dial) iter.Seq2[history.Change, error] {
	return e.streamChanges(ctx, m, 0, dial, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Get(ctx, history.ServingKey, clientv3.WithCountOnly()) // linearizable
		return err
	})
}

var _ worker.ChangeConverter = (*etcd)(nil)

// ConvertChanges sets a function through which Changes passes each change and its stored value. The function may
// rewrite the change, or return false to drop it.
func (e *etcd) ConvertChanges(mapChange func(c history.Change, stored string) (history.Change, bool)) {
	e.mapChange = mapChange
}

// Forgets reports whether --etcd-flag has the members compact their history.
func (e *etcd) Forgets() bool { return e.autoCompacts() }

// ChangesSince is like Changes, but starts after the given revision. It stops at what the member has applied, so it
// also works on a partitioned member.
func (e *etcd) ChangesSince(
	ctx context.Context, m reckon.Member, after int64, dial reckon.Dial,
) iter.Seq2[history.Change, error] {
	return e.streamChanges(ctx, m, after, dial, func(context.Context, *clientv3.Client) error { return nil })
}

// streamChanges calls ready, and then yields the member's changes after the given revision.
func (e *etcd) streamChanges(
	ctx context.Context, m reckon.Member, after int64, dial reckon.Dial,
	ready func(context.Context, *clientv3.Client) error,
) iter.Seq2[history.Change, error] {
	return func(yield func(history.Change, error) bool) {
		if err := e.changes(ctx, m, after, dial, ready, func(c history.Change) bool { return yield(c, nil) }); err != nil {
			yield(history.Change{}, fmt.Errorf("read the changes of %s: %w", m.Name, err))
		}
	}
}

func (e *etcd) changes(
	ctx context.Context, m reckon.Member, after int64, dial reckon.Dial,
	ready func(context.Context, *clientv3.Client) error, yield func(history.Change) bool,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, err := newEtcdClient([]reckon.Member{m}, dial, e.tls, e.users.dialOptions(rootUser))
	if err != nil {
		return err
	}
	defer client.Close()
	if err := ready(ctx, client); err != nil {
		return err
	}
	status, err := e.status(ctx, m, dial)
	if err != nil {
		return err
	}

	next := after + 1
	newest := status.Header.Revision
	if d := e.program.Data; d != nil {
		next = max(next, d.Revision+1)
	}
	maxOpen := watchLimit(e.watches, status.DbSize, newest)
	var open []watch
	for {
		for ; next <= newest && len(open) < maxOpen; next += watchSpan {
			w, err := openWatch(ctx, client, m, next, min(next+watchSpan-1, newest))
			if err != nil {
				return err
			}
			w.mapChange = e.ownChange
			open = append(open, w)
		}
		if len(open) == 0 {
			return nil
		}
		if more, err := open[0].drain(ctx, m, yield); err != nil || !more {
			return err
		}
		open = open[1:]
	}
}

// watchLimit returns how many watches fit into watchBudget for a store of that size and revision. The result is between
// 1 and maxWatches.
func watchLimit(maxWatches int, size, revision int64) int {
	bytesPerWatch := max(size, 1) * watchSpan / max(revision, watchSpan)
	return int(max(1, min(int64(maxWatches), watchBudget/max(bytesPerWatch, 1))))
}

// watch is a watch of all keys for revisions from first to last.
type watch struct {
	first, last int64
	answers     clientv3.WatchChan
	cancel      context.CancelFunc
	revision    int64           // the newest that it has sent
	keys        map[string]bool // those that it has sent of that revision
	mapChange   func(history.Change, string) (history.Change, bool)
}

// openWatch waits until the member has created the watch. It fails if the member stays silent.
func openWatch(ctx context.Context, c clientv3.Watcher, m reckon.Member, first, last int64) (watch, error) {
	ctx, cancel := context.WithCancel(ctx)
	stall := time.AfterFunc(answers.WatchStallTimeout, cancel)
	w := watch{
		first: first, last: last, cancel: cancel, revision: first - 1, keys: map[string]bool{},
		answers: c.Watch(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(first)),
	}
	if !stall.Stop() {
		what := fmt.Sprintf("was not created within %v", answers.WatchStallTimeout)
		return watch{}, &answers.WatchError{Node: m.Name, Stalled: true, What: what}
	}
	return w, nil
}

// drain yields the watch's changes and closes it. more is false if the consumer has stopped. The loop ends because
// every revision after the first has a change.
func (w *watch) drain(ctx context.Context, m reckon.Member, yield func(history.Change) bool) (more bool, err error) {
	defer w.cancel()
	stall := time.NewTimer(answers.WatchStallTimeout)
	defer stall.Stop()
	for w.last > 1 && w.revision < w.last {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-stall.C:
			what := fmt.Sprintf("stopped at revision %d of %d, and stayed silent for %v",
				w.revision, w.last, answers.WatchStallTimeout)
			return false, &answers.WatchError{Node: m.Name, Stalled: true, What: what}
		case answer, ok := <-w.answers:
			if err := answer.Err(); err != nil {
				return false, fmt.Errorf("after revision %d: %w", w.revision, restoreStatus(err))
			}
			if !ok {
				return false, fmt.Errorf("after revision %d: the watch was closed", w.revision)
			}
			if what := w.advance(answer.Events); what != "" {
				return false, &answers.WatchError{Node: m.Name, What: what}
			}
			if !w.yieldEvents(answer.Events, m, yield) {
				return false, nil
			}
			stall.Reset(answers.WatchStallTimeout)
		}
	}
	return true, nil
}

// restoreStatus gives the reason for which the store refused a watch a status, so that it counts as a refusal. etcd's
// client passes that reason on as plain text. Other errors are returned as they are.
func restoreStatus(err error) error {
	if strings.HasPrefix(err.Error(), "mvcc: ") {
		return grpcstatus.Error(codes.FailedPrecondition, err.Error())
	}
	return err
}

// advance moves the watch past the events. If one is out of order, it returns what the watch did. None of the events
// may then be recorded, or the checks would blame the writes. The text names no key, as that may be the user's.
func (w *watch) advance(events []*clientv3.Event) (disorder string) {
	for _, e := range events {
		key := string(e.Kv.Key)
		revision := e.Kv.ModRevision
		switch {
		case revision < w.first:
			return fmt.Sprintf("delivered revision %d, although it was to begin at %d", revision, w.first)
		case revision < w.revision:
			return fmt.Sprintf("delivered revision %d after revision %d", revision, w.revision)
		case revision > w.revision:
			w.revision = revision
			clear(w.keys)
		case w.keys[key]:
			return fmt.Sprintf("delivered a change of revision %d twice", revision)
		}
		w.keys[key] = true
	}
	return ""
}

// yieldEvents yields the events up to the watch's last revision. Later ones belong to the next watch. It returns false
// if the consumer has stopped.
func (w *watch) yieldEvents(events []*clientv3.Event, m reckon.Member, yield func(history.Change) bool) (more bool) {
	for _, e := range events {
		if e.Kv.ModRevision > w.last {
			break
		}
		c := changeFromEvent((*mvccpb.Event)(e))
		c.Member = m.Name
		if c, ours := w.mapChange(c, string(e.Kv.Value)); ours && !yield(c) {
			return false
		}
	}
	return true
}
