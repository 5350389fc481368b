package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// An arrivedSnapshot is a file that a member has sent.
type arrivedSnapshot struct {
	admin.Backup
	node, file string
	requested  time.Duration
}

// newSnapshot returns the place for a snapshot that the member is about to be asked for.
func (t task) newSnapshot() (arrivedSnapshot, error) {
	dir, err := t.Journal.Scratch("snapshots")
	if err != nil {
		return arrivedSnapshot{}, err
	}
	now := t.Clock.Now()
	file := filepath.Join(dir, fmt.Sprintf("%s-%d.db", t.m.Name, now))
	return arrivedSnapshot{node: t.m.Name, file: file, requested: now}, nil
}

func (s arrivedSnapshot) remove() {
	_ = os.Remove(s.file) // otherwise it is removed with the nodes' data
}

// maxUnopenedBytes bounds the disk space of the backups that wait for the end of the load, besides the newest.
const maxUnopenedBytes = 2 << 30

// keepForInspection leaves the backup for InspectBackups, because reading it now would take CPU time from the nodes.
// If too many are waiting, it inspects the earlier ones in the background, so that a long run does not fill the disk.
func (a *Administrator) keepForInspection(s arrivedSnapshot) {
	a.mu.Lock()
	defer a.mu.Unlock()
	earlier := a.unopened
	var bytes int64
	for _, waiting := range earlier {
		bytes += waiting.Bytes
	}
	if bytes > maxUnopenedBytes {
		a.unopened = nil
		a.Later(func() { a.inspectAndRemove(earlier) })
	}
	a.unopened = append(a.unopened, s)
}

// InspectBackups opens the backups that have arrived, and records what they hold.
func (a *Administrator) InspectBackups() {
	a.mu.Lock()
	all := a.unopened
	a.unopened = nil
	a.mu.Unlock()
	a.inspectAndRemove(all)
}

func (a *Administrator) inspectAndRemove(all []arrivedSnapshot) {
	for _, s := range all {
		_, _ = a.inspect(a.RunCtx, s) // the record has the error
		s.remove()
	}
}

// inspect opens the snapshot, records the outcome, and returns the snapshot's revision.
func (a *Administrator) inspect(ctx context.Context, s arrivedSnapshot) (int64, error) {
	revision, keys, err := a.System.(admin.System).InspectSnapshot(ctx, s.file)
	switch {
	case isDamage(err):
		a.Event(history.NewSnapshotDamaged(s.node, err))
	case err != nil:
		a.Event(history.NewSnapshotUnopened(s.node, err))
	default:
		a.Event(history.NewSnapshotOpened(history.Snapshot{
			Node: s.node, Requested: s.requested, MinRevision: s.MinRevision, Revision: revision, Keys: keys,
		}))
	}
	return revision, err
}

func isDamage(err error) bool {
	_, ok := errors.AsType[admin.DamagedSnapshotError](err)
	return ok
}
