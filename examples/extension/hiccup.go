package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:  "hiccup",
		Group: reckon.CrashFaults,
		Doc:   "the leader stands still for a moment, as in a garbage collection",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			h := &hiccup{}
			fs.DurationVar(&h.length, "hiccup-length", time.Second, "how long the leader stands still")
			return h
		},
	})
}

type hiccup struct{ length time.Duration }

var _ reckon.Validator = (*hiccup)(nil)

// Validate refuses what the fault would ignore.
func (h *hiccup) Validate(s reckon.Setting) error {
	if s.Target != "" {
		return errors.New("--fault-target: a hiccup always hits the leader")
	}
	return nil
}

// Strikes plans one injection, at a third of the load.
func (h *hiccup) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, s.Duration/3+h.length)
	return []reckon.Strike{{From: from, To: to, Name: "pause the leader", Inject: pauseLeader}}
}

func pauseLeader(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
	leader, err := c.Leader(ctx)
	if err != nil {
		return reckon.Injection{}, err
	}
	resume, err := leader.Hold(ctx, reckon.Paused)
	return reckon.Injection{Detail: "paused " + leader.Name(), Heal: resume}, err
}
