package systems

import (
	"context"
	"fmt"
	"iter"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	// watchSpan is how many revisions one watch covers: as many as etcd sends at once
	// (watchBatchMaxRevs).
	watchSpan = 1000
	// watchesAhead is how many watches are open at once. etcd serves all that lag behind together,
	// every 100 ms, and reads the whole rest of its history each time: one watch over n revisions
	// would take n/1000 times 100 ms, and n² reads.
	watchesAhead = 32
	// watchBudget bounds what the open watches may hold in memory together, unless one alone holds
	// more: bytes.
	watchBudget = 64 << 20
	// watchStall bounds how long etcd may take to send the next part of its history.
	watchStall = 30 * time.Second
)

// Revisions are global: etcd counts the changes of all keys (mvcc).
func (*etcd) Revisions() reckon.Revisions { return reckon.GlobalRevisions }

// Changes watches all keys through the member, from the first revision to the newest that any write
// was acknowledged with by now: the member may have to catch up first. History that was compacted
// away is an error.
func (e *etcd) Changes(ctx context.Context, m reckon.Member, dial reckon.Dial) iter.Seq2[history.Change, error] {
	return e.account(ctx, m, 0, dial, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Get(ctx, history.ServingKey, clientv3.WithCountOnly()) // linearizable
		return err
	})
}

// TellAs has Changes tell them as others see what etcd stores for them.
func (e *etcd) TellAs(told func(c history.Change, stored string) (history.Change, bool)) {
	e.told = told
}

// Forgets reports whether --etcd-flag has the members compact their history.
func (e *etcd) Forgets() bool { return e.forgets() }

// ChangesSince is Changes from the revision after the given one on, up to what the member has
// applied: it may be cut off.
func (e *etcd) ChangesSince(ctx context.Context, m reckon.Member, after int64, dial reckon.Dial) iter.Seq2[history.Change, error] {
	return e.account(ctx, m, after, dial, func(context.Context, *clientv3.Client) error { return nil })
}

// account yields what the member has once ready has returned.
func (e *etcd) account(ctx context.Context, m reckon.Member, after int64, dial reckon.Dial, ready func(context.Context, *clientv3.Client) error) iter.Seq2[history.Change, error] {
	return func(yield func(history.Change, error) bool) {
		if err := e.changes(ctx, m, after, dial, ready, func(c history.Change) bool { return yield(c, nil) }); err != nil {
			yield(history.Change{}, fmt.Errorf("read the changes of %s: %w", m.Name, err))
		}
	}
}

func (e *etcd) changes(ctx context.Context, m reckon.Member, after int64, dial reckon.Dial, ready func(context.Context, *clientv3.Client) error, yield func(history.Change) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, err := newEtcdClient([]reckon.Member{m}, dial, e.tls, e.users.as(root))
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

	next, newest := after+1, status.Header.Revision
	if d := e.program.Data; d != nil {
		next = max(next, d.Revision+1)
	}
	most := watchesFor(e.watches, status.DbSize, newest)
	var open []watch
	for {
		for ; next <= newest && len(open) < most; next += watchSpan {
			open = append(open, openWatch(ctx, client, next, min(next+watchSpan-1, newest)))
			open[len(open)-1].told = e.ownChange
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

// watchesFor returns how many watches may be open at once, of at most so many, on a store of that
// size and revision.
func watchesFor(most int, size, revision int64) int {
	each := max(size, 1) * watchSpan / max(revision, watchSpan)
	return int(max(1, min(int64(most), watchBudget/max(each, 1))))
}

// watch is a watch of all keys for revisions up to last.
type watch struct {
	last     int64
	answers  clientv3.WatchChan
	cancel   context.CancelFunc
	revision int64 // the newest that it has sent
	told     func(history.Change, string) (history.Change, bool)
}

func openWatch(ctx context.Context, c *clientv3.Client, first, last int64) watch {
	ctx, cancel := context.WithCancel(ctx)
	return watch{last: last, cancel: cancel, answers: c.Watch(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(first))}
}

// drain yields the watch's changes and closes it; more is false where the consumer wants no more.
// It ends because each revision above the first has a change.
func (w *watch) drain(ctx context.Context, m reckon.Member, yield func(history.Change) bool) (more bool, err error) {
	defer w.cancel()
	stall := time.NewTimer(watchStall)
	defer stall.Stop()
	for w.last > 1 && w.revision < w.last {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-stall.C:
			return false, fmt.Errorf("nothing after revision %d for %v", w.revision, watchStall)
		case answer, ok := <-w.answers:
			if err := answer.Err(); err != nil {
				return false, fmt.Errorf("after revision %d: %w", w.revision, err)
			}
			if !ok {
				return false, fmt.Errorf("after revision %d: the watch was closed", w.revision)
			}
			if more, err := w.pass(answer.Events, m, yield); err != nil || !more {
				return more, err
			}
			stall.Reset(watchStall)
		}
	}
	return true, nil
}

// pass yields those of the events that are the watch's own: after its last revision the next watch
// goes on.
func (w *watch) pass(events []*clientv3.Event, m reckon.Member, yield func(history.Change) bool) (more bool, err error) {
	for _, e := range events {
		kv := e.Kv
		w.revision = kv.ModRevision
		if w.revision > w.last {
			return true, nil
		}
		c := change((*mvccpb.Event)(e))
		c.Member = m.Name
		if c, ours := w.told(c, string(kv.Value)); ours && !yield(c) {
			return false, nil
		}
	}
	return true, nil
}
