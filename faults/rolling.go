package faults

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// A rolling restart, as for an upgrade. By default nodes are killed, as by a node agent without a grace period. The
// flags select the procedure that is recommended to etcd's operators.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "rolling",
		Summary: "kill and restart one node after another",
		Group:   reckon.CrashFaults,
		Traits:  reckon.ProcessOnly,
		Doc: "the nodes are killed (SIGKILL) and restarted in turn. Each gets an equal share of the fault's " +
			"time, and is dead for half of it. A node is killed only once the others answer",
		Source: "rolling upgrades; `--signal term --order followers-first --move-leader` is how etcd's operators do them",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			r := &rolling{}
			signalVar(fs, &r.signal)
			orderVar(fs, &r.order)
			flags.BoolVar(fs, &r.move, "move-leader", false, "have a leader hand over to another node before it is ended")
			return r
		},
	})
}

type rolling struct {
	signal reckon.State
	order  string
	move   bool         // the leader hands over first
	steps  []admin.Step // performed on each node before it is ended; undone once it runs again
	noWait bool         // do not wait until the other nodes respond
	to     string       // the version that a step switches to; "" is reckon's own
}

// operatorsRestart returns the recommended procedure, with a step that changes each node.
func operatorsRestart(step admin.Step) rolling {
	return rolling{signal: reckon.Terminated, order: followersFirst, move: true, steps: []admin.Step{step}}
}

var _ reckon.Validator = (*rolling)(nil)

func (r *rolling) Validate(s reckon.Setting) error {
	if err := requireNoTarget(s); err != nil || !r.move {
		return err
	}
	if err := checkLeaderTransfer(s); err != nil {
		return fmt.Errorf("--move-leader: %w", err)
	}
	return nil
}

// targetVersion returns the name of the version that nodes are switched to.
func (r *rolling) targetVersion() string { return cmp.Or(r.to, "the version built into reckon") }

var _ reckon.SelfHealing = (*rolling)(nil)

func (*rolling) HealsItself() bool { return true }

func (r *rolling) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	return r.restarts(s, shortenedGrace(s, len(s.Nodes)))
}

// shortenedGrace returns how long each of that many terminated nodes may take to exit, so that the last is terminated
// within the load. It returns 0 if the usual grace period applies. With open watches, etcd hands over and finishes its
// requests at once, but then waits about seven seconds for the streams to end (stopServers in embed/etcd.go).
func shortenedGrace(s reckon.Setting, restarts int) time.Duration {
	const startTime, minGrace = time.Second, 500 * time.Millisecond
	mayWatch := s.HasWatches || s.HasWorkers
	if !mayWatch || s.Simulated || restarts < 2 {
		return 0
	}
	_, to := middleThird(s)
	grace := (s.Duration-to)/time.Duration(restarts-1) - startTime
	if grace >= reckon.Grace {
		return 0
	}
	return max(grace, minGrace).Truncate(100 * time.Millisecond)
}

// restarts returns one injection for each node. Unless grace is 0, it replaces the grace period after SIGTERM.
func (r *rolling) restarts(s reckon.Setting, grace time.Duration) (all []reckon.Strike) {
	if r.signal != reckon.Terminated {
		grace = 0
	}
	stop := func(ctx context.Context, c reckon.Cluster, name string) (reckon.Injection, error) {
		return r.stopNode(ctx, c, name, grace)
	}
	from, to := middleThird(s)
	slot := (to - from) / time.Duration(len(s.Nodes))
	verb, _ := stateVerbs(r.signal)
	turns := newRotation(s.Nodes, r.order)
	for i := range s.Nodes {
		at := from + time.Duration(i)*slot
		apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			return turns.injectTurn(ctx, c, i, stop)
		}
		name := verb + " " + turns.describeTurn(i)
		if grace > 0 {
			name += fmt.Sprintf(" (SIGKILL after %v)", grace)
		}
		all = append(all, reckon.Strike{From: at, To: at + slot/2, Name: name, ShortGrace: grace, Inject: apply})
	}
	return all
}

// withTimeout returns one action that applies the actions with a deadline.
func withTimeout(timeout time.Duration, acts []action) action {
	return func(ctx context.Context) (undo, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return applyAll(ctx, acts...)
	}
}

// awaitOthers waits until all running nodes but the one named except respond, and returns them. operation names what is
// about to happen to that node, for the error message.
func awaitOthers(ctx context.Context, c reckon.Cluster, except, operation string) (others []reckon.Node, err error) {
	for _, n := range c.Nodes() {
		if n.Name() == except || n.State() != reckon.Running {
			continue
		}
		if err := n.Ready(ctx); err != nil {
			return nil, fmt.Errorf("wait for the other nodes before %s %s: %w", operation, except, err)
		}
		others = append(others, n)
	}
	return others, nil
}

// awaitQuorum is like awaitOthers, but returns reckon.ErrNotReady if faults hold so many of the other nodes that the
// rest are no majority. A member that is still being replaced counts as held.
func awaitQuorum(ctx context.Context, c reckon.Cluster, except, operation string) ([]reckon.Node, error) {
	others, err := awaitOthers(ctx, c, except, operation)
	if total := len(c.Nodes()); err == nil && len(others) < total-1 && len(others) <= total/2 {
		err = fmt.Errorf("%w: %s %s would leave %d of %d members",
			reckon.ErrNotReady, operation, except, len(others), total)
	}
	return others, err
}

// stopNode ends the node's process. Unless noWait is set, it first waits until the other nodes respond.
func (r *rolling) stopNode(
	ctx context.Context, c reckon.Cluster, name string, grace time.Duration,
) (reckon.Injection, error) {
	verb, pastTense := stateVerbs(r.signal)
	victims := slices.DeleteFunc(slices.Clone(c.Nodes()), func(n reckon.Node) bool { return n.Name() != name })
	if len(victims) > 0 && victims[0].State() == reckon.Dead {
		return reckon.Injection{}, fmt.Errorf("%w: %s is dead already", reckon.ErrNotReady, name)
	}
	var others []reckon.Node
	if !r.noWait {
		wait := awaitOthers
		if slices.Contains(r.steps, admin.Switch) || slices.Contains(r.steps, admin.Reconfigure) {
			wait = awaitQuorum
		}
		var err error
		if others, err = wait(ctx, c, name, strings.TrimSuffix(verb, "e")+"ing"); err != nil {
			return reckon.Injection{}, err
		}
	}
	detail := pastTense + " " + name
	acts := holdAll(c, victims, r.signal)
	if grace > 0 {
		acts = []action{withTimeout(grace, acts)}
	}
	if len(victims) > 0 {
		acts = append(adminActions(c, victims[0], r.steps...), acts...)
	}
	if r.move && len(others) > 0 {
		leader, err := c.Leader(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		if leader.Name() == name {
			detail = fmt.Sprintf("%s %s, which had handed over to %s", pastTense, name, others[0].Name())
			acts = append([]action{moveLeader(c, others[0])}, acts...)
		}
	}
	switch {
	case slices.Contains(r.steps, admin.Switch):
		detail += ", to run " + r.targetVersion()
	case len(r.steps) > 0:
		detail += ", then " + string(r.steps[0])
	}
	return inject(ctx, detail, acts...)
}
