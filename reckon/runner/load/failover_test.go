package load

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// silentNodes is a client whose operations through these nodes get no answer.
type silentNodes []string

func (s silentNodes) Do(ctx context.Context, op reckon.Op) reckon.Op {
	if slices.Contains(s, op.Via) {
		<-ctx.Done()
		return op
	}
	op.Outcome = history.OK
	return op
}

func (silentNodes) Close() error { return nil }

type clockSince time.Time

func (c clockSince) Now() time.Duration { return time.Since(time.Time(c)) }

func TestUnansweredKeepAlivesGoToTheNextNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var got []string
		clock := clockSince(time.Now())
		g := NewGenerator(Config{
			Client: silentNodes{"n3", "n4", "n5"}, Clock: clock, Timeout: 5 * time.Second, InFlight: 100, Clients: 1,
			Wait: func(_ context.Context, until time.Duration) { time.Sleep(until - clock.Now()) },
			Record: func(o reckon.Op) {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, fmt.Sprint(o.Lease, " ", o.Via, " ", o.Call.Milliseconds()))
			},
			Processes: new(Processes),
			Failover:  plan.KeepAliveFailoverOf(reckon.Setting{Nodes: []string{"n1", "n2", "n3", "n4", "n5"}}),
		})
		renew := func(lease int64, via string, due time.Duration) reckon.Op {
			return reckon.Op{Kind: history.Write, Verb: history.KeepAlive, Lease: lease, Via: via, Due: due}
		}
		ops := []reckon.Op{
			renew(1, "n1", 0), renew(2, "n5", 0), renew(3, "n3", 100*time.Millisecond),
			{Kind: history.Write, Lease: 4, Via: "n3", Due: time.Second}, renew(5, "n4", 2200*time.Millisecond),
		}
		offered, _, err := g.Send(t.Context(), slices.Values(ops), 0, 3*time.Second)
		slices.Sort(got)
		want := []string{
			"1 n1 0", "2 n1 500", "2 n5 0", "3 n3 100", "3 n4 600", "3 n5 1100", "4 n3 1000", "5 n4 2200", "5 n5 2700",
		}
		assert.NoError(t, err)
		assert.Equal(t, len(ops), offered)
		assert.True(t, slices.Equal(got, want), "got %d operations %q and %v, want %q", offered, got, err, want)
	})
}
