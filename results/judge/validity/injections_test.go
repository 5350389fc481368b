package validity

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// addKill plans a fault that kills the node from and to these instants, and records that it did.
func (tr *testRun) addKill(node string, from, to float64) {
	n := len(tr.Injections)
	s := plan.Injection{Fault: "kill", Index: n,
		From: sec(from - 10),
		To:   sec(to - 10)}
	tr.Injections = append(tr.Injections, s)
	tr.add(from, history.NewHeld(n, node, history.Dead))
	tr.add(from,
		history.NewInjected(history.Injection{
			Number: n, Fault: "kill", PlannedFrom: s.From, PlannedTo: s.To, Tries: 1,
		}))
	tr.add(from, history.NewVerified(n, history.EndInjected, node, ""))
	tr.add(to, history.NewReleased(n, node, history.Dead))
	tr.add(to, history.NewHealed(n, "kill"))
	tr.add(to, history.NewVerified(n, history.EndHealed, node, ""))
}

// killedRun has a fault that kills n2 from 12 to 14 s.
func killedRun() *testRun {
	x := newRun()
	x.addKill("n2", 12, 14)
	return x
}

func injection(field string, v float64) func(*testRun) {
	return setting(history.Injected, "kill", field, v)
}
func injectedAt(at float64) func(*testRun) { return moving(history.Injected, "kill", at) }
func healedAt(at float64) func(*testRun)   { return moving(history.Healed, "kill", at) }

func terminate(x *testRun) { x.event(history.Held, "n2").Data["terminated"] = 1 }

func TestInjectionIsRecordedAsPlanned(t *testing.T) {
	check := func(r *validator) { r.checkFaultEvents(r.plan.Injections[0]) }
	expectEdits(t, check, killedRun, []editCase{
		{"no heal", removing(history.Healed), "fault 1 (kill) was injected 1 times and healed 0"},
		{"another fault", func(x *testRun) { x.event(history.Healed, "kill").Subject = "odd" },
			"fault 1 is recorded as one of odd"},
		{"another start", injection("planned_from", 1), "fault 1 (kill) is recorded as planned from 1s"},
		{"another end", injection("planned_to", 5), "to 5s"},
		{"the longest injection", injection("took_s", 5), ""},
		{"a longer one", injection("took_s", 5.5), "fault 1 (kill) took 5.50 s"},
		{"a graceful shutdown", together(terminate, injection("took_s", 15)), ""},
		{"a handover", together(removing(history.Held), injection("took_s", 15)), ""},
		{"a kill and a cut", together(adding(12, history.NewDegraded(0, nil, "")), injection("took_s", 6)),
			"took 6.00 s"},
		{"a negative time", injection("took_s", -1), "took -1.00 s"},
		{"no try", injection("tries", 0), "at try 0"},
		{"the last try", injection("tries", 10), ""},
		{"one more", injection("tries", 11), "at try 11"},
	})
}

func TestInjectionsAndHealsAreOnTime(t *testing.T) {
	check := func(r *validator) { r.checkFaultQueue(r.plan.Injections) }
	// The first fault is injected 1 s late. The second is recorded as planned, from 20 to 22 s.
	delayed := func(x *testRun) { together(injectedAt(13), healedAt(15))(x); x.addKill("n3", 20, 22) }
	punctual := func(x *testRun) { x.Injections[1].Punctual = true }
	triggered := func(at float64) func(*testRun) {
		return func(x *testRun) {
			x.Injections[0].Once = reckon.Trigger{Kind: reckon.TriggerOps}
			x.Injections[0].Within = sec(1)
			together(adding(at, history.NewTriggered(0, "kill", "")), injectedAt(max(at, 12)),
				healedAt(max(at, 12)+2))(x)
		}
	}
	untilEnd := func(x *testRun) { x.Injections[0].To = sec(25); moving(history.Phase, "drain", 31)(x) }
	expectEdits(t, check, killedRun, []editCase{
		{"a slightly early action", injection("took_s", 0.001), ""},
		{"an early action", injection("took_s", 0.5), "fault 1 (kill) first acted at 1.500 s"},
		{"an early heal", healedAt(13.9), "fault 1 (kill) was healed at 3.900 s"},
		{"a late heal", healedAt(19), ""},
		{"a later heal", healedAt(19.1), "at the latest at 9.000 s"},
		{"a patient heal",
			together(healedAt(19+plan.WorkBound.Seconds()), func(x *testRun) { x.Injections[0].Patient = true }), ""},
		{"a heal after a late drain", together(untilEnd, healedAt(36)), ""},
		{"a later one", together(untilEnd, healedAt(36.1)), "was healed at"},
		{"a late injection", together(injectedAt(35), healedAt(35)), ""},
		{"a later injection", together(injectedAt(36), healedAt(36)), "was injected at 26.000 s"},
		{"a later shutdown", together(terminate, injectedAt(36), healedAt(36)), ""},
		{"a delay that the next fault ignores", delayed, "fault 2 (kill) first acted|was injected at|was healed at"},
		{"a punctual fault ignores it", together(delayed, punctual), ""},
		{"an unplanned trigger", adding(12, history.NewTriggered(0, "kill", "")),
			"fault 1 (kill) is recorded as triggered 1"},
		{"the earliest trigger", triggered(12), ""},
		{"an earlier one", triggered(11), "fault 1 is recorded as kill triggered at 1.000 s"},
		{"a trigger without its cause",
			func(x *testRun) { triggered(13)(x); x.Injections[0].Once.Kind = reckon.TriggerLeaderChange },
			"fault 1 (kill) was triggered by"},
		{"the latest trigger", triggered(18), ""},
		{"a later one", triggered(18.5), "triggered at 8.500 s"},
		{"a punctual fault waits for triggers",
			func(x *testRun) { triggered(13)(x); x.addKill("n3", 20, 22); punctual(x) },
			"fault 2 (kill) first acted at 10.000 s, and was due at 11.000 s|was injected at|was healed at"},
	})
}

// The injection begins at 12 s. It is retried for the 2 s of the fault, and a try may wait 20 election timeouts.
func TestDeadlineOfAnInjection(t *testing.T) {
	for target, want := range map[string]float64{"n2": 12 + 2 + 10 + 5, "c1": 30 + 5} {
		x := newRun()
		x.Options.FailureTimeout = sec(0.5)
		x.addKill(target, 12, 14)
		if got := x.validator().injectionDeadline(x.Injections[0], sec(12)); got != sec(want) {
			t.Errorf("a fault on %s: got %v, want %v", target, got, sec(want))
		}
	}
}

// The fault is due at 12 s, and its trigger fires at 15 s.
func TestRecordAgreesWithTheTrigger(t *testing.T) {
	ops := func(compare string, than float64) reckon.Trigger {
		return reckon.Trigger{Kind: reckon.TriggerOps, Compare: compare, Than: than}
	}
	election := reckon.Trigger{Kind: reckon.TriggerLeaderChange}
	for _, tc := range []struct {
		condition reckon.Trigger
		elected   float64
		want      string
	}{
		{election, 15, ""}, {election, 12, "nobody began"}, {election, 16, "nobody began"},
		{ops(">=", 2), 0, ""}, {ops(">=", 3), 0, "fewer operations"}, {ops("<", 3), 0, ""},
	} {
		x := newRun(eventAt(tc.elected, history.NewLeads("n1", 2)))
		x.Ops = []history.Op{{Return: sec(16)}, {Return: sec(15)}, {Return: sec(11)}, {Stage: history.Preload}}
		expectPart(t, tc, x.validator().triggerMismatch(tc.condition, sec(12), sec(15)), tc.want)
	}
}

func TestEffectsLieWithinTheirFault(t *testing.T) {
	check := func(r *validator) {
		r.faults[0].due = sec(14)
		r.faults[0].dropFailedTries()
		r.checkEffects()
	}
	held := func(at float64) func(*testRun) {
		return together(moving(history.Held, "n2", at), injection("took_s", max(0, 12-at)))
	}
	released := func(at float64) func(*testRun) { return moving(history.Released, "n2", at) }
	expectEdits(t, check, killedRun, []editCase{
		{"a shutdown", terminate, ""},
		{"no release", removing(history.Released), "fault 1 (kill) did [n2 dead], and took back []"},
		{"a failed try", together(adding(11, history.NewHeld(0, "n1", history.Dead)),
			adding(11.5, history.NewReleased(0, "n1", history.Dead))), ""},
		{"an action just before the injection", moving(history.Held, "n2", 11.999999), ""},
		{"a late action", held(12.5), "fault 1 (kill) was in effect at 2.000 s, and acted on n2"},
		{"an early action", held(7), ""},
		{"an earlier action", held(6.5), "fault 1 (kill) was in effect at 2.000 s, and acted last"},
		{"no action", together(removing(history.Held), removing(history.Released)), ""},
		{"a slightly early release", released(13.999), ""},
		{"an early release", released(13.9), "fault 1 (kill) was in effect from 2.000 s to 4.000 s, and let go"},
		{"the same in an old record", together(released(12), func(x *testRun) {
			delete(x.event(history.Injected, "kill").Data, "took_s")
		}), ""},
		{"a late release", released(14.1), "let go"},
		{"a slow heal", healedAt(19), ""},
		{"a slower heal", healedAt(19.1), "let go"},
	})
}

func TestEffectsAreObserved(t *testing.T) {
	healSeenAt := func(at float64) func(*testRun) { return func(x *testRun) { x.Events[len(x.Events)-1].At = sec(at) } }
	expectEdits(t, (*validator).checkObservations, killedRun, []editCase{
		{"not observed", removing(history.Verified), `fault 1 (kill): "n2" was not observed|was not observed`},
		{"before the effect", healSeenAt(13.9), `fault 1 (kill): "n2" was observed`},
		{"as the final reads begin", healSeenAt(40), ""},
		{"later", healSeenAt(41), "the final reads began at 30.000 s"},
		{"elsewhere", adding(13, history.NewVerified(0, history.EndInjected, "n3", "")),
			`fault 1 (kill): "n3" was observed`},
	})
	for _, tc := range []struct {
		simulated    bool
		detail, want string
	}{
		{false, "paths do as the links say", `"" was not observed`},
		{true, "reset", `"" was not observed`},
		{true, "paths do as the links say", ""},
	} {
		x := killedRun()
		x.Simulated, x.event(history.Verified, "n2").Detail = tc.simulated, tc.detail
		r := x.validator()
		r.faults[0].activeCut = true
		r.checkObservations()
		expectDefects(t, fmt.Sprintf("a reset, %+v", tc), r, tc.want)
	}
}

func TestKilledMemberHasANewProcess(t *testing.T) {
	for _, tc := range []struct {
		starts map[float64]float64 // by the time of the sample
		want   string
	}{
		{map[float64]float64{9: 0.5, 10: 1.5, 11: 1.5, 12: 1.5, 15: 1.5}, "is the same"},
		{map[float64]float64{10: 1.5, 11: 1.5, 12: 1.5, 15: 2.5}, ""},
		{map[float64]float64{10: 1, 11: 1, 12: 1, 15: 1}, ""},
		{map[float64]float64{11: 1.5, 12: 1.5, 15: 1.5}, ""},
		{map[float64]float64{10: 1.5, 11: 1.5, 15: 1.5}, ""},
	} {
		x := killedRun()
		for at, start := range tc.starts {
			x.add(at, history.NewMetrics("n2", map[string]float64{startTimeMetric: start}))
		}
		x.expectCheck(t, fmt.Sprint(tc.starts), (*validator).checkRestarts, tc.want)
	}
}
