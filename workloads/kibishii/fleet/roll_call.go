package fleet

import (
	"context"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// AwaitRecorded waits until all nodes that generated the command's pass are alive, or until the wait is over. It knows
// them from etcd and from the trees of the nodes that are there, and calls waiting with those that it lacks. The verify
// reports nodes that never came, so the error is a *TooFewError only if there is no node at all.
func (c *Caller) AwaitRecorded(
	ctx context.Context, command Command, wait time.Duration, waiting func(missing []string),
) error {
	bounded, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	if err := c.awaitRecorded(bounded, command, waiting); err == nil || bounded.Err() == nil {
		return err
	}
	ctx, cancel = context.WithTimeout(ctx, c.grace)
	defer cancel()
	names, err := c.Nodes(ctx)
	if err == nil && len(names) == 0 {
		return &TooFewError{Want: 1}
	}
	return err
}

func (c *Caller) awaitRecorded(ctx context.Context, command Command, waiting func(missing []string)) error {
	g, _, err := c.Generated(ctx, command.Spec.Pass)
	if err != nil {
		return err
	}
	recorded := slices.Concat(g.Nodes, g.Failed)
	for {
		// A registration may be that of a dead worker, for example in a restored etcd. Only an answer shows that a
		// node is alive. Workers of earlier releases answer too: they verify a tree without files.
		op, err := c.Do(ctx, Command{
			OpID: spareOpID(), Cmd: kibishii.CmdVerify, Timeout: command.Timeout, RollCall: true,
		})
		if err != nil {
			return err
		}
		var alive []string
		for _, n := range op.Nodes {
			if n.Result != nil && n.State != Lost {
				alive = append(alive, n.Name)
				recorded = append(recorded, n.Result.AbsentNodes...)
			}
		}
		slices.Sort(recorded)
		recorded = slices.Compact(recorded)
		if missing := without(recorded, alive); len(missing) > 0 {
			waiting(missing)
		} else if len(alive) > 0 && op.Standing.NodesLost == "" { // the trees took a lost node for present
			return nil
		}
		sleepJittered(ctx, namePollInterval)
		if _, err := c.awaitNodes(ctx, 1, recorded); err != nil {
			return err
		}
	}
}
