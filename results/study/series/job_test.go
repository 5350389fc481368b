package series

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

func TestSimultaneousRunsGetDifferentCPUs(t *testing.T) {
	t.Setenv(resources.PlacementVariable, "4,5,6,7,8")
	var started sync.WaitGroup
	started.Add(2)
	got := make([]string, 2)
	plans := map[int]Plan{}
	for i, name := range []string{"a", "b"} {
		plans[i] = Plan{Name: name, Start: func(ctx context.Context, _ string) Exit {
			env := jobEnvironment(ctx)
			got[i] = env[len(env)-1]
			started.Done()
			started.Wait()
			return Exit{}
		}}
	}
	s := &Series{Location: t.TempDir(), Jobs: 2}
	require.NoError(t, All(t.Context(), s, maps.All(plans), func(int, Run, error) error { return nil }))
	slices.Sort(got)
	if want := []string{"RECKON_CPUS=4,5", "RECKON_CPUS=6,7"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestIdleRunFreesItsJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var busy atomic.Int32
		work := func() {
			if busy.Add(1) > 1 {
				t.Error("two runs share one job")
			}
			time.Sleep(time.Second)
			busy.Add(-1)
		}
		begun := make(chan struct{})
		plans := []Plan{
			{Name: "a", Start: func(ctx context.Context, _ string) Exit {
				WhileIdle(ctx, func() { <-begun })
				work()
				return Exit{}
			}},
			{Name: "b", Start: func(context.Context, string) Exit {
				close(begun)
				work()
				return Exit{}
			}},
		}
		s := &Series{Location: t.TempDir()}
		if err := All(t.Context(), s, slices.All(plans), func(int, Run, error) error { return nil }); err != nil {
			t.Error(err)
		}
	})
}
