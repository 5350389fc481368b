package nemesis

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// withHeal returns the injection with another heal. The end of the load does not cancel it.
func withHeal(s plan.Injection, heal func(context.Context) error) plan.Injection {
	inject := s.Inject
	s.Inject = func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		_, err := inject(context.WithoutCancel(ctx), c)
		return reckon.Injection{Heal: heal}, err
	}
	return s
}

func TestNoHealBlocksAnother(t *testing.T) {
	const s, end = time.Second, 100 * time.Second
	for name, c := range map[string]struct{ waiter, holder plan.Injection }{
		"the holder takes effect after the load": {takes("f", 90*s, 95*s, 0), takes("g", 94*s, 96*s, 10*s)},
		"both last until the end":                {takes("f", 2*s, end, 0), takes("g", s, end, 0)},
		"the holder outlasts a heal's limit":     {takes("f", s, 3*s, 0), takes("g", 2*s, 90*s, 0)},
	} {
		var released atomic.Bool
		waiter := withHeal(c.waiter, func(ctx context.Context) error {
			for !released.Load() && ctx.Err() == nil {
				time.Sleep(s) // in virtual time
			}
			return ctx.Err()
		})
		holder := withHeal(c.holder, func(context.Context) error {
			released.Store(true)
			return nil
		})
		if got := transcript(t, end, 0, nil, waiter, holder); strings.Count(got, "healed") != 2 {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestStuckHealBesideAnotherFaultEnds(t *testing.T) {
	const s = time.Second
	stuck := withHeal(takes("f", s, 2*s, 0), func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	})
	if got := transcript(t, 10*s, 0, nil, stuck, takes("g", s, 2*s, 0)); !strings.Contains(got, "1m10s missed f") {
		t.Error(got)
	}
}
