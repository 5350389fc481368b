package plan

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// judged is a workload with checks that are invalid if a read counts as linearizable.
type judged struct{ reckon.Workload }

func (judged) Checks(reckon.Setting) (all []reckon.Check) {
	for _, name := range []string{"revisions", "lease"} {
		all = append(all, reckon.Check{Name: name, Run: func(_ context.Context, h *reckon.History) check.Result {
			if h.Ops[0].Serializable {
				return check.Result{Verdict: check.Valid}
			}
			return check.Result{Verdict: check.Invalid}
		}})
	}
	return all
}

// Where clients read what the member has that they ask, no check takes a read as proof of what the store had then.
func TestLocalReadsProveNothing(t *testing.T) {
	h := &reckon.History{Ops: []history.Op{{Kind: history.Read}}}
	for local, want := range map[bool]check.Verdict{false: check.Invalid, true: check.Valid} {
		p := &Plan{System: idle{}, Setting: reckon.Setting{Eventual: local}}
		for _, name := range []string{"a", "b"} {
			p.Workloads = append(p.Workloads, Named[reckon.Workload]{Name: name, Value: judged{}})
		}
		checks := p.Checks()
		if len(checks) != 5 {
			t.Errorf("%d checks; want two of each workload, and that the store recovers", len(checks))
		}
		for _, c := range checks[:len(checks)-1] {
			if r := c.Run(t.Context(), h); r.Verdict != want {
				t.Errorf("local reads: %v: %s is %v, want %v", local, c.Name, r.Verdict, want)
			}
		}
	}
}

func TestWhichChecksAPlanHas(t *testing.T) {
	hashing := reckon.Setting{Hasher: true, Revisions: reckon.GlobalRevisions, Nodes: []string{"n1", "n2"}}
	for _, tc := range []struct {
		name   string
		change func(*reckon.Setting)
		want   string
	}{
		{"two members with hashes", func(*reckon.Setting) {}, "revisions lease replicas recovers"},
		{"one member", func(s *reckon.Setting) { s.Nodes = s.Nodes[:1] }, "revisions lease recovers"},
		{"a shared store", func(s *reckon.Setting) { s.Shared = true }, "revisions lease recovers"},
		{
			"local revisions", func(s *reckon.Setting) { s.Revisions = reckon.LocalRevisions },
			"revisions lease recovers",
		},
	} {
		p := &Plan{System: idle{}, Setting: hashing}
		p.Workloads = []Named[reckon.Workload]{{Name: "a", Value: judged{}}}
		tc.change(&p.Setting)
		var names []string
		for _, c := range p.Checks() {
			names = append(names, c.Name)
		}
		if got := strings.Join(names, " "); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestUnobservedReadsPreventAPass(t *testing.T) {
	for _, tc := range []struct {
		unobserved, needless bool
		rest, want           check.Verdict
	}{
		{false, false, check.Valid, check.Valid},
		{true, false, check.Valid, check.Unknown},
		{true, false, check.Invalid, check.Invalid},
		{true, true, check.Valid, check.Valid},
	} {
		c := withObservedReads(reckon.Check{
			Unobserved: tc.needless,
			Run:        func(context.Context, *reckon.History) check.Result { return check.Result{Verdict: tc.rest} },
		})
		h := &reckon.History{Ops: []history.Op{{Kind: history.Read, Unobserved: tc.unobserved}}}
		if got := c.Run(t.Context(), h).Verdict; got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}

// keepsAll is a workload with checks of these names. They are invalid if they see a write that a rebuild lost.
type keepsAll struct {
	reckon.Workload
	names []string
}

func (a keepsAll) Checks(reckon.Setting) (all []reckon.Check) {
	run := func(_ context.Context, h *reckon.History) check.Result {
		isLost := func(o history.Op) bool { return o.Revision == 4 && o.Outcome == history.OK }
		if slices.ContainsFunc(h.Ops, isLost) && slices.ContainsFunc(h.Events, isRebuild) {
			return check.Result{Verdict: check.Invalid}
		}
		return check.Result{Verdict: check.Valid}
	}
	for _, name := range a.names {
		all = append(all, reckon.Check{Name: name, Run: run})
	}
	return all
}

func isRebuild(e history.Event) bool { return e.Kind == history.Salvaged }

func TestChecksAreChosenByTheirWholeName(t *testing.T) {
	setting := reckon.Setting{Hasher: true, Revisions: reckon.GlobalRevisions, Nodes: []string{"n1", "n2"}}
	p := &Plan{System: idle{}, Setting: setting}
	p.Workloads = []Named[reckon.Workload]{
		{Name: "a", Value: keepsAll{names: []string{"watch", "stopwatch", "stop watch"}}},
		{Name: "b", Value: keepsAll{names: []string{"read-replicas", "my revisions"}}},
	}
	lost := history.Op{Kind: history.Write, Outcome: history.OK, Key: "k", Value: "v", Call: 1, Return: 2, Revision: 4}
	h := &reckon.History{Ops: []history.Op{lost}, Events: []history.Event{history.NewSalvaged("n1", 3).When(10)}}
	var got []string
	for _, c := range slices.Concat(p.Checks(), p.OptionalChecks()) {
		text := string(check.KindOf(c.Label(check.Result{})))
		if strings.HasPrefix(c.Name, "a ") {
			text += " is " + c.Run(t.Context(), h).Verdict.String()
		}
		got = append(got, text)
	}
	want := []string{
		"watch is invalid", "stopwatch is valid", "stop watch is valid", // only a watch must see the loss
		"read-replicas", "my revisions", "replicas", "recovers", "revisions",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the checks %q, want %q", got, want)
	}
}
