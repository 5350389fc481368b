package load

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// offerClosed runs callers for a second in virtual time, and returns what was recorded in the order of calls.
func offerClosed(t *testing.T, callers int, do clientFunc) (recorded []reckon.Op, offered int, lag time.Duration) {
	t.Helper()
	recorded = generate(t, Config{Clients: 1}, do, func(ctx context.Context, g *Generator) {
		n, l, err := g.OfferClosed(ctx, evenly(1e9, 0), callers, time.Second, 2*time.Second)
		if err != nil {
			t.Error(err)
		}
		offered = n
		lag = time.Duration(l.Max())
	})
	slices.SortStableFunc(recorded, func(a, b reckon.Op) int { return int(a.Call - b.Call) })
	return recorded, offered, lag
}

// Each caller sends its next operation when it has the answer to the last one, and not before.
func TestCallersWaitForAnswers(t *testing.T) {
	const callers, took = 4, 10 * time.Millisecond
	ops, offered, lag := offerClosed(t, callers, func(_ context.Context, op reckon.Op) reckon.Op {
		time.Sleep(took)
		op.Outcome = history.OK
		return op
	})
	want := callers * int(time.Second/took)
	require.Equal(t, want, offered)
	require.Len(t, ops, want)
	require.LessOrEqual(t, lag, time.Duration(1))
	last := map[int]time.Duration{}
	for _, op := range ops {
		before, ok := last[op.Process]
		require.Equal(t, op.Call, op.Due, "%v", op)
		require.Less(t, op.Process, callers, "%v", op)
		require.False(t, ok && op.Call != before,
			"%v of process %d was due at %v and sent at %v, after an answer at %v", op, op.Process, op.Due, op.Call, before)
		last[op.Process] = op.Return
	}
}

// While the store does not answer nothing is offered; after a failure callers pause, so that a store that
// refuses at once gets no flood.
func TestCallersPauseAfterFailures(t *testing.T) {
	for name, c := range map[string]struct {
		do      clientFunc
		offered int
	}{
		"hangs":                   {func(ctx context.Context, op reckon.Op) reckon.Op { <-ctx.Done(); return op }, 3},
		"hangs past its time-out": {func(_ context.Context, op reckon.Op) reckon.Op { time.Sleep(time.Minute); return op }, 3},
		"refuses at once": {func(_ context.Context, op reckon.Op) reckon.Op {
			op.Outcome = history.Failed
			return op
		}, 3 * int(time.Second/failurePause)},
	} {
		ops, offered, _ := offerClosed(t, 3, c.do)
		assert.Equal(t, c.offered, offered, name)
		assert.Len(t, ops, offered, name)
	}
}

// BenchmarkClosed has callers that wait for a client that does nothing: what an operation costs.
func BenchmarkClosed(b *testing.B) {
	clock := since{time.Now()}
	g := NewGenerator(Config{
		Name: "c1", Clock: clock, Record: func(reckon.Op) {}, Timeout: time.Second, Clients: 1, Processes: &Processes{},
		Wait:   func(_ context.Context, until time.Duration) { time.Sleep(until - clock.Now()) },
		Client: clientFunc(func(_ context.Context, op reckon.Op) reckon.Op { op.Outcome = history.OK; return op }),
	})
	b.ReportAllocs()
	total := 0
	for b.Loop() {
		start := clock.Now()
		n, _, err := g.OfferClosed(b.Context(), evenly(1e9, 0), 256, start, start+100*time.Millisecond)
		require.NoError(b, err)
		total += n
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(total), "ns/operation")
}

// The share of each client adds up to all callers.
func TestCallersAreShared(t *testing.T) {
	for clients := range 5 {
		s := reckon.Setting{InFlight: 256}
		sum := 0
		for i := range clients + 1 {
			s.Clients = append(s.Clients, fmt.Sprint(i))
		}
		for i := range s.Clients {
			sum += s.Callers(i)
		}
		if sum != s.InFlight {
			t.Errorf("%d clients have %d callers", len(s.Clients), sum)
		}
	}
}
