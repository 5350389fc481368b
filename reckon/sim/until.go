package sim

import (
	"context"
	"errors"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// observeEvery is how often the members are observed for a condition that an injection waits for.
const observeEvery = time.Millisecond

// AwaitCondition waits for the condition, at most until bound, and returns what was seen of it.
func (t faultTarget) AwaitCondition(ctx context.Context, c reckon.Trigger, bound time.Duration) (string, error) {
	w := reckon.NewTriggerWatch(plan.LeaderDiscount(c, t.placementTerms), t.observe())
	for at := t.Now(); at <= bound; at += observeEvery {
		task(ctx).WaitUntil(min(at, t.end))
		if at > t.end || ctx.Err() != nil {
			break
		}
		if why := w.Counted(t.ended); why != "" {
			return why, nil
		}
		for _, m := range t.observe() {
			if why := w.Saw(m); why != "" {
				return why, nil
			}
		}
	}
	return "", errors.New("it was never seen to hold")
}

// observe returns what every running member reports of itself.
func (s *Simulation) observe() (all []reckon.TriggerMember) {
	for _, n := range s.Nodes {
		if m := world.Member(n); m != nil && !n.Frozen() {
			st := m.Status()
			all = append(all, reckon.TriggerMember{Name: n.Name, Leads: st.Leads, Term: st.Term, Revision: st.Revision})
		}
	}
	return all
}
