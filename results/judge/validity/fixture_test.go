package validity

import (
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// The tables of this package give instants in seconds since the run's epoch.

type eventList = []history.Event

func sec(s float64) time.Duration { return time.Duration(math.Round(s*1e6)) * time.Microsecond }

func eventAt(s float64, e history.Event) history.Event { return e.When(sec(s)) }

// A testRun is a plan and its record.
type testRun struct {
	*plan.Plan
	history.History
}

// newRun returns a run of three nodes and two clients with these events. Its load lasts from 10 to 30 s. The election
// timeout is 1 s, so a busy machine may be 5 s late. Operations time out after 2 s.
func newRun(events ...history.Event) *testRun {
	x := &testRun{Plan: &plan.Plan{}}
	x.Options.Duration = sec(20)
	x.Options.FailureTimeout = sec(1)
	x.Options.OpTimeout = sec(2)
	x.Setting.Duration = sec(20)
	x.Setting.ElectionTimeout = sec(1)
	x.Options.Links = "auto"
	x.Bounds.Settle = sec(10)
	x.Bounds.Final = sec(2)
	x.Setting.Nodes = []string{"n1", "n2", "n3"}
	x.Setting.Clients = []string{"c1", "c2"}
	x.Setting.Revisions = reckon.GlobalRevisions
	for _, name := range x.Setting.Nodes {
		x.Members = append(x.Members, reckon.Member{Name: name})
	}
	for _, name := range slices.Concat(x.Setting.Nodes, x.Setting.Clients) {
		x.Plan.Hosts = append(x.Plan.Hosts, plan.Host{Name: name})
	}
	for name, at := range map[history.PhaseName]float64{
		"probe": 1, "start": 3, "ready": 4, "preload": 5, "load": 10, "drain": 30, "settle": 32, "final": 40,
		"collect": 42,
	} {
		x.add(at, history.NewPhase(name))
	}
	x.add(0, history.NewBuild(time.Date(2000, 6, 1, 0, 0, 0, 0, time.UTC)))
	x.add(39, history.NewServing("n1", 3))
	x.add(45, history.NewDone(history.Counts{}))
	x.Events = append(x.Events, events...)
	return x
}

func (tr *testRun) add(at float64, e history.Event) { tr.Events = append(tr.Events, eventAt(at, e)) }

// event returns the first event of the kind and subject.
func (tr *testRun) event(kind history.EventKind, subject string) *history.Event {
	return &tr.Events[slices.IndexFunc(tr.Events,
		func(e history.Event) bool { return e.Kind == kind && e.Subject == subject })]
}

func (tr *testRun) remove(kind history.EventKind) {
	tr.Events = slices.DeleteFunc(tr.Events, func(e history.Event) bool { return e.Kind == kind })
}

// use makes w a workload of the plan.
func (tr *testRun) use(w reckon.Workload) {
	tr.Workloads = slices.Grow(tr.Workloads, 1)[:len(tr.Workloads)+1]
	tr.Workloads[len(tr.Workloads)-1].Value = w
}

func (tr *testRun) validator() *validator {
	tr.Events = byTime(tr.Events)
	return newValidator(tr.Plan, &tr.History)
}

// expectDefects checks the violations of r. want has a part of the text of each, separated by "|".
func expectDefects(t *testing.T, name string, r *validator, want string) {
	t.Helper()
	parts := strings.FieldsFunc(want, func(c rune) bool { return c == '|' })
	missing := func(part string) bool {
		return !slices.ContainsFunc(r.violations, func(d Defect) bool { return strings.Contains(d.String(), part) })
	}
	assert.Len(t, r.violations, len(parts), name)
	assert.False(t, slices.ContainsFunc(parts, missing), "%s: got %q, want %q", name, r.violations, parts)
}

// expectCheck runs the check on tr. See expectDefects for want.
func (tr *testRun) expectCheck(t *testing.T, name string, check func(*validator), want string) {
	t.Helper()
	r := tr.validator()
	check(r)
	expectDefects(t, name, r, want)
}

// An editCase changes a valid run. See expectDefects for want.
type editCase struct {
	name string
	edit func(*testRun)
	want string
}

// expectEdits checks that the valid run has no defect, and that each edit of it has the expected ones.
func expectEdits(t *testing.T, check func(*validator), valid func() *testRun, cases []editCase) {
	t.Helper()
	valid().expectCheck(t, "unchanged", check, "")
	for _, tc := range cases {
		x := valid()
		tc.edit(x)
		x.expectCheck(t, tc.name, check, tc.want)
	}
}

func adding(at float64, e history.Event) func(*testRun) { return func(x *testRun) { x.add(at, e) } }

func removing(kind history.EventKind) func(*testRun) { return func(x *testRun) { x.remove(kind) } }

func moving(kind history.EventKind, subject string, to float64) func(*testRun) {
	return func(x *testRun) { x.event(kind, subject).At = sec(to) }
}

func setting(kind history.EventKind, subject, field string, v float64) func(*testRun) {
	return func(x *testRun) { x.event(kind, subject).Data[field] = v }
}

func together(edits ...func(*testRun)) func(*testRun) {
	return func(x *testRun) {
		for _, edit := range edits {
			edit(x)
		}
	}
}

func simulate(x *testRun) { x.Simulated = true }

func useClientProgram(x *testRun) { x.Options.ClientCmd = "client" }

// expectPart checks that got contains want, and is empty if want is.
func expectPart(t *testing.T, of any, got, want string) {
	t.Helper()
	assert.Contains(t, got, want, "%+v", of)
	assert.False(t, want == "" && got != "", "%+v: got %q, want %q", of, got, want)
}

// frontServers is a workload whose load goes to servers in front of the members.
type frontServers struct {
	fixedLoad
	worker.Frontend
}

var _ worker.Frontend = (*frontServers)(nil)

func (frontServers) TargetFor(string) string { return "" }

func useFronts(x *testRun) { x.use(frontServers{}) }

// fixedLoad is a workload whose first client sends these operations.
type fixedLoad []reckon.Op

func (l fixedLoad) Ops(_ reckon.Setting, client int, _ *rand.Rand) iter.Seq[reckon.Op] {
	if client > 0 {
		l = nil
	}
	return slices.Values(l)
}

func (fixedLoad) Checks(reckon.Setting) []reckon.Check { return nil }
