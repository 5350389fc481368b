package validity

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// asked returns a validator for a minute with these events and operations, whose members are to elect a new
// leader within 100 ms.
func asked(events []history.Event, ops ...history.Op) *validator {
	p := &plan.Plan{}
	p.Options.FailureTimeout = 100 * time.Millisecond
	p.Setting.Revisions = reckon.GlobalRevisions
	events = append(events, history.NewPhase("done").When(time.Minute))
	return newValidator(p, &history.History{Events: events, Ops: ops})
}

// A look at a member may take 200 ms, however short the election timeout, and a busy machine records the end
// of a pause only after a while.
func TestSeenLate(t *testing.T) {
	at := func(ms int) time.Duration { return time.Duration(ms) * time.Millisecond }
	events := []history.Event{
		history.NewLeads("n1", 2).When(0),
		history.NewHeld(0, "n1", history.Dead).When(at(1000)),
		history.NewLeads("n2", 3).When(at(1500)),
		history.NewHeld(1, "n3", history.Paused).When(at(3000)),
		history.NewReleased(1, "n3", history.Paused).When(at(4000)),
	}
	for _, x := range []struct {
		member       string
		call, answer int
		want         bool
	}{
		{"n2", 1200, 1300, false},
		{"n2", 1010, 1050, true}, // no election is that quick
		{"n3", 3100, 3750, false},
		{"n3", 3100, 3500, true},
	} {
		r := asked(events, history.Op{Member: x.member, Outcome: history.OK, Call: at(x.call), Return: at(x.answer)})
		r.checkResponses()
		if len(r.violations) > 0 != x.want {
			t.Errorf("answered by %s from %d to %d ms: %v", x.member, x.call, x.answer, r.violations)
		}
	}
}

// Where reads may be stale, members answer them without a leader, and writes with one only.
func TestAnsweredWithoutALeader(t *testing.T) {
	events := []history.Event{history.NewLeads("n1", 2).When(0), history.NewHeld(0, "n1", history.Dead).When(time.Second), history.NewLeads("n2", 3).When(3 * time.Second)}
	for _, x := range []struct {
		kind  history.Kind
		stale bool
		want  bool
	}{{history.Read, false, true}, {history.Read, true, false}, {history.Write, true, true}} {
		r := asked(events, history.Op{Kind: x.kind, Member: "n2", Outcome: history.OK, Call: 1100 * time.Millisecond, Return: 1200 * time.Millisecond})
		r.plan.Setting.Eventual = x.stale
		r.checkResponses()
		if len(r.violations) > 0 != x.want {
			t.Errorf("%v, reads may be stale: %t: %v", x.kind, x.stale, r.violations)
		}
	}
}

// A member may lead a term between two polls, and answer in it.
func TestASkippedTermMayHaveHadALeader(t *testing.T) {
	for nextTerm, want := range map[uint64]bool{3: true, 4: false} {
		events := []history.Event{
			history.NewLeads("n1", 2).When(0), history.NewHeld(0, "n1", history.Dead).When(time.Second),
			history.NewLeads("n2", nextTerm).When(3 * time.Second),
		}
		r := asked(events, history.Op{
			Member: "n3", Outcome: history.OK, Call: 2 * time.Second, Return: 2100 * time.Millisecond,
		})
		r.checkResponses()
		if got := len(r.violations) > 0; got != want {
			t.Errorf("the next term is %d: got the violations %v, want any: %t", nextTerm, r.violations, want)
		}
	}
}

// A value that is written twice may be read between the two.
func TestWrittenAgain(t *testing.T) {
	put := func(at time.Duration) history.Op {
		return history.Op{Kind: history.Write, Key: "a", Value: "x", Outcome: history.OK, Call: at, Return: at + 1}
	}
	read := history.Op{Key: "a", Value: "x", Outcome: history.OK, Call: 20, Return: 30}
	r := asked(nil, put(10), read, put(40))
	r.checkClocks()
	if len(r.violations) > 0 {
		t.Errorf("read between two writes: %v", r.violations)
	}
	r = asked(nil, read, put(40), put(50))
	r.checkClocks()
	if len(r.violations) == 0 {
		t.Error("read before any write: no validity check is violated")
	}
}

// A member is dead until its heal is due, however late a busy machine may record that it runs again.
func TestAnsweredAtTheEndOfDeath(t *testing.T) {
	events := []history.Event{
		history.NewHeld(0, "n1", history.Dead).When(time.Second),
		history.NewReleased(0, "n1", history.Dead).When(3300 * time.Millisecond),
	}
	for ms, want := range map[time.Duration]bool{2950: true, 3000: true, 3100: false} {
		at := ms * time.Millisecond
		r := asked(events, history.Op{Member: "n1", Outcome: history.OK, Call: at - 50*time.Millisecond, Return: at})
		r.faults[0].due = 3 * time.Second
		r.checkResponses()
		if len(r.violations) > 0 != want {
			t.Errorf("answered at %v: %v", at, r.violations)
		}
	}
}

// What needs a majority takes as long as the quickest way there and back, during a fault as well.
func TestAnsweredWithoutAMajority(t *testing.T) {
	const ms = time.Millisecond
	path := func(from, to string) link.Path { return link.Path{From: from, To: to} }
	cut := link.Shape{Cut: true}
	slow := link.Shape{Delay: 100 * ms}
	for _, x := range []struct {
		name    string
		overlay link.Matrix
		dead    []string
		least   time.Duration // of a write through n1; 0: none is acknowledged
	}{
		{"no fault", nil, nil, 40 * ms},
		{"one follower is dead", nil, []string{"n2"}, 40 * ms},
		{"both are", nil, []string{"n2", "n3"}, 0},
		{"it hears nobody", link.Matrix{path("n2", "n1"): cut, path("n3", "n1"): cut}, nil, 0},
		{"it hears one and reaches the other", link.Matrix{path("n1", "n2"): cut, path("n3", "n1"): cut}, nil, 50 * ms},
		{"the one that it reaches is dead", link.Matrix{path("n1", "n2"): cut}, []string{"n3"}, 0},
		{"its links are slow", link.Matrix{path("n1", "n2"): slow, path("n1", "n3"): slow}, nil, 140 * ms},
		{"its client's link is slow", link.Matrix{path("c1", "n1"): slow}, nil, 140 * ms},
		{"packets overtake", link.Matrix{path("c1", "n1"): {Reorder: 0.1}}, nil, 30 * ms},
	} {
		events := []history.Event{history.NewDegraded(0, x.overlay.Layers(), "").When(time.Second)}
		for _, m := range x.dead {
			events = append(events, history.NewHeld(0, m, history.Dead).When(time.Second))
		}
		isInconclusive := func(took time.Duration, alone bool) bool {
			r := asked(events, history.Op{
				Client: "c1", Member: "n1", Outcome: history.OK, Serializable: alone,
				Call: 2 * time.Second, Return: 2*time.Second + took,
			})
			r.plan.Setting.Nodes = []string{"n1", "n2", "n3"}
			r.plan.Links = link.Matrix{}
			r.faults[0].overlay = x.overlay
			for _, from := range []string{"c1", "n1", "n2", "n3"} {
				for _, to := range []string{"c1", "n1", "n2", "n3"} {
					r.plan.Links[path(from, to)] = link.Shape{Delay: 10 * ms}
				}
			}
			r.checkResponses()
			return len(r.violations) > 0
		}
		if x.least == 0 {
			assert.True(t, isInconclusive(time.Second, false),
				"%s: want only what the member may answer alone to pass", x.name)
			assert.False(t, isInconclusive(20*ms, true), "%s: want only what the member may answer alone to pass", x.name)
		}
		if x.least > 0 {
			assert.False(t, isInconclusive(x.least, false), "%s: want %v to pass, and nothing quicker", x.name, x.least)
			assert.True(t, isInconclusive(x.least-2*ms, false), "%s: want %v to pass, and nothing quicker", x.name, x.least)
		}
	}
}
