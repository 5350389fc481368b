package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// backUp starts to stream a snapshot from the member to the host, and returns when its first part has arrived. The undo
// function waits for the rest.
func (t task) backUp(ctx context.Context, to string) (string, undoFunc, error) {
	source, ok := t.System.(reckon.AdminBackupSource)
	if !ok {
		return "", nil, errors.New("this store sends no snapshots")
	}
	// The stream outlives ctx, which ends with the load.
	streamCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	begun, ended := make(chan struct{}), make(chan struct{})
	start := t.Clock.Now()
	var seen string
	var streamErr error
	go func() {
		defer close(ended)
		defer cancel()
		bytes, err := source.BackUp(streamCtx, t.m, t.Hosts[to].Dial, func() { close(begun) })
		if err != nil {
			streamErr = fmt.Errorf("back up %s to %s: %w", t.m.Name, to, err)
		}
		seen = fmt.Sprintf("%s has received %s in %s, with the size and the hash that %s stated",
			to, human.Size(float64(bytes)), human.Length(human.Millis(t.Clock.Now()-start)), t.m.Name)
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
		return "", nil, fmt.Errorf("no snapshot arrives: %w", cmp.Or(ctx.Err(), streamErr))
	}
	return to + " receives a snapshot", func(ctx context.Context) error {
		stop := context.AfterFunc(ctx, cancel)
		defer stop()
		<-ended
		switch {
		case streamErr != nil && ctx.Err() != nil:
			return fmt.Errorf("back up %s to %s: it has not ended after %v",
				t.m.Name, to, (t.Clock.Now() - start).Round(time.Second))
		case streamErr == nil:
			t.recordHeal(seen)
		}
		return streamErr
	}, nil
}
