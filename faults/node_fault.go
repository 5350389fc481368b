package faults

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// nodeFault is a fault that affects more of a node than its process, such as its clock. Only simulated clusters support
// it, unless another fault wraps it.
type nodeFault struct {
	reckon.NodeFault
	role   string // the default target
	plan   string // describes the injection in the plan; WHO stands for its target
	window func(reckon.Setting) (from, to time.Duration)
}

// newNodeFault returns the constructor to register. Clock faults get the flag --clock-by.
func newNodeFault(h nodeFault) func(*pflag.FlagSet) reckon.Fault {
	return func(fs *pflag.FlagSet) reckon.Fault {
		f := h
		if f.By != 0 {
			flags.SecondsVar(fs, &f.By, "clock-by", f.By, "the offset of the faulty clock")
		}
		return &f
	}
}

var _ reckon.Describer[reckon.FaultInfo] = (*nodeFault)(nil)

func (*nodeFault) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.SimulatedOnly} }

var _ reckon.Targeter = (*nodeFault)(nil)

func (*nodeFault) Targets() reckon.Targets { return reckon.AnyNodes }

var _ reckon.Validator = (*nodeFault)(nil)

func (f *nodeFault) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(f), validateTarget(s, f.Targets())}
	if cmp.Or(s.Target, f.role) == roleFollower {
		errs = append(errs, requireFollower(s))
	}
	return cmp.Or(errs...)
}

func (f *nodeFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := f.window(s)
	tgt := drawTarget(s, f.role, rng)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, f.String()+": "+joinNodes(nodes), nodeFaultActions(nodes, f.NodeFault)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: tgt.describe(f.plan), Inject: apply}}
}

// instantWindow returns the window of an instantaneous fault: by default one second, at a third of the load.
func instantWindow(s reckon.Setting) (from, to time.Duration) {
	return s.Window(s.Duration/3, s.Duration/3+time.Second)
}

// wholeLoad returns the window of a fault that lasts as long as the load.
func wholeLoad(s reckon.Setting) (from, to time.Duration) { return s.Window(0, s.Duration) }
