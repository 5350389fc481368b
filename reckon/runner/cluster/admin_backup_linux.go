package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// backUp starts to stream a snapshot from the member to the host, and returns when its first part has arrived. The undo
// function waits for the rest, unless the run is cut short.
func (t task) backUp(ctx context.Context, to string) (string, undoFunc, error) {
	source, ok := t.System.(admin.System)
	if !ok {
		return "", nil, errors.New("this store sends no snapshots")
	}
	s, err := t.newSnapshot()
	if err != nil {
		return "", nil, err
	}
	// The stream outlives ctx, which ends with the load.
	streamCtx, cancel := context.WithCancel(t.RunCtx)
	begun := make(chan struct{})
	ended := make(chan struct{})
	var arrival history.Event
	var streamErr error
	go func() {
		defer close(ended)
		defer cancel()
		var err error
		s.Backup, err = source.BackUp(streamCtx, t.m, s.file, t.Hosts[to].Dial, func() { close(begun) })
		arrival, streamErr = t.backupArrival(to, s.Bytes, t.Clock.Now()-s.requested, err)
		if err == nil {
			t.keepForInspection(s)
		} else {
			s.remove()
		}
	}()
	select {
	case <-begun:
	case <-ended:
	case <-ctx.Done():
	case <-time.After(reckon.Grace): // the longest that an injection may take
	}
	select {
	case <-begun:
	default:
		cancel()
		<-ended
		if ctx.Err() != nil && source.Refusal(streamErr) == "" {
			streamErr = ctx.Err()
		}
		return "", nil, fmt.Errorf("no snapshot arrives: %w", streamErr)
	}
	return to + " receives a snapshot", func(ctx context.Context) error {
		stop := context.AfterFunc(ctx, cancel)
		defer stop()
		<-ended
		switch {
		case streamErr != nil && t.RunCtx.Err() != nil:
			if context.Cause(t.RunCtx) == context.Canceled { // an abort has recorded its own cause
				t.Event(history.NewInterrupted("before the backup had arrived, by a signal"))
			}
			return nil
		case streamErr != nil && ctx.Err() != nil:
			return fmt.Errorf("back up %s to %s: it has not ended after %v",
				t.m.Name, to, (t.Clock.Now() - s.requested).Round(time.Second))
		case streamErr == nil:
			t.Event(arrival)
		}
		return streamErr
	}, nil
}

// backupArrival returns the event of a snapshot that has arrived, whole or damaged. It returns an error if the stream
// broke.
func (t task) backupArrival(to string, bytes int64, took time.Duration, err error) (history.Event, error) {
	damage, isDamaged := errors.AsType[admin.DamagedSnapshotError](err)
	if err != nil && !isDamaged {
		return history.Event{}, fmt.Errorf("back up %s to %s: %w", t.m.Name, to, err)
	}
	seen := fmt.Sprintf("%s has received %s in %s", to, human.Size(float64(bytes)), human.Length(human.Millis(took)))
	if isDamaged {
		seen += ", but " + damage.Error()
	} else {
		seen += ", with the size and the hash that " + t.m.Name + " stated"
	}
	arrival := history.NewVerified(t.injection.Number(), history.EndHealed, t.m.Name, seen)
	return arrival.WithBackup(isDamaged).WithWork(took), nil
}
