package validity

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestPhasesFollowThePlan(t *testing.T) {
	builtIn := func(year int) func(*testRun) {
		return func(x *testRun) {
			*x.event(history.Phase, "build") = history.NewBuild(time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC))
		}
	}
	expectEdits(t, (*validator).checkPhases, func() *testRun { return newRun() }, []editCase{
		{"out of order", moving(history.Phase, "ready", 2), "went through"},
		{"an early drain", moving(history.Phase, "drain", 29.9), "the load ended at 19.900 s"},
		{"a late drain", func(x *testRun) { x.Options.Duration = sec(15) }, ""},
		{"a later drain", func(x *testRun) { x.Options.Duration = sec(14.9) }, "the load ended"},
		{"a longer election timeout",
			func(x *testRun) {
				x.Options.Duration = sec(14)
				x.Options.FailureTimeout = sec(3)
			}, ""},
		{"a late end", moving(history.Phase, "done", 54), ""},
		{"a later end", moving(history.Phase, "done", 55), "ended 13s after"},
		{"the year 1999", builtIn(1999), "year 1999"},
		{"the year 2200", builtIn(2200), ""},
		{"the year 2201", builtIn(2201), "year 2201"},
		{"no epoch", func(x *testRun) { x.event(history.Phase, "build").Data = nil }, "belongs to phase build"},
		{"settled twice and unsettled",
			together(adding(39, history.NewSettled("n1")), adding(39, history.NewUnsettled(0, ""))),
			"2 times that the cluster settled"},
		{"settled and unsettled", adding(39, history.NewUnsettled(0, "")), "1 times that it did not"},
		{"unsettled", func(x *testRun) {
			x.event(history.Settled, "n1").Kind = history.Unsettled
			x.Events = slices.DeleteFunc(x.Events,
				func(e history.Event) bool { return e.At == sec(40) || e.At == sec(42) })
			x.Bounds.Final = sec(3)
		}, ""},
		{"an event before the run", adding(-1, history.NewUp("n1")), "outside the run"},
		{"an event after the run", adding(46, history.NewUp("n1")), "outside the run"},
		{"a capture after the run", adding(46, history.NewCaptured("n1", "", history.Capture{})), ""},
	})
}

func TestCountsAreWholeNumbers(t *testing.T) {
	without := func(e history.Event, fields ...string) func(*testRun) {
		for _, field := range fields {
			delete(e.Data, field)
		}
		return adding(20, e)
	}
	noise := func(name string, v float64) func(*testRun) {
		return adding(20, history.NewNoise(map[string]float64{name: v}))
	}
	members := func(v float64) func(*testRun) { return setting(history.Settled, "n1", "members", v) }
	noNotices := func(x *testRun) { delete(x.event(history.Phase, "done").Data, "notices") }
	path := func() history.Event { return history.NewPath("n1>n2", history.Traffic{}) }
	probe := func() history.Event { return history.NewProbe(history.Measurement{}) }
	capture := func() history.Event { return history.NewCaptured("n1", "", history.Capture{}) }
	expectEdits(t, (*validator).checkNumbers, func() *testRun { return newRun() }, []editCase{
		{"the largest count", members(1 << 53), ""},
		{"a larger one", members(1 << 54), "counts nothing"},
		{"a negative one", members(-1), "counts nothing"},
		{"a fraction", members(0.5), "counts nothing"},
		{"infinity", noise("load", math.Inf(1)), "+Inf"},
		{"not a number", noise("load", math.NaN()), "NaN"},
		{"-1 %", noise("cpu_pct", -1), ""},
		{"-2 %", noise("cpu_pct", -2), "cpu_pct -2"},
		{"101 %", noise("cpu_pct", 101), ""},
		{"102 %", noise("cpu_pct", 102), "cpu_pct 102"},
		{"no percentage", noise("load", 102), ""},
		{"an older record", noNotices, ""},
		{"uncounted notices", together(noNotices, func(x *testRun) { x.Notices = make([]history.Notice, 1) }),
			"no notices"},
		{"uncounted operations", func(x *testRun) { delete(x.event(history.Phase, "done").Data, "ops") }, "no ops"},
		{"no leader", adding(20, history.NewLeaderless()), ""},
		{"no term", without(history.NewLeads("n1", 2), "term"), "no term"},
		{"optional counters", without(path(), "duplicated", "corrupted", "reordered"), ""},
		{"a required counter", without(path(), "lost"), "no lost"},
		{"a probe without bounds", without(probe()), ""},
		{"a probe without packets", without(probe(), "sent"), "no sent"},
		{"an older capture", without(capture(), "unwritten"), ""},
		{"a capture without bytes", without(capture(), "bytes"), "no bytes"},
		{"a rebuild without a bump", without(history.NewSalvaged("n1", 5), "bump"), ""},
	})
}

func TestEventsBelongToThePlan(t *testing.T) {
	const unknown = "which the plan does not have"
	seen := func(end history.End, subject string) history.Event { return history.NewVerified(0, end, subject, "") }
	stray := func(e history.Event) history.Event {
		e.Kind = history.Up
		e.Subject = "n1"
		return e
	}
	hasApp := func(x *testRun) { x.Setting.HasApp = true }
	for _, tc := range []struct {
		at    float64
		event history.Event
		edit  func(*testRun)
		want  string
	}{
		{3, history.NewUp("n1"), nil, ""},
		{45, history.NewUp("n1"), nil, ""},
		{2, history.NewUp("n1"), nil, "outside phase start"},
		{46, history.NewUp("n1"), nil, "outside phase start"},
		{20, history.NewUp("c1"), nil, unknown},
		{20, history.NewHash("n1", 2, 0), nil, "outside phase collect"},
		{20, history.NewHash("n1", 2, 0), func(x *testRun) { x.Options.HashEvery = 1 }, ""},
		{20, history.NewHeld(0, "n1", history.Dead), nil, ""},
		{20, history.NewHeld(0, "n1", history.Paused), nil, ""},
		{20, history.NewHeld(0, "n1", history.BadSector), nil, ""},
		{20, history.NewHeld(0, "n1", history.State(reckon.LogUnread)), nil, ""},
		{20, history.NewHeld(1, "n1", history.Dead), nil, "belongs to fault 1 of 1"},
		{20, history.NewHeld(0, "n1", "odd"), nil, unknown},
		{20, history.NewHeld(0, "n1", "odd"), simulate, ""},
		{20, history.NewHeld(0, "n1", ""), simulate, unknown},
		{20, history.NewHeld(0, "c1", history.Dead), nil, unknown},
		{20, history.NewHeld(0, "c1", history.Dead), hasApp, ""},
		{20, history.NewHeld(0, "c9", history.Dead), hasApp, unknown},
		{20, history.NewSettled(""), nil, unknown},
		{20, history.NewSettled(""), func(x *testRun) { x.Setting.Leaderless = true }, ""},
		{20, history.NewLeaderless(), nil, ""},
		{20, history.NewLeads("c1", 2), nil, unknown},
		{20, seen(history.EndInjected, ""), nil, ""},
		{20, seen(history.EndHealed, "links"), nil, ""},
		{20, seen(history.EndInjected, "c1"), nil, ""},
		{20, seen(history.EndInjected, "c9"), nil, unknown},
		{20, seen("odd", "n1"), nil, unknown},
		{20, history.NewCaptured("c1", "", history.Capture{}), nil, ""},
		{20, history.NewCaptured("c9", "", history.Capture{}), nil, unknown},
		{20, apprecord.New(apprecord.Ready, "web", ""), hasApp, ""},
		{20, apprecord.New(apprecord.Ready, "web", ""), nil, unknown},
		{20, history.NewFelt(history.Started, "", ""), nil, unknown},
		{20, history.NewCompacted("n1", 2, nil), nil, unknown},
		{20, history.NewCompacted("n1", 2, nil), func(x *testRun) { x.Options.CompactEvery = 1 }, ""},
		{20, history.NewWorked("c1", history.Started, "p"), nil, ""},
		{20, history.NewDegraded(0, make([]history.Layer, 1), ""), nil, ""},
		{20, stray(history.Event{End: history.EndInjected}), nil, "an end"},
		{20, stray(history.Event{State: history.Dead}), nil, "a state"},
		{20, stray(history.Event{Pass: "p"}), nil, "a part in a pass"},
		{20, stray(history.Event{Step: history.Started}), nil, "a part in a pass"},
		{20, stray(history.Event{Overlay: make([]history.Layer, 1)}), nil, "an overlay"},
	} {
		x := newRun(eventAt(tc.at, tc.event))
		x.Injections = make([]plan.Injection, 1)
		if tc.edit != nil {
			tc.edit(x)
		}
		x.expectCheck(t, fmt.Sprint(tc.event, " at ", tc.at), (*validator).checkPlaces, tc.want)
	}
}

// The record has an invalid count. Only a complete one is checked.
func TestOnlyCompleteRecordsAreChecked(t *testing.T) {
	for _, tc := range []struct {
		name string
		edit func(*testRun)
		want int
	}{
		{"an observed cluster", func(*testRun) {}, 1},
		{"a run that a fault stopped",
			func(x *testRun) { x.Plan.Observed = false; x.add(20, history.NewStopped(0, "", "")) }, 1},
		{"a missed fault", adding(20, history.NewMissed(0, "", "")), 0},
		{"a miss of no planned fault", adding(20, history.NewMissed(1, "", "")), 1},
		{"a broken invariant", together(simulate, adding(20, history.NewViolated("", 1, ""))), 0},
		{"an invariant of a real run", adding(20, history.NewViolated("", 1, "")), 1},
	} {
		x := newRun(eventAt(20, history.NewCollected("n1", -1, 0)))
		x.Plan.Observed = true
		x.Injections = make([]plan.Injection, 1)
		tc.edit(x)
		if got := ViolatedWithoutOps(x.Plan, &x.History); len(got) != tc.want {
			t.Errorf("%s: got %v, want %d defects", tc.name, got, tc.want)
		}
		if got := Violated(x.Plan, &x.History); slices.ContainsFunc(got,
			func(d Defect) bool { return d.Check == Injections }) {
			t.Errorf("%s: got %v, want no check of the faults", tc.name, got)
		}
	}
}

func TestOnlyTheFirstDefectsOfACheckAreListed(t *testing.T) {
	r := newRun().validator()
	for i := range 5 {
		r.harnessDefect(Times, "t%d", i)
		r.harnessDefect(Passes, "p%d", i)
	}
	for i := range 3 {
		r.harnessDefect(Phases, "f%d", i)
	}
	var got []string
	for _, d := range r.defects() {
		got = append(got, d.Why)
	}
	want := []string{"f0", "f1", "f2", "t0", "t1", "t2, and 2 more of the kind", "p0", "p1",
		"p2, and 2 more of the kind"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
