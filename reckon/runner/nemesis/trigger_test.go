package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// A fault with a condition is injected when it holds, into the cluster as it is then; it keeps its
// length, and what follows it in its queue its distance. Where the condition does not come about in
// time, the injection has missed and the others of its queue are not injected.
func TestConditions(t *testing.T) {
	for _, c := range []struct {
		name  string
		after time.Duration // since it is waited for
		want  []string
	}{
		{"it comes about", 1500 * time.Millisecond, []string{"2.5s triggered n2 leads", "2.5s struck under n2", "4.5s healed", "5.5s struck under n2", "6.5s healed"}},
		{"it does not", time.Hour, []string{"5s missed leader-change did not come about within 4s: nothing was seen"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clock := since{time.Now()}
				var got []string
				leader := "n1"
				n := New(Config{
					Clock: clock, ElectionTimeout: time.Second, Bound: time.Minute,
					Wait: func(_ context.Context, until time.Duration) error { time.Sleep(until - clock.Now()); return nil },
					Event: func(e history.Event) {
						if e.At == 0 {
							e.At = clock.Now()
						}
						got = append(got, strings.TrimSpace(fmt.Sprint(e.At, " ", e.Kind, " ", e.Detail)))
					},
					Target: FakeTarget{
						Until: func(bound time.Duration) (string, error) {
							if clock.Now()+c.after > bound {
								time.Sleep(bound - clock.Now())
								return "", errors.New("nothing was seen")
							}
							time.Sleep(c.after)
							leader = "n2"
							return "n2 leads", nil
						},
						Snapshot: func() *clusterstate.Snapshot { return clusterstate.NewSnapshot(leader, nil) },
						View:     func(s *clusterstate.Snapshot) reckon.Cluster { return seeing{snapshot: s} },
					},
				})
				inject := func(_ context.Context, c reckon.Cluster) (reckon.Injection, error) {
					return reckon.Injection{Detail: "under " + c.(seeing).snapshot.Leader(), Heal: func(context.Context) error { return nil }}, nil
				}
				planned := []reckon.Strike{{From: time.Second, To: 3 * time.Second, Inject: inject}, {From: 4 * time.Second, To: 5 * time.Second, Inject: inject}}
				condition, err := reckon.ParseTrigger("leader-change")
				if err == nil {
					planned, err = reckon.Once(condition, nil, planned, 9*time.Second)
				}
				require.NoError(t, err)
				n.Run(t.Context(), 9*time.Second, []plan.Injection{{Strike: planned[0], Queue: "f"}, {Strike: planned[1], Queue: "f", Index: 1}})
				if err := n.Release(t.Context()); err != nil {
					t.Error(err)
				}
				if !slices.Equal(got, c.want) {
					t.Errorf("got  %q\nwant %q", got, c.want)
				}
			})
		})
	}
}

// seeing is a reckon.Cluster that only has its snapshot.
type seeing struct {
	reckon.Cluster
	snapshot *clusterstate.Snapshot
}
