package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The headline names a fault by the record's facts, or else by its own name.
func TestWhatWasInjected(t *testing.T) {
	cuts := func(paths ...string) history.Event {
		var all []history.Layer
		for _, p := range paths {
			from, to, _ := strings.Cut(p, ">")
			all = append(all, history.Layer{From: from, To: to, Cut: true}, history.Layer{From: to, To: from, Cut: true})
		}
		return history.NewDegraded(0, all, "")
	}
	oneWay := history.NewDegraded(0, []history.Layer{{From: "n1", To: "n2", Cut: true}}, "")
	slow := history.NewDegraded(0, []history.Layer{{From: "n1", To: "n2", Shape: "20ms"}, {From: "n2", To: "n1", Shape: "20ms"}}, "")
	dead := func(n string) history.Event { return history.NewHeld(0, n, history.Dead) }
	for _, c := range []struct {
		want string
		did  []history.Event
	}{
		{"leader n2 killed", []history.Event{dead("n2")}},
		{"follower n3 paused", []history.Event{history.NewHeld(0, "n3", history.Paused)}},
		{"follower n3 terminated", []history.Event{history.NewTerminated(0, "n3")}},
		{"leader n2 and follower n1 powered off",
			[]history.Event{history.NewUnpowered(0, "n2"), history.NewUnpowered(0, "n1")}},
		{"leader n2 and followers n1, n3 killed", []history.Event{dead("n3"), dead("n1"), dead("n2")}},
		{"leader n2 cut off", []history.Event{cuts("n2>n1", "n2>n3", "n2>c1")}},
		{"follower n1 cut off", []history.Event{cuts("n2>n1", "n3>n1")}},
		{"follower n1 cut from follower n3", []history.Event{cuts("n1>n3")}},
		{"f", []history.Event{slow}},
		{"f", []history.Event{oneWay}},
		{"f", []history.Event{dead("n1"), cuts("n2>n3")}},
		{"f on follower n1", []history.Event{history.NewHeld(0, "n1", history.BitRot)}},
		{"follower n1 powered off", []history.Event{history.NewHeld(0, "n1", "torn writes"), history.NewUnpowered(0, "n1")}},
		{"f", nil}, // as old records have it
	} {
		h := &history.History{Events: []history.Event{
			{Kind: history.Phase, Subject: "load"},
			{Kind: history.Leads, Subject: "n2", Data: map[string]float64{"term": 2}},
		}}
		for _, e := range c.did {
			h.Events = append(h.Events, e.When(time.Second))
		}
		h.Events = append(h.Events, history.NewInjected(history.Injection{Fault: "f"}).When(time.Second),
			history.NewHealed(0, "f").When(2*time.Second), history.NewPhase("drain").When(3*time.Second))
		for due := time.Duration(0); due < 3*time.Second; due += 10 * ms {
			h.Ops = append(h.Ops, history.Op{Client: "c1", Key: "k", Due: due, Call: due, Return: due + ms, Outcome: history.OK})
		}
		info := summary.Info{Duration: 3 * time.Second, ElectionTimeout: time.Second, LagBound: 50 * ms, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"},
			Planned: []summary.Planned{{Fault: "f", From: time.Second, To: 2 * time.Second}}}
		if got := summary.Of(h, info, nil).Answer; !strings.Contains(got, "No outage ("+c.want+").") {
			t.Errorf("want %q in: %s", c.want, got)
		}
	}
}

// Where members answer reads alone, writes show whether there is service; where there are none, reads do.
func TestLocalReads(t *testing.T) {
	for writes, want := range []string{"Longest outage 3.00 s.", " s for writes."} {
		h := &history.History{Events: []history.Event{history.NewPhase("load"), history.NewPhase("drain").When(9 * time.Second)}}
		for n := range 900 {
			o := history.Op{Client: "c1", Key: "k", Kind: history.Kind(writes * (n % 2)), Due: time.Duration(n) * 10 * ms, Outcome: history.OK}
			if o.Call, o.Return = o.Due, o.Due+ms; n >= 400 && n < 700 && (writes == 0 || o.Kind == history.Write) {
				o.Outcome = history.Unknown
			}
			h.Ops = append(h.Ops, o)
		}
		s := summary.Of(h, summary.Info{Duration: 9 * time.Second, ElectionTimeout: time.Second, LocalReads: true}, nil)
		if !strings.Contains(s.Answer, want) {
			t.Errorf("want %q in: %s", want, s.Answer)
		}
	}
}

// What was lost is named in the verdict and before all else.
func TestLostWritesComeFirst(t *testing.T) {
	h, info := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * ms}.Run()
	missing := &check.Missing{Writes: 2, Keys: []string{"30", "41"}}
	s := summary.Of(h, info, []check.Result{{Name: "linearizable", Verdict: check.Valid}, {Name: "durable", Verdict: check.Invalid, Detail: "key 30: ...", Missing: missing}})
	if want := "Durability violated: 2 acknowledged writes lost (keys 30 and 41)."; s.Reason != want {
		t.Errorf("the reason is %q, want %q", s.Reason, want)
	}
	shows(t, s, "INVALID  "+s.Reason, "Latency p50 ", "lost writes: 2 of 492")
}

// What a store lost within what it promises is said first, and is no violation.
func TestAllowedLosses(t *testing.T) {
	h, info := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1}.Run()
	at := h.Ops[len(h.Ops)-1].Return
	write := func(key, value string) {
		at += 10 * ms
		h.Ops = append(h.Ops, history.Op{Client: "c1", Process: 9999, Stage: history.Preload, Kind: history.Write, Key: key, Value: value, Call: at, Return: at + ms, Outcome: history.OK})
	}
	write("a", "a1")
	write("a", "a2")
	write("a", "a3")
	write("b", "b1")
	final := func(key, value string) {
		h.Ops = append(h.Ops, history.Op{Client: "n1", Stage: history.Final, Key: key, Value: value, Call: at + 50*ms, Return: at + 51*ms, Outcome: history.OK})
	}
	final("b", "b1")
	for value, want := range map[string]string{
		"a1": "2 of 3 acknowledged writes lost.",
		"":   "3 of 4 acknowledged writes lost.",
		"a3": "0 of 2 acknowledged writes lost.",
	} {
		was := len(h.Ops)
		final("a", value)
		r := check.LostUpdate(h)
		r.NotGuaranteed = true
		s := summary.Of(h, info, []check.Result{r})
		assert.Equal(t, results.StatusValid, s.Verdict, "%q is left", value)
		assert.Contains(t, s.Answer, want, "%q is left", value)
		lost := map[string]int{"a1": 2, "": 3}[value]
		if assert.NotNil(t, s.Writes, "%q is left", value) {
			assert.Equal(t, lost, s.Writes.Lost, "%q is left", value)
			assert.Equal(t, strings.HasPrefix(s.Reason, "Nothing that the store guarantees was violated"), lost > 0,
				"%q is left", value)
		}
		h.Ops = h.Ops[:was]
	}
}

// An injection that found nothing to act on was not injected, and there is nothing to recover from.
func TestInjectionsThatDidNothing(t *testing.T) {
	for idle, want := range map[int]string{0: "every planned fault was injected", 1: "1 of 7 planned faults was skipped", 7: "all planned faults were skipped"} {
		h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1}.ManyFaults()
		info.Clients = []string{"c1"} // which offers all operations
		for i, e := range h.Events {
			if n, ok := e.InjectionNumber(); !ok || n >= idle {
				continue
			}
			switch n, _ := e.InjectionNumber(); e.Kind {
			case history.Held, history.Degraded:
				h.Events[i] = history.NewDegraded(n, nil, "").When(e.At)
			case history.Released, history.Restored:
				h.Events[i] = history.NewRestored(n, nil, "").When(e.At)
			}
		}
		s := summary.Of(h, info, []check.Result{{Name: "durable", Verdict: check.Valid}})
		assert.Equal(t, results.StatusValid, s.Verdict, "%d did nothing", idle)
		assert.Contains(t, s.Reason, want, "%d did nothing", idle)
		for i, ttr := range s.Unavailability.TTR {
			if (ttr == nil) != (i < idle) {
				t.Errorf("%d did nothing: the time to recover from injection %d is %v", idle, i+1, ttr)
			}
		}
		if assert.Equal(t, idle == 7, s.FaultFrom == nil, "%d did nothing", idle) {
			assert.False(t, idle == 1 && *s.FaultFrom < 1.9,
				"%d did nothing: the first fault acted at %v", idle, s.FaultFrom)
		}
		for _, wrong := range resultstest.Recount(h, info, s) {
			t.Errorf("%d did nothing: %s", idle, wrong)
		}
	}
}
