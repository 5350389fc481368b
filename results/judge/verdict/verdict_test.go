package verdict

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

func TestTooBusyOnlyIfTimingIsTheOnlyDefect(t *testing.T) {
	for name, c := range map[string]struct {
		lagMicros float64
		defects   []string
		want      bool
	}{
		"on time":                  {1e3, nil, false},
		"late":                     {200e3, nil, true},
		"another defect":           {1e3, []string{"a file is missing"}, false},
		"late, and another defect": {200e3, []string{"a file is missing"}, false},
	} {
		// An interrupted run needs no load, so it has no other defects.
		h := &history.History{Events: []history.Event{{Kind: history.Interrupted}}}
		var s results.Summary
		s.Load.Lag = &results.Lateness{P99: c.lagMicros}
		Decide(&s, numbers.NewReading(h, numbers.Info{LagBound: 100 * time.Millisecond, Defects: c.defects}))
		if s.TooBusy != c.want {
			t.Errorf("%s: TooBusy is %v: %s", name, s.TooBusy, s.Reason)
		}
	}
}

func TestShutdownWithinTheLoadCountsAsFault(t *testing.T) {
	k := results.Injection{Acted: new(9.0), InEffect: new(17.0), Healed: new(17.5)}
	terminated := faultLength(k, true, 15)
	other := faultLength(k, false, 15)
	assert.Equal(t, 6.5, terminated, "a termination lasted %v s, and another fault %v s", terminated, other)
	assert.Equal(t, 0.5, other, "a termination lasted %v s, and another fault %v s", terminated, other)
}

func TestStatusFollowsFromWhoCanCauseADefect(t *testing.T) {
	store := validity.Defect{Check: validity.Leaders, Finding: "n1 and n2 both led term 3"}
	defect := validity.Defect{Check: validity.Injections, Why: "a late heal"}
	record := validity.Defect{Check: validity.Clients, Why: "an operation is missing", Record: true}
	for _, tc := range []struct {
		defects  []validity.Defect
		check    check.Verdict
		want     results.Status
		reason   string
		findings int
	}{
		{[]validity.Defect{store}, check.Valid, results.StatusUnknown, store.Finding, 1},
		{[]validity.Defect{store}, check.Unknown, results.StatusUnknown, store.Finding, 1},
		{[]validity.Defect{store}, check.Invalid, results.StatusInvalid, "Durability", 1},
		{[]validity.Defect{store, defect}, check.Valid, results.StatusInconclusive, "Inconclusive: strikes", 1},
		{[]validity.Defect{store, defect}, check.Invalid, results.StatusInvalid, "Durability", 1},
		{[]validity.Defect{record, store}, check.Invalid, results.StatusInconclusive, "Inconclusive: clients", 0},
	} {
		h := &history.History{
			Ops: []history.Op{{Client: "c1", Outcome: history.OK, Return: time.Millisecond}},
			Events: []history.Event{
				history.NewPhase("load"),
				{At: time.Second, Kind: history.Driver, Subject: "c1", Data: map[string]float64{"offered": 1}},
				history.NewPhase("done").When(time.Second),
			},
		}
		r := numbers.NewReading(h,
			numbers.Info{Duration: time.Second, Clients: []string{"c1"}, FailedChecks: tc.defects})
		s := r.Numbers()
		s.Checks = []check.Result{{Name: "durable", Verdict: tc.check}}
		Decide(&s, r)
		listsAll := len(s.Inconclusive) == len(tc.defects) && len(s.StoreFindings) == tc.findings
		assert.Equal(t, tc.want, s.Verdict, "%v, %s: %q", tc.defects, tc.check, s.Inconclusive)
		assert.True(t, strings.HasPrefix(s.Reason, tc.reason),
			"%v, %s: got %s, %q, %q; want %s, %q", tc.defects, tc.check, s.Verdict, s.Reason, s.Inconclusive, tc.want, tc.reason)
		assert.True(t, listsAll, "%v, %s: %q", tc.defects, tc.check, s.Inconclusive)
	}
}

func TestAnInconclusiveRunSaysWhyItWasCutShort(t *testing.T) {
	const why = "n3: further writes could use more than 80 % of its quota"
	h := &history.History{Events: []history.Event{
		history.NewPhase("load"), {Kind: history.Interrupted, Detail: why}, history.NewInconclusive("a driver died"),
	}}
	r := numbers.NewReading(h, numbers.Info{Duration: time.Second})
	s := r.Numbers()
	Decide(&s, r)
	assert.Equal(t, results.StatusInconclusive, s.Verdict, "want an inconclusive run that names the quota")
	assert.Contains(t, strings.Join(s.Notes, "\n"), why, "want an inconclusive run that names the quota")
}

func TestPrecedenceOfEvidence(t *testing.T) {
	one := []defect{{}}
	name := []string{"linearizable"}
	for _, tc := range []struct {
		name       string
		evidence   evidence
		want       basis
		wantStatus results.Status
	}{
		{"a violation before a defect", evidence{invalid: name, defects: one}, basisViolation, results.StatusInvalid},
		{
			"a defect of the record before a violation", evidence{invalid: name, defects: one, isIncomplete: true},
			basisDefect, results.StatusInconclusive,
		},
		{
			"a violation in a truncated record", evidence{invalid: name, isIncomplete: true, isCutShort: true},
			basisViolationInIncompleteRecord, results.StatusUnknown,
		},
		{"cut short before a finding", evidence{isCutShort: true, findings: one}, basisCutShort, results.StatusUnknown},
		{"a finding", evidence{findings: one, hasChecks: true}, basisFinding, results.StatusUnknown},
		{"no checks", evidence{}, basisNoChecks, results.StatusUnknown},
		{"an undecided check", evidence{unknown: name, hasChecks: true}, basisUndecidedCheck, results.StatusUnknown},
		{"all checks passed", evidence{hasChecks: true}, basisChecksPassed, results.StatusValid},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := tc.evidence.basis()
			assert.Equal(t, tc.want, got)
			assert.Equal(t, tc.wantStatus, got.status())
		})
	}
}
