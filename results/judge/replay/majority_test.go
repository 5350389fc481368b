package replay_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

func TestHealthyMajority(t *testing.T) {
	impair := func(paths string) history.Event {
		m := link.Matrix{}
		for path := range strings.FieldsSeq(paths) {
			from, to, _ := strings.Cut(path, ">")
			m[link.Path{From: from, To: to}] = link.Shape{Delay: 5}
		}
		return history.NewDegraded(0, m.Layers(), "")
	}
	kill := func(node string) history.Event { return history.NewHeld(0, node, history.Dead) }
	down := history.NewDown("n2", errors.New("killed"))
	for _, tc := range []struct {
		name, nodes string
		events      []history.Event
		want        bool
	}{
		{"no fault", "n1", nil, true},
		{"one of three is dead", "n1 n2 n3", inOrder(kill("n1")), true},
		{"two of four are dead", "n1 n2 n3 n4", inOrder(kill("n1"), kill("n2")), false},
		{"a bad disk", "n1 n2 n3", inOrder(kill("n1"), history.NewHeld(1, "n2", history.BadSector)), false},
		{"a node that starts", "n1 n2 n3", inOrder(kill("n1"), down), false},
		{"a node that has started", "n1 n2 n3", inOrder(kill("n1"), down, history.NewUp("n2")), true},
		{"the last node is cut off", "n1 n2 n3", inOrder(impair("n3>n1 n3>n2")), true},
		{"one path of the survivors", "n1 n2 n3", inOrder(kill("n1"), impair("n3>n2")), false},
		{"a client's path", "n1 n2 n3", inOrder(kill("n1"), impair("c1>n2")), true},
		{"a ring", "n1 n2 n3", inOrder(impair("n1>n2 n2>n3 n3>n1")), false},
	} {
		state := replay.New(tc.events, nil, false).At(100)
		if got := state.HasHealthyMajority(strings.Fields(tc.nodes)); got != tc.want {
			t.Errorf("%s: got %t, want %t", tc.name, got, tc.want)
		}
	}
}
