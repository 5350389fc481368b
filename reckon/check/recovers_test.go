package check

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A store that does not come back once nothing is wrong any more has broken a promise; where
// something may still have been wrong, it cannot be blamed; and where nobody got to ask, nothing is
// known.
func TestRecovers(t *testing.T) {
	unsettled := history.Event{At: 20 * time.Second, Kind: history.Unsettled, Detail: "no node leads", Data: map[string]float64{"bound_s": 10}}
	missed := history.Event{At: 5 * time.Second, Kind: history.Missed, Subject: "leader", Detail: "heal: stuck"}
	ended := history.Event{At: 4 * time.Second, Kind: history.Ended, Subject: "n2", Detail: "exit status 2, after: panic: tocommit(11) is out of range"}
	typed := history.NewTyped("n1", "iptables -F", time.Second, 0)
	for _, c := range []struct {
		name   string
		events []history.Event
		want   Verdict
		detail string
	}{
		{"settled after a command on a host", []history.Event{typed, {At: 12 * time.Second, Kind: history.Settled, Subject: "n1"}}, Valid, "after the load every member served, and one leader stayed"},
		{"never settled after a command on a host", []history.Event{typed, unsettled}, Unknown, `no node leads, but a command on a host may still have an effect, such as "iptables -F" on n1`},
		{"a process ended after a command on a host", []history.Event{typed, ended}, Unknown,
			`n2 ended, which a command on a host may have caused, such as "iptables -F" on n1: exit status 2, after: panic: tocommit(11) is out of range`},
		{"settled", []history.Event{{At: 12 * time.Second, Kind: history.Settled, Subject: "n1"}}, Valid, "after the load every member served, and one leader stayed"},
		{"settled without a leader, as the system has none", []history.Event{{At: 12 * time.Second, Kind: history.Settled}}, Valid, "after the load every member served"},
		{"final reads follow settling alone", []history.Event{{At: 13 * time.Second, Kind: history.Phase, Subject: "final"}}, Valid, "after the load every member served, and one leader stayed"},
		{"settled, though an injection missed", []history.Event{missed, {At: 12 * time.Second, Kind: history.Settled, Subject: "n1"}}, Valid, "after the load every member served, and one leader stayed"},
		{"never settled", []history.Event{unsettled}, Invalid, "10s after the load, with every process running and every fault healed: no node leads"},
		{"never settled, and an injection missed", []history.Event{missed, unsettled}, Unknown, "no node leads, but a fault was not injected or healed as planned: heal: stuck"},
		{"never settled, and the links are not known to be as planned", []history.Event{{Kind: history.Inconclusive, Detail: "ask the links for their counters: no answer"}, unsettled},
			Unknown, "no node leads, but the harness failed: ask the links for their counters: no answer"},
		{"a process ended by itself", []history.Event{ended}, Invalid, "n2 ended by itself: exit status 2, after: panic: tocommit(11) is out of range"},
		{"a process ended by itself once it had settled", []history.Event{{At: 12 * time.Second, Kind: history.Settled}, ended}, Invalid, "n2 ended by itself: exit status 2, after: panic: tocommit(11) is out of range"},
		{"a process ended by itself, and an injection missed it", []history.Event{ended, missed}, Invalid, "n2 ended by itself: exit status 2, after: panic: tocommit(11) is out of range"},
		{"never asked", []history.Event{{At: time.Second, Kind: history.Phase, Subject: "load"}}, Unknown, "the run ended before recovery could be checked"},
		{"nothing", nil, Unknown, "the run ended before recovery could be checked"},
	} {
		r := Recovers(&history.History{Events: c.events})
		assert.Equal(t, "recovers", r.Name, c.name)
		assert.Equal(t, c.want, r.Verdict, c.name)
		assert.Equal(t, c.detail, r.Detail, c.name)
	}
}

// A member that settled and then answers no final read, or not that of one key, leaves open what it
// holds.
func TestRecoversAsksEveryMember(t *testing.T) {
	read := func(member, key string, o history.Outcome) history.Op {
		return history.Op{Stage: history.Final, Client: member, Key: key, Outcome: o}
	}
	for _, c := range []struct {
		name   string
		ops    []history.Op
		want   Verdict
		detail string
	}{
		{"all answer, one at the second try", []history.Op{read("n1", "1", history.OK), read("n2", "1", history.Failed), read("n2", "1", history.OK)},
			Valid, "after the load every member served, and one leader stayed"},
		{"n2 is silent", []history.Op{read("n1", "1", history.OK), read("n2", "1", history.Failed), read("n2", "1", history.Failed), read("n2", "2", history.Failed)},
			Unknown, "after the load every member served, but some final reads were never answered: n2"},
		{"n2 is silent about a key", []history.Op{read("n1", "1", history.OK), read("n1", "2", history.OK), read("n2", "1", history.OK), read("n2", "2", history.Failed)},
			Unknown, "after the load every member served, but some final reads were never answered: key 2 by n2"},
	} {
		h := &history.History{Ops: c.ops, Events: []history.Event{{Kind: history.Settled, Subject: "n1"}, {Kind: history.Phase, Subject: "final"}}}
		r := Recovers(h)
		assert.Equal(t, c.want, r.Verdict, c.name)
		assert.Equal(t, c.detail, r.Detail, c.name)
	}
}

// Members are only believed to have settled where operations through each of them show it.
func TestRecoversByWhatClientsWereAnswered(t *testing.T) {
	probe := func(member string, k history.Kind, o history.Outcome, at time.Duration) history.Op {
		return history.Op{Stage: history.Probing, Client: "c1", Kind: k, Key: history.ServingKey, Via: member, Outcome: o, Call: at, Return: at + 1}
	}
	const before, after = 9 * time.Second, 11 * time.Second
	read := history.Read
	write := history.Write
	ok := history.OK
	failed := history.Failed
	givenUpLate := probe("n1", write, history.Unknown, after)
	answeredLate := probe("n1", write, ok, after)
	givenUpLate.Return += 2 * time.Second
	answeredLate.Return += 2 * time.Second
	for _, c := range []struct {
		name    string
		members int
		ops     []history.Op
		want    Verdict
		detail  string
	}{
		{"both answer", 2, []history.Op{probe("n1", read, ok, after), probe("n2", read, failed, after), probe("n2", read, ok, after), probe("n2", write, ok, after)},
			Valid, "after the load every member served, and one leader stayed"},
		{"a member that believes in a leader answers nobody", 2, []history.Op{probe("n1", read, ok, after), probe("n2", read, failed, after)},
			Unknown, "the members are recorded to have settled, but only of 1 of 2 a client was answered"},
		{"a member answered before the load ended, and not since", 2, []history.Op{probe("n1", read, ok, after), probe("n2", read, ok, before)},
			Unknown, "the members are recorded to have settled, but only of 1 of 2 a client was answered"},
		{"a member was not asked", 2, []history.Op{probe("n1", read, ok, after)},
			Unknown, "the members are recorded to have settled, but only of 1 of 2 a client was answered"},
		{"a member answers reads, and acknowledges no write", 2, []history.Op{probe("n1", read, ok, after), probe("n2", read, ok, after), probe("n2", write, failed, after)},
			Unknown, "the members are recorded to have settled, but the last write through n2 was not acknowledged"},
		{"one at the second try", 1, []history.Op{probe("n1", read, ok, after), probe("n1", write, history.Unknown, after), probe("n1", write, ok, after)},
			Valid, "after the load every member served, and one leader stayed"},
		{"a write hangs in an election, and is given up after a newer one was acknowledged", 1,
			[]history.Op{probe("n1", read, ok, after), probe("n1", write, ok, after+time.Second), givenUpLate},
			Valid, "after the load every member served, and one leader stayed"},
		{"a member acknowledges a write, and fails the next", 1,
			[]history.Op{probe("n1", read, ok, after), probe("n1", write, ok, after-time.Second), givenUpLate},
			Unknown, "the members are recorded to have settled, but the last write through n1 was not acknowledged"},
		{"another member's write does not count", 2,
			[]history.Op{probe("n1", read, ok, after), probe("n2", read, ok, after), probe("n2", write, ok, 2*after), givenUpLate},
			Unknown, "the members are recorded to have settled, but the last write through n1 was not acknowledged"},
		{"a slow write is acknowledged after a newer one has failed", 1,
			[]history.Op{probe("n1", read, ok, after), probe("n1", write, failed, after+time.Second), answeredLate},
			Valid, "after the load every member served, and one leader stayed"},
		{"operations of the load show nothing", 1, []history.Op{{Stage: history.Load, Via: "n1", Outcome: ok, Call: after, Return: after}},
			Unknown, "the members are recorded to have settled, but only of 0 of 1 a client was answered"},
		{"a record of before members were asked", 0, nil, Valid, "after the load every member served, and one leader stayed"},
	} {
		settled := history.NewServing("n1", c.members)
		if c.members == 0 {
			settled.Data = nil
		}
		h := &history.History{Ops: c.ops, Events: []history.Event{history.NewPhase("settle").When(10 * time.Second), settled}}
		r := Recovers(h)
		assert.Equal(t, c.want, r.Verdict, c.name)
		assert.Equal(t, c.detail, r.Detail, c.name)
	}
	leaderless := &history.History{Ops: []history.Op{probe("n1", read, ok, after)}, Events: []history.Event{history.NewServing("", 1)}}
	r := Recovers(leaderless)
	assert.Equal(t, Valid, r.Verdict, "a store without a leader")
	assert.Equal(t, "after the load every member served", r.Detail, "a store without a leader")
}

// Operations that ask whether members serve, and their changes, are no part of what the other checks
// judge: a lie about them changes no verdict.
func TestProbesAreNoLoad(t *testing.T) {
	write := history.Op{Client: "c1", Kind: history.Write, Key: "k", Value: "a", Call: 1, Return: 2, Outcome: history.OK, Revision: 2}
	read := history.Op{Client: "c1", Key: "k", Value: "a", Call: 3, Return: 4, Outcome: history.OK, Revision: 2, Version: 1}
	h := &history.History{Ops: []history.Op{write, read}, Changes: []history.Change{{Revision: 2, Version: 1, Key: "k", Value: "a"}},
		Events: []history.Event{history.NewPhase("done")}}
	want := []Result{Durable(h), Linearizable(t.Context(), h, Bounds{})}
	probe := history.Op{Stage: history.Probing, Client: "c1", Process: 0, Kind: history.Write, Key: history.ServingKey, Value: "a", Call: 1, Return: 2, Outcome: history.OK, Revision: 3}
	stale := probe
	stale.Kind = history.Read
	stale.Value = "never written"
	stale.Call = 5
	stale.Return = 6
	h.Ops = append(h.Ops, probe, stale)
	h.Changes = append(h.Changes, history.Change{Revision: 9, Version: 7, Key: history.ServingKey, Value: "b"})
	for i, got := range []Result{Durable(h), Linearizable(t.Context(), h, Bounds{})} {
		assert.Equal(t, want[i].Verdict, Valid, "with probes %s\nwithout     %s", got, want[i])
		assert.Equal(t, Valid, got.Verdict, "with probes %s\nwithout     %s", got, want[i])
		assert.Equal(t, want[i].Detail, got.Detail, "with probes %s\nwithout     %s", got, want[i])
	}
}

// A store that did not recover is not blamed where the machine did not even run the harness.
func TestRecoveryOnAStarvedMachine(t *testing.T) {
	const bound = 30 * time.Second
	for stood, want := range map[time.Duration]Verdict{0: Invalid, 5 * time.Second: Invalid, 15 * time.Second: Unknown} {
		events := []history.Event{history.NewPhase("settle")}
		for at := time.Duration(0); at < bound-stood; at += 250 * time.Millisecond {
			events = append(events, history.NewNoise(map[string]float64{"psi_cpu_pct": 100}).When(at))
		}
		events = append(events, history.NewUnsettled(bound, "n1 does not serve").When(bound))
		if r := Recovers(&history.History{Events: events}); r.Verdict != want {
			t.Errorf("the harness stood still for %v: %v; want %v", stood, r, want)
		}
	}
}

// An exit is excused only if the node was started after its own heal had failed.
func TestExitAfterFailedHeal(t *testing.T) {
	failed := func(node string) history.Event {
		return history.NewUnseen(0, history.EndHealed, node, errors.New("it could not be added"))
	}
	started := history.NewReleased(0, "n1", history.Dead)
	ended := history.NewEnded("n1", "exit status 1")
	for name, c := range map[string]struct {
		events []history.Event
		want   Verdict
	}{
		"started unhealed":           {[]history.Event{failed("n1"), started, ended}, Unknown},
		"another node's heal":        {[]history.Event{failed("n2"), started, ended}, Invalid},
		"the crash failed the heal":  {[]history.Event{started, failed("n1"), ended}, Invalid},
		"crashed before it was over": {[]history.Event{ended, failed("n1"), started}, Invalid},
	} {
		for i := range c.events {
			c.events[i].At = time.Duration(i)
		}
		if r := Recovers(&history.History{Events: c.events}); r.Verdict != c.want {
			t.Errorf("%s: %v, want %v", name, r, c.want)
		}
	}
}

func TestFindingOfRecoversLeavesOutOnlyTheQuotation(t *testing.T) {
	const missing = "n1 does not serve: get a; put b through it alone is not answered"
	wait := history.NewUnsettled(time.Second, missing+"; it last printed:\n    oops").WithFinding(missing)
	r := Recovers(&history.History{Events: []history.Event{wait}})
	if !strings.HasSuffix(r.Found(), missing) || !strings.Contains(r.Detail, "oops") {
		t.Errorf("got the finding %q and the detail %q, want the quotation only in the detail", r.Found(), r.Detail)
	}
}
