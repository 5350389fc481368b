package fleet

import (
	"cmp"
	"context"
	"strings"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// An AbsentError reports nodes that generated data and are no longer there.
type AbsentError struct{ Nodes []string }

func (e *AbsentError) Error() string {
	return "nodes that generated data are missing: " + strings.Join(e.Nodes, ", ")
}

// GeneratePasses generates count passes, from the command's on, and returns the last operation. It calls completed
// after each of the others. No pass begins before all nodes have finished the last, so at any moment the trees hold at
// most two passes. To keep that so, it stops when a pass fails or a node has left. A node that was restarted between
// two passes verifies its tree first. Only the last keptPasses keep their keys. With several passes, it returns
// ErrOtherSeries while another caller generates several.
func (c *Caller) GeneratePasses(
	ctx context.Context, command Command, count int, completed func(Operation),
) (Operation, error) {
	if count == 1 {
		return c.Do(ctx, command)
	}
	bounded := func(do func(context.Context) error) error {
		ctx, cancel := context.WithTimeoutCause(ctx, cmp.Or(command.Timeout, defaultTimeout)+c.grace, errDeadline)
		defer cancel()
		return do(ctx)
	}
	lock := seriesLock{store: c.store}
	passes := series{store: c.store}
	defer lock.release()
	if err := bounded(lock.hold); err != nil {
		return Operation{Status: Unknown, Cmd: command.Cmd, Spec: command.Spec, Error: err.Error()}, err
	}
	op, err := c.Do(ctx, command)
	for ; count > 1 && err == nil && op.Status == Success; count-- {
		completed(op)
		err = bounded(func(ctx context.Context) error {
			if err := passes.add(ctx, op); err != nil {
				return err
			}
			return lock.hold(ctx)
		})
		if err != nil {
			break
		}
		command.Spec.Pass++
		op, err = c.doAfter(ctx, op, command)
	}
	return op, err
}

// doAfter is Do for a command that needs all nodes of the previous operation.
func (c *Caller) doAfter(ctx context.Context, previous Operation, command Command) (Operation, error) {
	command.OpID = spareOpID()
	command.After = previous.OpID
	op, err := c.Do(ctx, command)
	if gone := without(previous.NodeNames(), op.NodeNames()); err == nil && len(gone) > 0 {
		err = &AbsentError{gone}
	}
	return op, err
}

// A Snapshot is what was found in trees that were copied during GeneratePasses.
type Snapshot struct {
	Passes *kibishii.PassRange `json:"passes"` // over all trees; nil if they hold no block
	// Incomplete means that the first pass was still being written, and that nothing else is wrong.
	Incomplete bool `json:"incomplete"`
	// TooOld lists the nodes that failed, and whose release of reckon cannot verify a snapshot.
	TooOld []string `json:"too_old,omitempty"`
}

// ignoresSnapshots reports whether the result is that of a worker which accepts only the command's own pass. The
// release that added snapshots also began to report the time worked.
func ignoresSnapshots(r *kibishii.Result) bool { return r.Completed && r.Error == "" && r.Worked == 0 }

// VerifySnapshot verifies that the trees hold at most two consecutive passes, none before the command's. No node knows
// the newest pass of the others. So if the trees are further apart, a second operation names what is too old, and is
// returned.
func (c *Caller) VerifySnapshot(ctx context.Context, command Command) (op Operation, s Snapshot, err error) {
	command.Snapshot = true
	if op, err = c.Do(ctx, command); err != nil {
		return op, s, err
	}
	onlyUnwritten := op.Status == Failed && op.Error == ""
	for _, n := range op.Nodes {
		r := n.Result
		if r == nil {
			continue // the operation has an error
		}
		switch {
		case ignoresSnapshots(r) && r.CorruptedFiles > 0:
			s.TooOld = append(s.TooOld, n.Name)
		case ignoresSnapshots(r) && r.VerifiedFiles > 0:
			s.Passes = s.Passes.With(command.Spec.Pass)
		default:
			s.Passes = s.Passes.Union(r.Passes)
		}
		if r.Error != "" || r.ExtraFiles > 0 || r.CorruptedFiles > r.UnwrittenFiles {
			onlyUnwritten = false
		}
	}
	switch {
	case s.Passes == nil || s.Passes.Newest == command.Spec.Pass:
		s.Incomplete = onlyUnwritten
	case s.Passes.Oldest < s.Passes.Newest-1:
		command.Spec.Pass = s.Passes.Newest - 1
		op, err = c.doAfter(ctx, op, command)
	}
	return op, s, err
}
