package summary

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestAStoredRunKeepsARightFailureToRecover(t *testing.T) {
	recovery := func(v check.Verdict) []check.Result { return []check.Result{{Name: "recovers", Verdict: v}} }
	for name, tc := range map[string]struct {
		edit func(*Record)
		want check.Verdict
	}{
		"on lossy links":      {func(*Record) {}, check.Invalid},
		"that it never had":   {func(r *Record) { r.Stored.Checks = recovery(check.Valid) }, check.Unknown},
		"without a summary":   {func(r *Record) { r.Stored = results.Summary{} }, check.Unknown},
		"of an older release": {func(r *Record) { r.Stored.Definitions-- }, check.Unknown},
		"behind an MTU":       {func(r *Record) { r.Plan.Links[link.Path{}] = link.Shape{MTU: 1400} }, check.Unknown},
		"that served later": {
			func(r *Record) { r.History.Events = []history.Event{history.NewLifted(time.Second, "")} }, check.Unknown,
		},
	} {
		r := Record{
			Plan:    &plan.Plan{Links: link.Matrix{{From: "n1", To: "n2"}: {Loss: 0.01}}},
			History: new(history.History),
			Stored:  results.Summary{Definitions: firstWithSecondWait, Checks: recovery(check.Invalid)},
		}
		tc.edit(&r)
		if got := r.withStoredRecovery(recovery(check.Unknown))[0].Verdict; got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
