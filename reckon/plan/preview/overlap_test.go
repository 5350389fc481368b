package preview

import (
	"testing"
	"time"
)

func TestOnlyTargetsThatAreDeadThroughout(t *testing.T) {
	const s = time.Second
	kill := Injection{Fault: "leader", From: 10 * s, To: 20 * s, Killed: []string{"n1"}}
	for name, c := range map[string]struct {
		in   Injection
		want int
	}{
		"the same window":     {Injection{From: 10 * s, To: 20 * s, Targets: [][]string{{"n2", "n1"}}}, 1},
		"begins sooner":       {Injection{From: 9 * s, To: 20 * s, Targets: [][]string{{"n1"}}}, 0},
		"ends later":          {Injection{From: 10 * s, To: 21 * s, Targets: [][]string{{"n1"}}}, 0},
		"one target is up":    {Injection{From: 11 * s, To: 12 * s, Targets: [][]string{{"n2"}, {"n1"}}}, 0},
		"a twin":              {Injection{Fault: "twin-identity", From: 10 * s, To: 20 * s, Targets: [][]string{{"n1"}}}, 0},
		"no target at all":    {Injection{From: 11 * s, To: 12 * s}, 0},
		"it kills a node too": {Injection{From: 11 * s, To: 12 * s, Killed: []string{"n2"}, Targets: [][]string{{"n1"}}}, 0},
	} {
		if got := OverlapWarnings([]Injection{kill, c.in}, 0); len(got) != c.want {
			t.Errorf("%s: got %q, want %d warnings", name, got, c.want)
		}
	}
}

func TestOnlyAFaultOnAllNodesCanMissOne(t *testing.T) {
	const s = time.Second
	first := Injection{Fault: "leader", From: 2 * s, To: 8 * s, Killed: []string{"n1"}}
	for _, allNodes := range []bool{false, true} {
		second := Injection{Fault: "leader", From: 4 * s, To: 10 * s, Killed: []string{"n2"}, AllNodes: allNodes}
		if got := EarlyReturns([]Injection{first, second}, []string{"n1", "n2"}); (len(got) > 0) != allNodes {
			t.Errorf("got %q, want a warning: %t", got, allNodes)
		}
	}
}
