package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A task is the work on one member for one injection.
type task struct {
	*Administrator
	injection Injection
	m         reckon.Member
}

// An undoFunc undoes a step.
type undoFunc = func(context.Context) error

// recordHeal records that the heal was verified. seen describes the evidence.
func (t task) recordHeal(seen string) { t.injection.Verified(history.EndHealed, t.m.Name, seen) }

// recordingFailure returns undo, extended to record its failure at once. The rest of the heal may start the member all
// the same, and neither the store nor the machine is to blame if that member exits.
func (t task) recordingFailure(undo undoFunc) undoFunc {
	return func(ctx context.Context) error {
		err := undo(ctx)
		if err == nil {
			return nil
		}
		t.Event(history.NewUnseen(t.injection.Number(), history.EndHealed, t.m.Name, err))
		if n := t.find(t.m.Name); n != nil && n.holds.State() == reckon.Dead {
			n.unhealed.Store(true)
		}
		return err
	}
}

// noUndo is the undo function of a step that leaves nothing to undo. It only records the heal.
func (t task) noUndo(context.Context) error {
	t.recordHeal("there is nothing to undo")
	return nil
}

// verifyHealAsync runs verify in the background, and records either the heal or the failure to verify it.
func (t task) verifyHealAsync(verify func(context.Context) (seen string, err error)) {
	t.Later(func() {
		ctx, cancel := context.WithTimeout(context.Background(), t.Bound)
		defer cancel()
		go t.cancelOnCrash(ctx, cancel)
		seen, err := verify(ctx)
		if err != nil {
			t.Event(history.NewMissed(t.injection.Number(), t.m.Name, err.Error()))
			return
		}
		t.recordHeal(seen)
	})
}

// cancelOnCrash calls cancel once the member's process has ended by itself, because nothing will start it again. It
// returns when ctx ends.
func (t task) cancelOnCrash(ctx context.Context, cancel context.CancelFunc) {
	for !slices.Contains(t.Monitor.Crashed(), t.m.Name) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(retryInterval):
		}
	}
	cancel()
}

// answeringPeer returns another member that answers, and the dial function of its host.
func (t task) answeringPeer() (reckon.Member, reckon.Dial, error) {
	for _, name := range t.Running() {
		if name != t.m.Name {
			return t.member(name), t.Hosts[name].Dial, nil
		}
	}
	return reckon.Member{}, nil, fmt.Errorf("no other member than %s answers: %w", t.m.Name, reckon.ErrNotReady)
}

// askLeader retries a request to the leader until it succeeds. It avoids followers: they forward to a leader that may
// be dead, and etcd waits for a membership change for as long as its client does.
func (t task) askLeader(ctx context.Context, request func(via reckon.Member, dial reckon.Dial) error) error {
	return eventually(ctx, func() error {
		via, dial, err := t.answeringPeer()
		if err != nil {
			return err
		}
		st, err := t.System.Status(ctx, via, dial)
		if err != nil {
			return err
		}
		if !st.Leader {
			return fmt.Errorf("%s does not lead", via.Name)
		}
		return request(via, dial)
	})
}

// memberList returns the membership as another member reports it: "n1, n2, n3 (a learner)".
func (t task) memberList(ctx context.Context, system admin.System) (string, error) {
	m, dial, err := t.answeringPeer()
	if err != nil {
		return "", err
	}
	all, learners, err := system.Members(ctx, m, dial)
	if err != nil {
		return "", err
	}
	var names []string
	for id, name := range all {
		if learners[id] {
			name += " (a learner)"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, ", "), nil
}

// otherMember returns the name of another member, or that of the task's member if there is no other.
func (t task) otherMember() string {
	for _, m := range t.Members {
		if m.Name != t.m.Name {
			return m.Name
		}
	}
	return t.m.Name
}
