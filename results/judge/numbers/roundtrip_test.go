package numbers

import (
	"fmt"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

const ms = time.Millisecond

func path(from, to string) link.Path { return link.Path{From: from, To: to} }

// The leader n1 is 1 ms from c1, 10 ms from n2, 20 ms from n3, and so on. All other paths take 3 ms.
func TestLatency(t *testing.T) {
	impair := func(p link.Path, s link.Shape) history.Event {
		return history.NewDegraded(0, link.Matrix{p: s}.Layers(), "")
	}
	dead := func(node string) history.Event { return history.NewHeld(0, node, history.Dead) }
	viaLeader := tripRequest{Client: "c1", Node: "n1"}
	viaN3 := tripRequest{Client: "c1", Node: "n3"}
	large := tripRequest{Client: "c1", Node: "n1", Bytes: 1000}
	for _, tc := range []struct {
		name     string
		nodes    int
		request  tripRequest
		events   []history.Event
		hostRate uint64
		want     time.Duration
	}{
		{name: "one node", nodes: 1, request: viaLeader, want: 2 * ms},
		{name: "two nodes", nodes: 2, request: viaLeader, want: 22 * ms},
		{name: "the nearest follower", nodes: 3, request: viaLeader, want: 22 * ms},
		{name: "two of three followers", nodes: 4, request: viaLeader, want: 42 * ms},
		{name: "three of six followers", nodes: 7, request: viaLeader, want: 62 * ms},
		{name: "through a follower", nodes: 3, request: viaN3, want: (6 + 40 + 20) * ms},
		{name: "a local read", nodes: 3, request: tripRequest{Client: "c1", Node: "n3", Local: true}, want: 6 * ms},
		{name: "a dead follower", nodes: 3, request: viaLeader, events: []history.Event{dead("n2")}, want: 42 * ms},
		{
			name: "no majority", nodes: 3, request: viaLeader, events: []history.Event{dead("n2"), dead("n3")},
			want: 2 * ms,
		},
		{name: "no leader", nodes: 3, request: viaN3, events: []history.Event{history.NewLeaderless()}, want: 6 * ms},
		{
			name: "another leader", nodes: 3, request: viaN3, events: []history.Event{history.NewLeads("n2", 3)},
			want: 18 * ms,
		},
		{
			name: "answers are cut", nodes: 3, request: viaLeader,
			events: []history.Event{impair(path("n2", "n1"), link.Shape{Cut: true})}, want: 42 * ms,
		},
		{
			name: "one way is slower", nodes: 3, request: viaLeader,
			events: []history.Event{impair(path("n2", "n1"), link.Shape{Delay: 7 * ms})}, want: 29 * ms,
		},
		{
			name: "a path's rate", nodes: 3, request: large,
			events: []history.Event{impair(path("n1", "n2"), link.Shape{Rate: 1e6})}, want: 30 * ms,
		},
		{name: "the hosts' rate", nodes: 3, request: large, hostRate: 8e6, want: 24 * ms},
	} {
		m := tripModel{HostRate: tc.hostRate}
		links := link.Matrix{}
		for i := range tc.nodes {
			m.Nodes = append(m.Nodes, fmt.Sprint("n", i+1))
		}
		for i, a := range m.Nodes {
			for _, b := range append([]string{"c1"}, m.Nodes[:i]...) {
				shape := link.Shape{Delay: 3 * ms}
				if b == "n1" {
					shape.Delay = time.Duration(i) * 10 * ms
				} else if a == "n1" {
					shape.Delay = ms
				}
				links[path(a, b)] = shape
				links[path(b, a)] = shape
			}
		}
		events := append([]history.Event{history.NewLeads("n1", 2)}, tc.events...)
		if got := m.Latency(replay.New(events, links, false).At(0), tc.request); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}
