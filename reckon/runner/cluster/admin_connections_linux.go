package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func (v view) BreakConnections(ctx context.Context, f admin.ConnectionFault) (undoFunc, error) {
	return v.administrator.breakConnections(ctx, v.View, f)
}

// connectionSteps are the steps by which faults of other modules act on a member's connections.
var connectionSteps = map[admin.Step]admin.ConnectionAction{
	admin.Refuse: admin.RefuseConnections, admin.Disconnect: admin.ResetConnections,
}

func (a *Administrator) breakConnectionsOf(
	ctx context.Context, s Injection, member string, action admin.ConnectionAction,
) (undoFunc, error) {
	paths := action.PathsOf(member, slices.Sorted(maps.Keys(a.Hosts)))
	return a.breakConnections(ctx, s, admin.ConnectionFault{Action: action, Paths: paths, Target: member})
}

func (a *Administrator) breakConnections(
	ctx context.Context, s Injection, f admin.ConnectionFault,
) (undo undoFunc, err error) {
	t := task{a, s, reckon.Member{Name: f.Subject()}}
	s.Begin()
	switch f.Action {
	case admin.RefuseConnections:
		undo, err = t.refuseConnections(ctx, f.Paths)
	case admin.ResetConnections:
		undo, err = t.resetConnections(f)
	case admin.DropConnections:
		undo, err = t.dropConnections(f.Paths)
	}
	if err != nil {
		return nil, fmt.Errorf("%s connections: %w", f.Action, err)
	}
	return s.Enter(fmt.Sprintf("%s (%s)", f.Subject(), f.Action), t.recordingFailure(undo)), nil
}

func (t task) refuseConnections(ctx context.Context, paths []link.Path) (undoFunc, error) {
	refusal, err := t.network.Refuse(ctx, paths, t.blockedPaths)
	if err != nil {
		return nil, err
	}
	t.injection.Verified(history.EndInjected, t.m.Name, refusal.Seen)
	return func(ctx context.Context) error {
		seen, err := refusal.End(ctx)
		if err == nil {
			t.recordHeal(seen)
		}
		return err
	}, nil
}

// blockedPaths returns the paths that are cut in either direction, or have a dead node, whose host may have no power.
func (a *Administrator) blockedPaths(paths []link.Path) map[link.Path]bool {
	shapes := a.Links.Matrix()
	nodes := a.TakeSnapshot()
	blocked := map[link.Path]bool{}
	for _, p := range paths {
		dead := nodes.State(p.From) == reckon.Dead || nodes.State(p.To) == reckon.Dead
		blocked[p] = dead || shapes[p].Cut || shapes[p.Back()].Cut
	}
	return blocked
}

func (t task) resetConnections(f admin.ConnectionFault) (undoFunc, error) {
	seen, err := t.network.Reset(f.Paths, f.Target)
	if err != nil {
		return nil, err
	}
	t.injection.Verified(history.EndInjected, t.m.Name, seen)
	return t.noUndo, nil
}

// silenceTime is how long dropped connections are watched. Later, programs have closed those that had traffic.
const silenceTime = time.Second

// dropConnections drops the connections. It verifies that after silenceTime, or at the heal if that comes first.
func (t task) dropConnections(paths []link.Path) (undoFunc, error) {
	verify, err := t.network.Drop(paths)
	if err != nil {
		return nil, err
	}
	t.noteDropped(paths)
	record := sync.OnceFunc(func() {
		if seen, err := verify(); err != nil {
			t.Event(history.NewUnseen(t.injection.Number(), history.EndInjected, t.m.Name, err))
		} else {
			t.injection.Verified(history.EndInjected, t.m.Name, seen)
		}
	})
	time.AfterFunc(silenceTime, record)
	return func(ctx context.Context) error {
		record()
		return t.noUndo(ctx)
	}, nil
}
