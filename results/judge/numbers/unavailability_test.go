package numbers_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

const ms = time.Millisecond

// load returns the operations that are due every 10 ms from and to, and are answered within 5 ms if they are at all.
func load(client, via string, from, to time.Duration, answered bool) (ops []history.Op) {
	for due := from; due < to; due += 10 * ms {
		o := history.Op{Client: client, Via: via, Key: "k", Due: due, Call: due, Return: due + 5*ms, Outcome: history.OK}
		if !answered {
			o.Outcome = history.Failed
			o.Error = "no answer"
		}
		ops = append(ops, o)
	}
	return ops
}

// summarised returns the summary of a load of that length, which a recount agrees with. A fault acts at each of the
// instants, and is healed 5 s later.
func summarised(t *testing.T, length time.Duration, ops []history.Op, acted ...time.Duration) results.Summary {
	t.Helper()
	h := &history.History{Ops: ops, Events: []history.Event{history.NewPhase("load"), history.NewPhase("drain").When(length)}}
	info := summary.Info{Duration: length, ElectionTimeout: 5 * time.Second, Clients: []string{"c1"}, Nodes: []string{"n1", "n2"}, Used: []string{"n1", "n2"}}
	for i, at := range acted {
		h.Events = append(h.Events,
			history.NewInjected(history.Injection{Number: i, Fault: "f", Target: "n2"}).When(at), history.NewHealed(i, "f").When(at+5*time.Second))
		info.Planned = append(info.Planned, summary.Planned{Fault: "f", From: at, To: at + 5*time.Second})
	}
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return recounted(t, h, info)
}

// recounted returns the summary of a run, which a recount agrees with.
func recounted(t *testing.T, h *history.History, info summary.Info) results.Summary {
	t.Helper()
	s := summary.Of(h, info, nil)
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
	return s
}

// A client leaves n1, which does not answer from 21 s on. The prober asks n1 only after the load, which ends at 26 s: what
// nobody asks is not up.
func TestMemberIsAskedOnlyAfterTheLoad(t *testing.T) {
	ops := append(load("c1", "n1", 0, 21*time.Second, true), load("c1", "n1", 21*time.Second, 21100*ms, false)...)
	ops = append(ops, load("c1", "n2", 21100*ms, 26*time.Second, true)...)
	for _, o := range load("c1", "n1", 26*time.Second, 28*time.Second, false) {
		o.Stage = history.Probing
		ops = append(ops, o)
	}
	s := summarised(t, 26*time.Second, ops)
	n1 := s.Outages.Members[0]
	assert.Equal(t, "n1", n1.Name, "want an outage from the last answer to the end of the load")
	assert.Equal(t, [2]float64{20.995, 26}, n1.At, "want an outage from the last answer to the end of the load")
	assert.True(t, n1.Lasted, "want an outage from the last answer to the end of the load")
	assert.True(t, n1.Outage(), "%+v; want an outage from the last answer to the end of the load", n1)
}

// Where nothing is answered at all, the store is down from the first operation on, however short the load is.
func TestNothingIsAnsweredInAShortLoad(t *testing.T) {
	for _, length := range []time.Duration{700 * ms, time.Second, 3 * time.Second} {
		s := summarised(t, length, load("c1", "n1", 0, length, false))
		if s.Outages.Reads == nil {
			t.Errorf("%v: no operation counts", length)
			continue
		}
		for of, g := range map[string]results.Gap{"all": s.Unavailability.Total(), "c1": s.Outages.Clients[0].Gap, "n1": s.Outages.Members[0].Gap, "reads": *s.Outages.Reads} {
			assert.True(t, g.Outage(), "%v, %s: %+v; want an outage of all of the load", length, of, g)
			assert.True(t, g.Lasted, "%v, %s: want an outage of all of the load", length, of)
			assert.Equal(t, [2]float64{0, length.Seconds()}, g.At,
				"%v, %s: want an outage of all of the load", length, of)
		}
	}
}

// Where a fault caused no outage, its time to recover is the longest gap, wherever that lies.
func TestRecoveryWithoutAnOutage(t *testing.T) {
	for _, slow := range []time.Duration{9990 * ms, 10100 * ms, 10420 * ms, 10520 * ms, 14 * time.Second} {
		ops := load("c1", "n1", 0, 30*time.Second, true)
		for i := range ops {
			if o := &ops[i]; o.Due >= slow && o.Due < slow+30*ms {
				o.Return = slow + 31*ms
			}
		}
		u := summarised(t, 30*time.Second, ops, 10*time.Second).Unavailability
		back := u.Recoveries[0]
		assert.Equal(t, results.RecoveredNoOutage, back.Kind, "a gap of 31 ms from %v on", slow)
		assert.Equal(t, 31.0, *back.Took, "a gap of 31 ms from %v on", slow)
		assert.Equal(t, 31.0, *u.TTR[0],
			"a gap of 31 ms from %v on: %s, %v ms, time to recover %v ms", slow, back.Kind, *back.Took, *u.TTR[0])
	}
}

// An outage counts for a fault's recovery, and no shorter gap after it: not even one that ends later.
func TestRecoveryIsFromTheOutage(t *testing.T) {
	ops := load("c1", "n1", 0, 28*time.Second, true)
	for i := range ops {
		for _, away := range [][2]time.Duration{{9760 * ms, 10300 * ms}, {10310 * ms, 10790 * ms}} {
			if o := &ops[i]; o.Due >= away[0] && o.Due < away[1] {
				o.Return = away[1]
			}
		}
	}
	u := summarised(t, 28*time.Second, ops, 10*time.Second, 10600*ms).Unavailability
	back := u.Recoveries[0]
	assert.Len(t, u.Outages, 1, "want one of 540 ms, which ends 300 ms after the fault")
	assert.Equal(t, results.RecoveredInFault, back.Kind, "want one of 540 ms, which ends 300 ms after the fault")
	assert.Equal(t, 300.0, *back.Took, "want one of 540 ms, which ends 300 ms after the fault")
}

// Answers are late where the store takes long, and not where clients wait for each other's locks.
func TestLateAnswers(t *testing.T) {
	for _, waited := range []time.Duration{0, 2 * time.Second} {
		ops := load("c1", "n1", 0, 30*time.Second, true)
		for i := range ops {
			if o := &ops[i]; o.Due >= 10*time.Second && o.Due < 15*time.Second {
				o.Return += 2 * time.Second
				if o.Waited = waited; waited > 0 {
					o.Lock = "lock/1"
				}
			}
		}
		late := summarised(t, 30*time.Second, ops, 10*time.Second).Degradation.Late
		if assert.Equal(t, waited > 0, late == nil,
			"operations took 2.005 s, of which clients waited %v for locks", waited) {
			assert.False(t, late != nil && *late != 2005,
				"operations took 2.005 s, of which clients waited %v for locks: late by %v", waited, late)
		}
	}
}

// Members answer reads by themselves, and all writes go to n2. A prober reads through n1, which does not answer from
// 10 to 20 s; it writes through n1 only after the load, which ends at 26 s.
func TestSilenceOfMemberThatOnlyReadsAsk(t *testing.T) {
	ops := load("c1", "n2", 0, 26*time.Second, true)
	for i := range ops {
		ops[i].Kind = history.Write
	}
	through := slices.Concat(load("c1", "n1", 0, 10*time.Second, true), load("c1", "n1", 10*time.Second, 20*time.Second, false),
		load("c1", "n1", 20*time.Second, 28*time.Second, true))
	for _, o := range through {
		if o.Stage = history.Probing; o.Due >= 26*time.Second {
			o.Kind = history.Write
		}
		ops = append(ops, o)
	}
	h := &history.History{Ops: ops, Events: []history.Event{history.NewPhase("load"), history.NewPhase("drain").When(26 * time.Second)}}
	members := []string{"n1", "n2"}
	info := summary.Info{Duration: 26 * time.Second, ElectionTimeout: time.Second, Clients: []string{"c1"}, Nodes: members, Used: members, LocalReads: true}
	s := recounted(t, h, info)
	n1 := s.Outages.Members[0]
	assert.True(t, n1.Outage(), "%+v; want an outage from 10 to 20 s", n1)
	assert.Equal(t, 9.995, n1.At[0], "want an outage from 10 to 20 s")
	assert.Equal(t, 20.005, n1.At[1], "want an outage from 10 to 20 s")
	silent := numbers.NewReading(h, info).Unanswered()["n1"]
	if want := []numbers.Span{{From: 9995 * ms, To: 20005 * ms}}; !slices.Equal(silent, want) {
		t.Errorf("n1 did not answer: %v, want %v", silent, want)
	}
}

// A fault from 10 to 15 s takes service away for 1.6 s. An outage of 2 s begins at the heal or long after it: service
// was there in between, and that does not count.
func TestOutageLongAfterTheHeal(t *testing.T) {
	for _, began := range []time.Duration{15 * time.Second, 25 * time.Second} {
		ops := load("c1", "n1", 0, 30*time.Second, true)
		for i := range ops {
			for _, away := range [][2]time.Duration{{10 * time.Second, 11600 * ms}, {began, began + 2*time.Second}} {
				if o := &ops[i]; o.Due >= away[0] && o.Due < away[1] {
					o.Return = away[1]
				}
			}
		}
		back := summarised(t, 30*time.Second, ops, 10*time.Second).Unavailability.Recoveries[0]
		assert.Equal(t, results.RecoveredFromHeal, back.Kind, "an outage from %v on", began)
		assert.Equal(t, 2000.0, *back.Took, "an outage from %v on", began)
		assert.Equal(t, 2000.0, *back.AfterHeal,
			"an outage from %v on: %s, took %v ms, %v ms after the heal", began, back.Kind, *back.Took, *back.AfterHeal)
	}
}

// A short wait in which the load ends is no outage of a fault that was healed long before. A fault shortly before it may
// have caused one.
func TestWaitAsTheLoadEnds(t *testing.T) {
	for acted, want := range map[time.Duration]results.RecoveryKind{
		10 * time.Second: results.RecoveredNoOutage, 29800 * ms: results.NotRecovered,
	} {
		ops := append(load("c1", "n1", 0, 29820*ms, true), load("c1", "n1", 29820*ms, 30*time.Second, false)...)
		s := summarised(t, 30*time.Second, ops, acted)
		u := s.Unavailability
		assert.Equal(t, want, u.Recoveries[0].Kind, "a fault at %v", acted)
		assert.Equal(t, want == results.NotRecovered, u.Censored[0], "a fault at %v", acted)
		if got := scorecard.RecoveryText(s, 0); want == results.RecoveredNoOutage && !strings.HasPrefix(got, "180 ms, ") {
			t.Error(got)
		}
	}
}

// A run records that nobody leads, then that the member is held dead, and then the injection.
func TestKilledLeader(t *testing.T) {
	at := func(e history.Event) history.Event { return e.When(10 * time.Second) }
	for killed, want := range map[string]bool{"n1": true, "n2": false} {
		events := []history.Event{history.NewPhase("load"), history.NewLeads("n1", 2)}
		if want {
			events = append(events, at(history.NewLeaderless()))
		}
		events = append(events, at(history.NewHeld(0, killed, history.Dead)),
			at(history.NewInjected(history.Injection{Fault: "f", Target: killed})), history.NewPhase("drain").When(20*time.Second))
		info := summary.Info{
			Duration: 20 * time.Second, ElectionTimeout: time.Second, Clients: []string{"c1"}, Nodes: []string{"n1", "n2", "n3"},
			Planned: []summary.Planned{{Fault: "f", From: 10 * time.Second, To: 20 * time.Second}},
		}
		s := summary.Of(&history.History{Ops: load("c1", "n3", 0, 20*time.Second, true), Events: events}, info, nil)
		if got := s.Injections[0].TookLeader; got != want {
			t.Errorf("%s was killed, and n1 led: took_leader is %v", killed, got)
		}
	}
}
