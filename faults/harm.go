package faults

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// harm is a fault that harms a node beyond its process. By itself, only simulated clusters can suffer it.
type harm struct {
	reckon.Harm
	role   string // whom it strikes unless another target is named
	does   string // "let the clock of WHO jump", for the plan
	window func(reckon.Setting) (from, to time.Duration)
}

// newHarm returns the constructor for a registration; a clock has the flag by how much.
func newHarm(h harm) func(*pflag.FlagSet) reckon.Fault {
	return func(fs *pflag.FlagSet) reckon.Fault {
		f := h
		if f.By != 0 {
			flags.SecondsVar(fs, &f.By, "clock-by", f.By, "the offset of the faulty clock")
		}
		return &f
	}
}

func (*harm) Only() reckon.ClusterKind { return reckon.SimulatedOnly }

func (h *harm) Validate(s reckon.Setting) error {
	errs := []error{s.Suffers(h), anyTarget.check(s)}
	if s.Target == follows || s.Target == "" && h.role == follows {
		errs = append(errs, wantNodes(s, 2, 0, "so that there is a follower"))
	}
	return first(errs)
}

func (h *harm) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := h.window(s)
	k := draw(s, h.role, rng)
	return []reckon.Strike{{From: from, To: to, Name: k.name(h.does), Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := k.on(c).struck(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, h.String()+": "+list(inOrder(names(nodes))), harmAll(nodes, h.Harm)...)
	}}}
}

// atAThird is the window of what happens in a moment and has nothing to heal.
func atAThird(s reckon.Setting) (from, to time.Duration) {
	return s.Window(s.Duration/3, s.Duration/3+time.Second)
}

// throughout is the window of what lasts as long as the load.
func throughout(s reckon.Setting) (from, to time.Duration) { return s.Window(0, s.Duration) }
