package runner

import (
	"context"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// startProcesses starts the members' processes. In a new cluster, some get a head start. Members that begin with a
// dataset are already a cluster.
func (r *run) startProcesses(ctx context.Context) error {
	var early []reckon.Member
	b, ok := r.plan.System.(admin.Bootstrapper)
	if ok && len(r.plan.Members) > 1 && r.plan.Dataset() == nil {
		early = earlyMembers(b, r.plan.Members, r.plan.FirstLeader)
	}
	for _, m := range early {
		if err := r.cluster.Start(m, r.bed.Hosts[m.Name]); err != nil {
			return err
		}
		// If the member does not come up, the others start anyway, and awaitReady reports what is wrong.
		headStart, cancel := context.WithTimeout(ctx, r.plan.Bounds.Ready/4)
		b.AwaitPeerServer(headStart, m, r.dial(m.Name))
		cancel()
	}
	for _, m := range without(r.plan.Members, early...) {
		if err := r.cluster.Start(m, r.bed.Hosts[m.Name]); err != nil {
			return err
		}
	}
	return nil
}

// earlyMembers returns the members that start alone, in order. The leader is the first, so that it is likely to win
// the first election. The member that all others ask follows, unless it asks the leader itself, and so never waits.
func earlyMembers(b admin.Bootstrapper, members []reckon.Member, leader string) []reckon.Member {
	asked := b.FirstMember(members)
	switch i := slices.IndexFunc(members, func(m reckon.Member) bool { return m.Name == leader }); {
	case i < 0 || leader == asked.Name:
		return []reckon.Member{asked}
	case leader == b.FirstMember(without(members, asked)).Name:
		return []reckon.Member{members[i]}
	default:
		return []reckon.Member{members[i], asked}
	}
}

func without(members []reckon.Member, left ...reckon.Member) []reckon.Member {
	return slices.DeleteFunc(slices.Clone(members), func(m reckon.Member) bool {
		return slices.ContainsFunc(left, func(l reckon.Member) bool { return l.Name == m.Name })
	})
}
