package summary

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// BenchmarkMillion summarises a million operations of three clients through five members, a twentieth of
// which waits for a next leader.
func BenchmarkMillion(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 2))
	h := &history.History{Ops: make([]history.Op, 1_000_000)}
	for i := range h.Ops {
		o := history.Op{Client: fmt.Sprintf("c%d", 1+i%3), Via: fmt.Sprintf("n%d", 1+i%5), Outcome: history.OK, Kind: history.Kind(i % 2), Due: time.Duration(i) * 30 * time.Microsecond}
		o.Call, o.Return = o.Due, o.Due+time.Duration(rng.IntN(1e7))
		if i > 400_000 && i < 450_000 {
			o.Return = 450_000 * 30 * time.Microsecond
		}
		h.Ops[i] = o
	}
	slices.SortFunc(h.Ops, func(a, b history.Op) int { return int(a.Return - b.Return) })
	acted := 12 * time.Second
	h.Events = []history.Event{
		history.NewPhase("load"), history.NewLeads("n1", 1),
		history.NewHeld(0, "n1", history.Dead).When(acted),
		history.NewInjected(history.Injection{Fault: "leader", Target: "killed n1", PlannedFrom: acted, PlannedTo: 20 * time.Second}).When(acted),
		history.NewHealed(0, "leader").When(20 * time.Second), history.NewPhase("drain").When(30 * time.Second),
	}
	info := Info{
		Duration: 30 * time.Second, ElectionTimeout: time.Second, LagBound: 50 * time.Millisecond,
		Nodes: []string{"n1", "n2", "n3", "n4", "n5"}, Used: []string{"n1", "n2", "n3", "n4", "n5"}, Clients: []string{"c1", "c2", "c3"},
		Planned: []Planned{{Fault: "leader", From: acted, To: 20 * time.Second}},
	}
	for b.Loop() {
		Of(h, info, nil)
	}
}
