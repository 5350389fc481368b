package faults

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// hold is a fault that holds the leader, or another target, in a state.
type hold struct {
	state  reckon.State
	window func(reckon.Setting) (from, to time.Duration)
}

// newHold returns the constructor to register. Faults that end a process get the flag --signal.
func newHold(h hold) func(*pflag.FlagSet) reckon.Fault {
	return func(fs *pflag.FlagSet) reckon.Fault {
		f := h
		if f.state == reckon.Dead {
			signalVar(fs, &f.state)
		}
		return &f
	}
}

// stateVerbs returns the verb for putting a node into the state: "kill" for the plan, "killed" for the record.
func stateVerbs(s reckon.State) (verb, pastTense string) {
	switch s {
	case reckon.Paused:
		return "pause", "paused"
	case reckon.Terminated:
		return "terminate", "terminated"
	}
	return "kill", "killed"
}

var _ reckon.Targeter = (*hold)(nil)

func (*hold) Targets() reckon.Targets { return reckon.AnyNodes | reckon.ClientTarget }

var _ reckon.Validator = (*hold)(nil)

func (h *hold) Validate(s reckon.Setting) error {
	if targetsClient(s) {
		return nil
	}
	if err := validateTarget(s, h.Targets()); err != nil || s.Target != roleFollower {
		return err
	}
	return requireFollower(s)
}

var _ reckon.SelfHealing = (*hold)(nil)

// HealsItself reports whether the fault's own window ends before the load does.
func (h *hold) HealsItself() bool {
	load := reckon.Setting{Duration: time.Minute}
	_, to := h.window(load)
	return to < load.Duration
}

func (h *hold) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := h.window(s)
	tgt := drawTarget(s, roleLeader, rng)
	verb, pastTense := stateVerbs(h.state)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, pastTense+" "+joinNodes(nodes), holdAll(c, nodes, h.state)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: verb + " " + describeRole(tgt.role), Inject: apply}}
}
