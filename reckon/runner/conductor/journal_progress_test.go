package conductor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestEndOfFaultSaysWhatWasUndone(t *testing.T) {
	var p progress
	for _, e := range []history.Event{
		history.NewHeld(0, "n3", history.Dead), history.NewHeld(1, "n3", history.Dead),
		history.NewHeld(2, "n1", history.Paused), history.NewHeld(2, "n2", history.Paused),
		history.NewReleased(0, "n3", history.Dead), history.NewHealed(0, "kill"),
		history.NewReleased(1, "n3", history.Dead), history.NewHealed(1, "leader"),
		history.NewReleased(2, "n1", history.Paused), history.NewReleased(2, "n2", history.Paused),
		history.NewHealed(2, "pause"),
		history.NewRestored(3, nil, "cut"), history.NewRestored(3, nil, "slow"), history.NewHealed(3, "isolate"),
	} {
		p.applyEvent(e)
	}
	var got []string
	for _, note := range p.takeSnapshot(0).Notes {
		got = append(got, strings.TrimSpace(note))
	}
	want := []string{
		"end of fault kill", // the other fault keeps n3 dead
		"end of fault kill: restarted n3",
		"end of fault pause: resumed n1, resumed n2",
		"end of fault isolate: restored its links",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProgressNamesTheRolesBeforeTheInjection(t *testing.T) {
	layer := func(from, to string, cut bool) history.Layer { return history.Layer{From: from, To: to, Cut: cut} }
	overlay := func(layers ...history.Layer) history.Event { return history.NewDegraded(0, layers, "") }
	for _, tc := range []struct {
		fault  string
		action history.Event
		want   string
	}{
		{"leader", history.NewHeld(0, "n2", history.Dead), "kill: leader n2 killed"},
		{"leader-only", history.NewHeld(0, "n1", history.Dead), "kill: follower n1 killed"},
		{"pause", history.NewHeld(0, "c1", history.Paused), "pause: c1 paused"},
		{"replace-member", history.NewHeld(0, "n1", history.Dead), "replace-member: hit n1 (leader n2)"},
		{"cut", overlay(layer("n1", "n2", true), layer("n2", "n1", true)), "cut: leader n2 cut from follower n1"},
		{"one-way", overlay(layer("n1", "n2", true), layer("n1", "n3", true)), "one-way: hit n1 (leader n2)"},
		{"shape", overlay(layer("n1", "n2", false), layer("n2", "n1", false)), "shape: hit n1 (leader n2)"},
	} {
		var p progress
		injection := history.Injection{Fault: tc.fault, Target: "hit n1", Took: 2 * time.Second}
		for _, e := range []history.Event{
			history.NewLeads("n2", 1), tc.action, history.NewLeads("n1", 2).When(2 * time.Second),
			history.NewInjected(injection).When(3 * time.Second),
		} {
			p.applyEvent(e)
		}
		if got := p.takeSnapshot(0).InEffect; !slices.Equal(got, []string{tc.want}) {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}
