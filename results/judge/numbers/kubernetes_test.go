package numbers_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A scheduler that loses its lease while etcd is away ends eight seconds later; another one has the lease by then.
func TestControlPlaneIsSummarised(t *testing.T) {
	t.Parallel()
	at := func(s float64, e history.Event) history.Event {
		return e.When(time.Duration(s * float64(time.Second)))
	}
	const ended, begun = history.Finished, history.Started
	h := &history.History{Events: []history.Event{
		at(1, history.NewFelt(begun, "kube-scheduler on n1", "")), at(1, history.NewFelt(begun, "kube-scheduler on n2", "")),
		at(2, history.NewTaken("kube-scheduler", "n1", 0)),
		at(10, history.NewPhase("load")),
		at(14, history.NewRolled(1, time.Second)),
		at(38, history.NewFelt(ended, "kube-scheduler on n1", "exit status 1")),
		at(30, history.NewTaken("kube-scheduler", "n2", 15*time.Second)), // it is recorded late
		at(39, history.NewFelt(begun, "kube-scheduler on n1", "")),
		at(40, history.NewFelt(history.NotReady, "node-1", "")), at(42, history.NewFelt(history.NotReady, "node-2", "")),
		at(45, history.NewFelt(history.Ready, "node-1", "")),
		at(46, history.NewFelt(history.Evicted, "web-1", "")),
		at(47, history.NewFelled("kube-apiserver on n3")),
		// The one on n2 has ended and been started again when the lease is taken: it holds nothing any more.
		at(41, history.NewFelt(ended, "kube-scheduler on n2", "exit status 1")),
		at(42, history.NewFelt(begun, "kube-scheduler on n2", "")),
		at(46, history.NewTaken("kube-scheduler", "n1", 16*time.Second)),
		at(50, history.NewUnrolled(2, 30*time.Second)),
	}}
	got := numbers.NewReading(h, numbers.Info{Duration: time.Minute}).Numbers().Kubernetes
	back := 29.0
	ready := 35.0
	want := &results.Kubernetes{
		Restarts: []results.Restart{
			{Component: "kube-scheduler", Node: "n1", At: 28, Back: &back, How: "exit status 1"},
			{Component: "kube-scheduler", Node: "n2", At: 31, Back: new(32.0), How: "exit status 1"},
		},
		Leases: []results.Tenure{
			{Component: "kube-scheduler", Node: "n2", At: 20, Vacant: 15e3, Overlap: 8e3},
			{Component: "kube-scheduler", Node: "n1", At: 36, Vacant: 16e3},
		},
		NotReady: []results.Unready{{Node: "node-1", At: 30, Back: &ready}, {Node: "node-2", At: 32}},
		Evicted:  []string{"web-1"}, Unfinished: 30e3,
		Rollouts: results.PassTimes{All: &results.PassTime{N: 1, P50: 1e3, Max: 1e3}, Before: &results.PassTime{N: 1, P50: 1e3, Max: 1e3}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	if none := numbers.NewReading(&history.History{}, numbers.Info{}).Numbers().Kubernetes; none != nil {
		t.Errorf("a run without a control plane has %+v", none)
	}
}

// An API server that uses all members accepts changes while the member beside it is dead.
func TestServerBesideADeadMemberIsJudgedByItsAnswers(t *testing.T) {
	t.Parallel()
	h := &history.History{Events: []history.Event{
		history.NewPhase("load").When(time.Second), history.NewDown("n1", errors.New("refused")).When(20 * time.Second),
	}}
	for due := time.Second; due < time.Minute; due += 300 * time.Millisecond {
		h.Ops = append(h.Ops, history.Op{
			Stage: history.Load, Kind: history.Write, Client: "c1", Via: "n1", Member: "n1", Outcome: history.OK,
			Due: due, Call: due, Return: due + time.Millisecond,
		})
	}
	h.Ops = slices.Delete(h.Ops, 100, 120) // nothing is asked for six seconds
	for fronted, down := range map[bool]bool{true: false, false: true} {
		s := numbers.NewReading(h, numbers.Info{Duration: time.Minute, Fronted: fronted}).Numbers()
		if got := s.Outages.Members[0].Writes; (got.Down > 0) != down {
			t.Errorf("with servers before the store: %v; writes through n1: %+v", fronted, got)
		}
	}
}
