package nemesis_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/nemesis"
)

func TestAMissKeepsTheStoresRefusal(t *testing.T) {
	refused := errors.New("not now")
	broken := errors.New("connection reset")
	type injectFunc = func(context.Context, reckon.Cluster) (reckon.Injection, error)
	// failing fails with the error once, and then waits until the load ends.
	failing := func(err error) injectFunc {
		return func(ctx context.Context, _ reckon.Cluster) (reckon.Injection, error) {
			defer func() { err = nil }()
			if err != nil {
				return reckon.Injection{}, err
			}
			<-ctx.Done()
			return reckon.Injection{}, ctx.Err()
		}
	}
	unhealable := func(err error) injectFunc {
		return func(context.Context, reckon.Cluster) (reckon.Injection, error) {
			return reckon.Injection{Heal: func(context.Context) error { return err }}, nil
		}
	}
	for name, tc := range map[string]struct {
		inject      injectFunc
		wantRefusal string
		wantErr     error
	}{
		"a refused injection": {failing(refused), "not now", nil},
		"a failed injection":  {failing(broken), "", nil},
		"a refused heal":      {unhealable(refused), "not now", nil},
		"a failed heal":       {unhealable(broken), "", broken},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var last history.Event
			n := nemesis.New(nemesis.Config{
				Clock: elapsed(began), ElectionTimeout: time.Second, Bound: time.Minute, Target: nemesis.FakeTarget{},
				Wait: func(_ context.Context, until time.Duration) error {
					time.Sleep(until - time.Since(began))
					return nil
				},
				Event: func(e history.Event) { last = e },
				Refusal: func(err error) string {
					if errors.Is(err, refused) {
						return refused.Error()
					}
					return ""
				},
			})
			const load = 10 * time.Second
			n.Run(t.Context(), load, []plan.Injection{{To: load, Inject: tc.inject}})
			if err := n.Release(t.Context()); !errors.Is(err, tc.wantErr) {
				t.Errorf("%s: got %v, want %v", name, err, tc.wantErr)
			}
			if last.Kind != history.Missed {
				t.Errorf("%s: got an event of kind %s, want a miss", name, last.Kind)
			}
			if got := last.Refusal(); got != tc.wantRefusal {
				t.Errorf("%s: got the refusal %q, want %q", name, got, tc.wantRefusal)
			}
		})
	}
}
