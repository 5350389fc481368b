package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// The leader hands over, as it does before maintenance. This is the cheapest possible leader change.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "move-leader",
		Summary: "transfer leadership to a follower",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Instant,
		Doc:     "the leader hands over to a follower, as operators do before maintenance (etcdctl move-leader)",
		Source:  "Raft, leadership transfer (Ongaro 2014, section 3.10)",
		New:     func(*pflag.FlagSet) reckon.Fault { return leaderTransfer{} },
	})
}

type leaderTransfer struct{}

var _ reckon.Targeter = (*leaderTransfer)(nil)

func (leaderTransfer) Targets() reckon.Targets { return reckon.NodeTarget }

var _ reckon.Validator = (*leaderTransfer)(nil)

func (t leaderTransfer) Validate(s reckon.Setting) error {
	if s.Target == roleLeader {
		return errors.New("target leader: that node is already the leader; want follower or a node's name")
	}
	if err := validateTarget(s, t.Targets()); err != nil {
		return err
	}
	if err := checkLeaderTransfer(s); err != nil {
		return err
	}
	return requireFollower(s)
}

// checkLeaderTransfer returns an error if the system does not support leadership transfer.
func checkLeaderTransfer(s reckon.Setting) error {
	if !s.MovesLeader {
		return errors.New("this system cannot transfer leadership; use etcd")
	}
	return nil
}

func (leaderTransfer) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := instantWindow(s)
	tgt := drawTarget(s, roleFollower, rng)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		r := tgt.resolveIn(c)
		leader, err := r.liveLeader(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		next, err := r.targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, fmt.Sprintf("had %s hand over to %s", leader.Name(), next.Name()), moveLeader(c, next))
	}
	return []reckon.Strike{
		{From: from, To: to, Name: "have the leader hand over to " + describeRole(tgt.role), Inject: apply},
	}
}

// moveLeader returns the action that transfers leadership to the node.
func moveLeader(c reckon.Cluster, to reckon.Node) action {
	return func(ctx context.Context) (undo, error) { return c.MoveLeader(ctx, to) }
}
