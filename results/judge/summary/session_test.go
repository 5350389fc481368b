package summary_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// session is what is recorded where somebody kills the leader at a prompt, and cuts a link: nothing is
// acknowledged from 3 to 4.2 s.
func session() (*history.History, summary.Info) {
	const load = 2 * time.Second
	at := func(s float64) time.Duration { return load + time.Duration(s*1e9) }
	cut := []history.Layer{{From: "n2", To: "n3", Cut: true}}
	h := &history.History{Events: []history.Event{
		history.NewLeads("n1", 2).When(at(-1)), history.NewPhase("load").When(load),
		history.NewHeld(-1, "n1", history.Dead).When(at(3)), history.NewVerified(-1, history.EndInjected, "n1", "it is gone").When(at(3.01)),
		history.NewLeads("n2", 3).When(at(4.2)),
		history.NewReleased(-1, "n1", history.Dead).When(at(6)), history.NewVerified(-1, history.EndHealed, "n1", "it answers").When(at(6.2)),
		history.NewDegraded(-1, cut, "cut: n2>n3").When(at(7)), history.NewRestored(-1, cut, "cut: n2>n3").When(at(8)),
		history.NewInterrupted("at the prompt").When(at(9)), history.NewPhase("drain").When(at(9)),
		history.NewDriver("c1", 900, history.Late{}).When(at(9)), history.NewDone(history.Counts{Ops: 900}).When(at(10)),
	}}
	for i := range 900 {
		due := at(float64(i) / 100)
		back := due + 5*time.Millisecond
		if due >= at(3) && due < at(4.2) {
			back = at(4.2) + time.Duration(i)*time.Microsecond
		}
		h.Ops = append(h.Ops, history.Op{Stage: history.Load, Client: "c1", Kind: history.Read, Due: due, Call: due, Return: back, Outcome: history.OK, Via: "n2"})
	}
	return h, summary.Info{
		Args: []string{"etcd", "simple", "uniform", "none"}, Duration: time.Hour, ElectionTimeout: time.Second,
		Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}, Session: true,
	}
}

// What people do at a prompt is measured as planned faults are: the numbers are counted again from the
// operations. The checks decide the verdict.
func TestSession(t *testing.T) {
	kept := []check.Result{{Name: "linearizable", Verdict: check.Valid}}
	h, in := summary.Session(session())
	s := summary.Of(h, in, kept)
	if wrong := resultstest.Recount(h, in, s); len(wrong) > 0 {
		t.Error(strings.Join(wrong, "\n"))
	}
	type fault struct {
		Did      string
		From, To float64
		Verified bool
		Command  string
	}
	var did []fault
	for _, k := range s.Injections {
		did = append(did, fault{k.Detail, *k.InEffect, *k.Healed, k.Verified, k.Fault})
	}
	if d := cmp.Diff([]fault{{"killed n1", 3, 6, true, "kill"}, {"cut n2>n3", 7, 8, false, "cut"}}, did); d != "" {
		t.Errorf("faults (-want +got):\n%s", d)
	}
	assert.Equal(t, 9.0, s.Duration, "%v s", s.Duration)
	assert.Contains(t, s.Answer, "Longest outage 1.20 s", "%v s", s.Duration)

	for name, c := range map[string]struct {
		lie    func(h *history.History, in *summary.Info)
		checks []check.Result
		want   results.Status
	}{
		"a session":                {func(*history.History, *summary.Info) {}, kept, results.StatusValid},
		"a violation":              {func(*history.History, *summary.Info) {}, []check.Result{{Name: "linearizable", Verdict: check.Invalid}}, results.StatusInvalid},
		"an open question":         {func(*history.History, *summary.Info) {}, []check.Result{{Name: "linearizable"}}, results.StatusUnknown},
		"nothing checked":          {func(*history.History, *summary.Info) {}, nil, results.StatusUnknown},
		"a planned run":            {func(_ *history.History, in *summary.Info) { in.Session = false }, kept, results.StatusUnknown},
		"an end that never came":   {func(h *history.History, _ *summary.Info) { h.Events = h.Events[:len(h.Events)-1] }, kept, results.StatusUnknown},
		"operations that are gone": {func(h *history.History, _ *summary.Info) { h.Ops = h.Ops[:800] }, kept, results.StatusInconclusive},
	} {
		h, in := session()
		c.lie(h, &in)
		h, in = summary.Session(h, in)
		if s := summary.Of(h, in, c.checks); s.Verdict != c.want {
			t.Errorf("%s: %s (%s), want %s", name, s.Verdict, s.Reason, c.want)
		}
	}
}

// Commands that people ran on hosts are listed, and an outage that began with one is said to follow it, also
// where an earlier fault has been healed.
func TestCommandsOnHosts(t *testing.T) {
	h, in := session()
	h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Subject == "n1" && e.Kind != history.Leads })
	const load = 2 * time.Second
	typed := []history.Event{
		history.NewTyped("c1", "sleep 1", time.Second, 0).When(time.Second),
		history.NewHeld(-1, "n1", history.Dead).When(load + time.Second), history.NewReleased(-1, "n1", history.Dead).When(load + 2*time.Second),
		history.NewTyped("n1", "iptables -A INPUT -p tcp -j DROP", 100*time.Millisecond, 0).When(5050 * time.Millisecond),
		history.NewTyped("n2", "false", 10*time.Millisecond, 1).When(9 * time.Second),
	}
	h.Events = slices.Concat(h.Events[:2], typed, h.Events[2:])
	h, in = summary.Session(h, in)
	s := summary.Of(h, in, []check.Result{{Name: "linearizable", Verdict: check.Valid}})
	want := []results.Typed{
		{At: -2, Took: 1, Host: "c1", Command: "sleep 1"},
		{At: 2.95, Took: 0.1, Host: "n1", Command: "iptables -A INPUT -p tcp -j DROP"},
		{At: 6.99, Took: 0.01, Host: "n2", Command: "false", Status: 1},
	}
	if d := cmp.Diff(want, s.Typed, cmpopts.EquateApprox(0, 1e-6)); d != "" {
		t.Errorf("commands (-want +got):\n%s", d)
	}
	d := s.Findings.LongestOutage()
	if assert.NotNil(t, d, "the outage does not follow the command on n1") {
		if assert.NotNil(t, d.Typed, "the outage does not follow the command on n1") {
			assert.Equal(t, "n1", s.Typed[*d.Typed].Host, "the outage does not follow the command on n1")
		}
	}
}
