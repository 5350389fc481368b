package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// changeRole is askLeader for a request that gives the member a role. It records the step, unless the store has refused
// every attempt.
func (t task) changeRole(ctx context.Context, role history.Role, request func(reckon.Member, reckon.Dial) error) error {
	mayHaveChanged := false
	err := t.askLeader(ctx, func(via reckon.Member, dial reckon.Dial) error {
		err := request(via, dial)
		mayHaveChanged = mayHaveChanged || admin.RefusalOf(t.System, err) == ""
		return err
	})
	if mayHaveChanged {
		t.Event(history.NewMemberStep(t.m.Name, role, err == nil))
	}
	return err
}

// RecordMemberLists records what each of the members says that the cluster's members are.
func (a *Administrator) RecordMemberLists(ctx context.Context, members []reckon.Member) {
	system, ok := a.System.(admin.System)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, a.Bound)
	defer cancel()
	var requests sync.WaitGroup
	for _, m := range members {
		requests.Go(func() {
			var all map[uint64]string
			var learners map[uint64]bool
			err := eventually(ctx, func() (err error) {
				all, learners, err = system.Members(ctx, m, a.Hosts[m.Name].Dial)
				return err
			})
			list := history.MemberList{}
			for id, listed := range all {
				role := history.Voter
				if learners[id] {
					role = history.Learner
				}
				name := a.nodeName(listed)
				list[name] = append(list[name], role)
			}
			a.Event(history.NewMemberList(m.Name, list, err))
		})
	}
	requests.Wait()
}

// nodeName returns the node that an entry of a member list stands for. A member that has never started is listed by
// its URL.
func (a *Administrator) nodeName(listed string) string {
	u, err := url.Parse(listed)
	for _, m := range a.Members {
		if err == nil && u.Hostname() == m.Addr.String() {
			return m.Name
		}
	}
	return listed
}

// replace removes the member from the cluster. The undo function adds it again in the role, without data.
func (t task) replace(ctx context.Context, system admin.System, role history.Role) (string, undoFunc, error) {
	err := t.changeRole(ctx, history.NoMember, func(via reckon.Member, dial reckon.Dial) error {
		return system.Remove(ctx, t.m, via, dial)
	})
	if err != nil {
		return "", nil, fmt.Errorf("remove %s: %w", t.m.Name, err)
	}
	remaining, err := t.memberList(ctx, system)
	if err != nil {
		return "", nil, err
	}
	if slices.Contains(strings.Split(remaining, ", "), t.m.Name) {
		return "", nil, fmt.Errorf("remove %s: the members are still %s", t.m.Name, remaining)
	}
	return "the cluster has forgotten it; its members are " + remaining, func(ctx context.Context) error {
		if err := clearDir(t.m.Dir); err != nil {
			return err
		}
		err := t.changeRole(ctx, role, func(via reckon.Member, dial reckon.Dial) error {
			return system.Add(ctx, t.m, via, role == history.Learner, dial)
		})
		if err != nil {
			return fmt.Errorf("add %s: %w", t.m.Name, err)
		}
		t.mu.Lock()
		lowered := t.downgraded
		t.mu.Unlock()
		t.Change(t.m.Name, func(m *reckon.Member, s *reckon.System) {
			m.Joins = true
			if lowered {
				*s = t.Next
			}
		})
		t.recordHeal("it joins as a new member, without data")
		return nil
	}, nil
}

// promote makes the learner a voting member, and returns once it is one. Until then the cluster tolerates one failure
// less.
func (t task) promote(ctx context.Context) error {
	system, ok := t.System.(admin.System)
	if !ok {
		return errors.New("this store has no learners")
	}
	err := t.changeRole(ctx, history.Voter, func(via reckon.Member, dial reckon.Dial) error {
		all, learners, err := system.Members(ctx, via, dial)
		if err != nil {
			return err
		}
		for id, name := range all {
			if name == t.m.Name && !learners[id] {
				return nil // an earlier request succeeded without an answer
			}
		}
		return system.Promote(ctx, t.m, via, dial)
	})
	if err != nil {
		return fmt.Errorf("promote %s: %w", t.m.Name, err)
	}
	all, err := t.memberList(ctx, system)
	if err != nil || !slices.Contains(strings.Split(all, ", "), t.m.Name) {
		return fmt.Errorf("%s was promoted, and the members are %s (%v)", t.m.Name, all, err)
	}
	t.recordHeal("it votes; the members are " + all)
	return nil
}

// erase erases the member's data. It is started again as though it had always been a member.
func (t task) erase() (string, undoFunc, error) {
	if err := clearDir(t.m.Dir); err != nil {
		return "", nil, err
	}
	left, err := os.ReadDir(t.m.Dir)
	if err != nil {
		return "", nil, fmt.Errorf("erase the data of %s: %w", t.m.Name, err)
	}
	if len(left) > 0 {
		return "", nil, fmt.Errorf("erase the data of %s: %d files are left", t.m.Name, len(left))
	}
	t.Change(t.m.Name, func(m *reckon.Member, _ *reckon.System) { m.Joins = true })
	return "its directory is empty", func(context.Context) error {
		t.recordHeal("it is started without its data, under its old identity")
		return nil
	}, nil
}

// clearDir removes what is in the directory, which may be a mount point.
func clearDir(dir string) error {
	all, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range all {
		if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}
