package check

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

const noLease = "etcdserver: requested lease not found"

// A circumstance is what else happened in a run whose store contradicts itself between 2 s and 2.5 s.
type circumstance struct {
	name   string
	events []history.Event
	want   Verdict
}

func circumstances() []circumstance {
	const ms = time.Millisecond
	probed := history.Event{Kind: history.Probed}
	fault := func(from, to time.Duration, did ...history.Event) []history.Event {
		injected := history.NewInjected(history.Injection{Fault: "f"}).When(from)
		return append(did, probed, injected, history.NewHealed(0, "f").When(to))
	}
	cut := history.Event{Kind: history.Degraded, Data: map[string]float64{"strike": 0}}
	killed := history.NewHeld(0, "n1", history.Dead)
	return []circumstance{
		{"nothing", []history.Event{probed}, Invalid},
		{"links were cut", fault(1000*ms, 3000*ms, cut.When(1000*ms)), Invalid},
		{"a restart before", fault(200*ms, 400*ms, killed.When(200*ms)), Invalid},
		{"a restart between", fault(2200*ms, 2300*ms, killed.When(2200*ms)), Valid},
		{"a restart while links were cut", fault(1000*ms, 3000*ms, cut.When(1000*ms), killed.When(2200*ms)), Valid},
		{"an administrator was at work", fault(1000*ms, 3000*ms), Valid},
		{"somebody typed a command", []history.Event{probed, {Kind: history.Typed, At: 9000 * ms}}, Valid},
		{"the cluster is not the run's own", nil, Valid},
	}
}

func (c circumstance) of(h *history.History) *history.History {
	h.Events = append(h.Events, c.events...)
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
	return h
}

func TestMemberGoesBack(t *testing.T) {
	record := func(client, member string, store int64) *history.History {
		write := func(value string, at time.Duration, revision int64) history.Op {
			return history.Op{
				Client: "c1", Kind: history.Write, Key: value, Value: value, Call: at, Return: at + time.Millisecond,
				Outcome: history.OK, Revision: revision, Store: revision, Member: "n1", Via: "n1",
			}
		}
		return &history.History{Ops: []history.Op{write("a", time.Second, 2), write("b", 2*time.Second, 3), {
			Client: client, Kind: history.Read, Serializable: true, Key: "a", Value: "a", Outcome: history.OK,
			Call: 2500 * time.Millisecond, Return: 2501 * time.Millisecond,
			Revision: 2, Version: 1, Created: 2, Store: store, Member: member, Via: member,
		}}}
	}
	for _, c := range circumstances() {
		if r := Revisions(c.of(record("c1", "n1", 2))); r.Verdict != c.want {
			t.Errorf("%s: %v; want %v", c.name, r, c.want)
		}
	}
	for name, h := range map[string]*history.History{
		"it stays": record("c1", "n1", 3), "another member": record("c1", "n2", 2),
		"another clock": record("c2", "n1", 2),
	} {
		if r := Revisions(circumstances()[0].of(h)); r.Verdict != Valid {
			t.Errorf("%s: %v", name, r)
		}
	}
}

func TestLiveLeaseNotFound(t *testing.T) {
	record := func(run leasing, why string, renewed ...int) *history.History {
		h := run.history()
		refused := onLease(history.KeepAlive, 2500, history.Unknown)
		refused.Error = "through n1: etcdserver: " + why
		h.Ops = append(h.Ops, refused)
		for _, ms := range renewed {
			h.Ops = append(h.Ops, onLease(history.KeepAlive, ms, history.OK))
		}
		slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return int(a.Call - b.Call) })
		return h
	}
	run := leasing{leases: 1, went: 7500 * time.Millisecond}
	for _, c := range circumstances() {
		if r := Lease(c.of(record(run, noLease, 2000, 3000)), time.Second); r.Verdict != c.want {
			t.Errorf("%s: %v; want %v", c.name, r, c.want)
		}
	}
	led := func(from time.Duration) *history.History {
		return record(leasing{leases: 1, went: run.went, leader: from}, noLease, 2000, 3000)
	}
	for name, h := range map[string]*history.History{
		"another error":                       record(run, "request timed out", 2000, 3000),
		"the leader may lack the grant":       record(run, noLease, 3000),
		"it was not renewed again":            record(run, noLease, 2000),
		"the leader changed":                  led(2200 * time.Millisecond),
		"a former leader may think it is one": led(time.Second),
	} {
		if r := Lease(circumstances()[0].of(h), time.Second); r.Verdict != Valid {
			t.Errorf("%s: %v", name, r)
		}
	}
	h := led(time.Second)
	for i := range h.Ops {
		h.Ops[i].Member = "n1"
	}
	if r := Lease(circumstances()[0].of(h), time.Second); r.Verdict != Invalid {
		t.Errorf("the former leader follows the new one: %v", r)
	}
}
