package nemesis

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A succession heals the injections of one queue. If the next injection replaces one, as the rows of a trace do, the
// links keep the old one until that has been tried.
type succession struct {
	nemesis  *Nemesis
	handover link.Handover
	replaced *plan.Injection // whose heal is not finished; nil if there is none
}

// heal heals the injection of e. rest has the queue's later steps.
func (s *succession) heal(ctx context.Context, e plan.End, rest []plan.End) {
	if len(rest) > 0 && rest[0].At == e.At && !rest[0].Heal && rest[0].Injection.Replaces {
		s.replaced = &e.Injection
		ctx = s.handover.Begin(ctx)
	}
	_ = s.nemesis.heal(ctx, e.Injection.Index) // an error has been recorded as a miss
}

// finishing returns the injection, changed so that its first attempt finishes the heal of the one that it replaces.
func (s *succession) finishing(injection plan.Injection) plan.Injection {
	inject := injection.Inject
	injection.Inject = func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		defer s.finish(ctx)
		return inject(ctx, c)
	}
	return injection
}

// finish does what the latest heal has left undone.
func (s *succession) finish(ctx context.Context) {
	if s.replaced == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.nemesis.Bound)
	defer cancel()
	if err := s.handover.Finish(ctx); err != nil {
		s.nemesis.recordMissed(*s.replaced, "heal: "+err.Error())
	}
	s.replaced = nil
}
