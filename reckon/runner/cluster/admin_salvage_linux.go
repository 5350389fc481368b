package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// loseData erases the member's data. The undo function adds it to the remaining cluster as a new member.
func (t task) loseData(system admin.System) (string, undoFunc, error) {
	if err := clearDir(t.m.Dir); err != nil {
		return "", nil, err
	}
	return "its directory is empty", func(ctx context.Context) error {
		var peers []string
		// etcd accepts a member only once the others have been connected for a while.
		err := t.changeRole(ctx, history.Voter, func(via reckon.Member, dial reckon.Dial) error {
			all, _, err := system.Members(ctx, via, dial) // before Add: two members lack a quorum until both run
			if err != nil {
				return err
			}
			peers = slices.Sorted(maps.Values(all))
			return system.Add(ctx, t.m, via, false, dial)
		})
		if err != nil {
			return fmt.Errorf("add %s: %w", t.m.Name, err)
		}
		t.Change(t.m.Name, func(m *reckon.Member, _ *reckon.System) {
			m.Joins = true
			m.Peers = strings.Join(peers, " ")
		})
		t.recordHeal("it joins " + strings.Join(peers, " and ") + " as a new member, without data")
		return nil
	}, nil
}

// salvage makes the member form a new single-member cluster at its next start. It first waits until the member has no
// leader, as a leader could still acknowledge a write that the member lacks.
func (t task) salvage(ctx context.Context, system admin.System) (string, undoFunc, error) {
	dial := t.Hosts[t.m.Name].Dial
	var revision int64
	err := eventually(ctx, func() error {
		st, err := t.System.Status(ctx, t.m, dial)
		if err == nil && st.Ready {
			err = fmt.Errorf("%s still has a leader", t.m.Name)
		}
		revision = st.Revision
		return err
	})
	if err != nil {
		return "", nil, err
	}
	t.Event(history.NewSalvaged(t.m.Name, revision))
	for _, m := range t.Members {
		if m.Name != t.m.Name { // it is removed when the survivor starts
			t.Event(history.NewMemberStep(m.Name, history.NoMember, false))
		}
	}
	t.Change(t.m.Name, func(m *reckon.Member, _ *reckon.System) { m.Alone = true })
	seen := fmt.Sprintf("it has no leader, and what was written up to revision %d", revision)
	return seen, func(ctx context.Context) error {
		var all map[uint64]string
		err := eventually(ctx, func() error {
			st, err := t.System.Status(ctx, t.m, dial)
			switch {
			case err != nil:
				return err
			case !st.Leader:
				return fmt.Errorf("%s does not lead", t.m.Name)
			}
			all, _, err = system.Members(ctx, t.m, dial)
			return err
		})
		t.Change(t.m.Name, func(m *reckon.Member, _ *reckon.System) { m.Alone = false })
		if err != nil {
			return fmt.Errorf("make a new cluster of %s: %w", t.m.Name, err)
		}
		if names := slices.Collect(maps.Values(all)); len(names) != 1 || names[0] != t.m.Name {
			return fmt.Errorf("make a new cluster of %s: its members are %v", t.m.Name, names)
		}
		t.recordHeal("it leads, and is the only member")
		return nil
	}, nil
}
