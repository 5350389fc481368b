package verdict

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A reason is read at a glance: what a process printed is left to the check's own line.
func TestSentenceQuotesNothing(t *testing.T) {
	for detail, want := range map[string]string{
		"n1 ended by itself: panic:\n    out of luck": "n1 ended by itself: panic",
		"n1 ended by itself: was the log lost?":       "n1 ended by itself: was the log lost",
		"3 writes are missing; the first is a=1.":     "3 writes are missing; the first is a=1",
	} {
		if got := findingLine(check.Result{Detail: detail}); got != want {
			t.Errorf("%q: got %q, want %q", detail, got, want)
		}
	}
	const finding = "n1 does not serve: a read is not answered"
	e := history.NewUnsettled(0, finding+"; it last printed:\n    raft: no leader; giving up").WithFinding(finding)
	r := check.Recovers(&history.History{Events: []history.Event{e}})
	got := findingLine(r)
	assert.True(t, strings.HasSuffix(got, finding), "got %q of %q, want the output only in the latter", got, r.Detail)
	assert.True(t, strings.HasSuffix(r.Detail, "giving up"),
		"got %q of %q, want the output only in the latter", got, r.Detail)
}

func TestMostDirectViolation(t *testing.T) {
	failed := func(name string) check.Result {
		return check.Result{Name: name, Verdict: check.Invalid, Evidence: []history.Op{{Key: "k"}}}
	}
	lost := failed("uniform durable")
	wiped := failed("wiped durable")
	control := failed("replicas")
	lost.Missing = &check.Missing{Writes: 1}
	wiped.Evidence = nil
	control.NotGuaranteed = true
	wrongBranch := failed("worker-answers")
	wrongBranch.WrongBranch = true
	for want, checks := range map[string][]check.Result{
		"uniform durable":  {failed("replicas"), lost},
		"wiped durable":    {failed("replicas"), wiped},
		"uniform replicas": {failed("revisions"), failed("durable"), failed("uniform replicas")},
		"durable":          {control, failed("linearizable"), failed("durable")},
		"worker-answers":   {failed("durable"), wrongBranch},
		"read durable":     {failed("worker-answers"), failed("read durable")},
		"lost-update":      {failed("lost-update"), failed("linearizable"), failed("watch")},
		"watch":            {{Name: "replicas"}, failed("revisions"), failed("watch")},
		"lease":            {failed("lease"), failed("lock")},
	} {
		got := MostDirectViolation(checks)
		if assert.NotNil(t, got) {
			assert.Equal(t, want, got.Name)
		}
	}
	if got := MostDirectViolation([]check.Result{control}); got != nil {
		t.Errorf("only a control failed: got %v, want nil", got)
	}
}

// A failure to recover keeps its brief when it is excused.
func TestAStuckNodeIsTheReasonOfAnUnknownRun(t *testing.T) {
	for want, c := range map[string]check.Result{
		"n2 stalled.":            {Name: "lease watch", Brief: "n2 stalled"},
		"n3 renewed nothing.":    {Name: "lease", Brief: "n3 renewed nothing"},
		"Not decided: watch.":    {Name: "watch"},
		"Not decided: recovers.": {Name: "recovers", Brief: "n2 crashed"},
	} {
		if got := undecidedReason([]check.Result{c}, []string{c.Name}, false); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
