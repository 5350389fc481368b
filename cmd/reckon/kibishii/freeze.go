package kibishii

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

// freeze runs "kibishii run freeze".
func (r *runFlags) freeze(ctx context.Context, c *fleet.Caller, out io.Writer) error {
	f, err := c.Freeze(ctx, r.command.Timeout)
	var absent *fleet.AbsentError
	switch {
	case errors.As(err, &absent):
		return exitWith(exitTooFewNodes, fmt.Errorf("freeze: %w", err))
	case err != nil:
		return exitWith(exitFailed, fmt.Errorf("freeze: %w", err))
	case r.json:
		printJSON(out, f)
	case f.Pass == nil:
		fmt.Fprintf(out, "froze %s before any pass, for at most %v\n", countNodes(len(f.Nodes)), r.command.Timeout)
	default:
		fmt.Fprintf(out, "froze %s at pass %d, for at most %v\n", countNodes(len(f.Nodes)), *f.Pass, r.command.Timeout)
	}
	return nil
}

// thaw runs "kibishii run thaw".
func (r *runFlags) thaw(ctx context.Context, c *fleet.Caller, out io.Writer) error {
	switch err := c.Thaw(ctx); {
	case err != nil:
		return exitWith(exitFailed, fmt.Errorf("thaw: %w", err))
	case r.json:
		printJSON(out, map[string]bool{"thawed": true})
	default:
		fmt.Fprintln(out, "thawed: the freeze held until now")
	}
	return nil
}
