package replay_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// inOrder gives the events the times 1, 2, 3 and so on.
func inOrder(events ...history.Event) []history.Event {
	for i := range events {
		events[i].At = time.Duration(i + 1)
	}
	return events
}

func TestLeader(t *testing.T) {
	events := inOrder(
		history.NewLeads("n1", 2), history.NewLeaderless(), history.NewLeads("n2", 3), history.NewLeads("n1", 2),
		history.NewSalvaged("n3", 9), history.NewLeads("n3", 2), history.NewLeads("n1", 3))
	timeline := replay.New(events, nil, false)
	for at, want := range []string{
		`"" 0, last "", claimant "", rebuilt false`,
		`"n1" 2, last "n1", claimant "n1", rebuilt false`,
		`"" 0, last "n1", claimant "", rebuilt false`,
		`"n2" 3, last "n2", claimant "n2", rebuilt false`,
		`"" 0, last "n2", claimant "n1", rebuilt false`, // n1 does not know that it was deposed
		`"" 0, last "n2", claimant "n1", rebuilt false`,
		`"n3" 2, last "n3", claimant "n3", rebuilt true`, // terms start over
		`"n1" 3, last "n1", claimant "n1", rebuilt false`,
	} {
		s := timeline.At(time.Duration(at))
		got := fmt.Sprintf("%q %d, last %q, claimant %q, rebuilt %t", s.Leader, s.Term, s.LastLeader, s.Claimant, s.Rebuilt)
		if got != want {
			t.Errorf("at %d: got %s, want %s", at, got, want)
		}
	}
	if got := replay.New(events, nil, true).At(4).Leader; got != "n1" {
		t.Errorf("in a leaderless system: got %q, want n1", got)
	}
}

func TestNodeIsStoppedWhileAnyFaultHoldsIt(t *testing.T) {
	events := inOrder(
		history.NewHeld(0, "n1", history.BadSector), history.NewHeld(1, "n1", history.Dead),
		history.NewHeld(2, "n1", history.Dead), history.NewReleased(1, "n1", history.Dead),
		history.NewReleased(2, "n1", history.Dead), history.NewExited("n1", errors.New("panic")), history.NewUp("n1"),
		history.NewHeld(3, "n1", history.Paused))
	slices.Reverse(events) // New orders them
	timeline := replay.New(events, nil, false)
	got := timeline.Spans(func(s *replay.State) bool { return s.Stopped("n1") })
	if want := []history.Span{{From: 2, To: 5}, {From: 8, To: outage.Never}}; !slices.Equal(got, want) {
		t.Errorf("stopped: got %v, want %v", got, want)
	}
	got = timeline.Spans(func(s *replay.State) bool { return s.Exited("n1") })
	if want := []history.Span{{From: 6, To: 7}}; !slices.Equal(got, want) {
		t.Errorf("exited: got %v, want %v", got, want)
	}
}

// Overlays compose as they do on the links, and heal in any order.
func TestShapeIsThatOfTheLinks(t *testing.T) {
	p := link.Path{From: "n1", To: "n2"}
	planned := link.Matrix{p: {Delay: 20, Loss: 0.1, Rate: 5000}}
	overlays := []link.Matrix{{p: {Delay: 7, Jitter: 3, Rate: 9000}}, {p: {Rate: 2000}}, {p: {Cut: true}}}
	for _, healOrder := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 2, 0}} {
		var events []history.Event
		for i, o := range overlays {
			events = append(events, history.NewDegraded(i, o.Layers(), ""))
		}
		for _, i := range healOrder {
			events = append(events, history.NewRestored(i, overlays[i].Layers(), ""))
		}
		active := map[int]bool{}
		for _, s := range replay.New(inOrder(events...), planned, false).Changes() {
			injection, _ := s.Event.InjectionNumber()
			active[injection] = s.Event.Kind == history.Degraded
			want := planned
			for i, o := range overlays {
				if active[i] {
					want, _ = want.Then(o) // there is only one jitter
				}
			}
			if got := s.Shape(p); got != want[p] {
				t.Errorf("heals %v, at %d: got %+v, want %+v", healOrder, s.Event.At, got, want[p])
			}
			if got := s.Shape(p.Back()); got != (link.Shape{}) {
				t.Errorf("heals %v, at %d: the way back has %+v", healOrder, s.Event.At, got)
			}
		}
	}
}

func TestOverlayAroundOneHostAffectsItAlone(t *testing.T) {
	for paths, want := range map[string]string{
		"n3>n1 n3>n2 n1>n3 n2>n3": "n3",
		"n1>n2 n3>n2 c1>n2":       "n2",
		"n1>n3 n3>n1":             "n1 n3",
		"n1>n2 n2>n3 n3>n1":       "n1 n2 n3",
	} {
		m := link.Matrix{}
		for path := range strings.FieldsSeq(paths) {
			from, to, _ := strings.Cut(path, ">")
			m[link.Path{From: from, To: to}] = link.Shape{Delay: 5}
		}
		o := replay.New(inOrder(history.NewDegraded(0, m.Layers(), "")), nil, false).At(1).Overlays[0]
		got := slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(host string) bool {
			affects, _ := o.Affects(host)
			return !affects
		})
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", paths, got, want)
		}
	}
}
