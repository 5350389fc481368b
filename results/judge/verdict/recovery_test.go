package verdict

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// decide judges a complete record with the events. It is interrupted, so that it needs no load.
func decide(s *results.Summary, events ...history.Event) {
	h := &history.History{Events: append(events, history.NewInterrupted(""), history.NewPhase("done"))}
	Decide(s, numbers.NewReading(h, numbers.Info{LagBound: 100 * time.Millisecond}))
}

func TestFailedRecoveryNeedsASoundRun(t *testing.T) {
	var sound, lagging results.Summary
	lagging.Load.Lag = &results.Lateness{P99: 200e3}
	unhealed := results.Summary{Injections: []results.Injection{{InEffect: new(1.0), Missed: "heal: stuck"}}}
	uninjected := results.Summary{Injections: []results.Injection{{Missed: "no leader found"}}}
	crash := []history.Event{history.NewEnded("n1", "panic")}
	const invalid, inconclusive = results.StatusInvalid, results.StatusInconclusive
	for name, c := range map[string]struct {
		run    results.Summary
		failed []string
		events []history.Event
		want   results.Status
	}{
		"application":                   {sound, []string{"app-recovers"}, nil, invalid},
		"application, lag":              {lagging, []string{"app app-recovers"}, nil, inconclusive},
		"application, failed heal":      {unhealed, []string{"app-recovers"}, nil, inconclusive},
		"application, failed injection": {uninjected, []string{"app-recovers"}, nil, invalid},
		"store":                         {sound, []string{"recovers"}, nil, invalid},
		"store, lag":                    {lagging, []string{"recovers"}, nil, inconclusive},
		"crash, lag":                    {lagging, []string{"recovers"}, crash, invalid},
		"lost writes, lag":              {lagging, []string{"recovers", "durable"}, nil, invalid},
		"lost writes, failed heal":      {unhealed, []string{"durable"}, nil, invalid},
	} {
		for _, failed := range c.failed {
			c.run.Checks = append(c.run.Checks, check.Result{Name: failed, Verdict: check.Invalid})
		}
		decide(&c.run, c.events...)
		if c.run.Verdict != c.want {
			t.Errorf("%s: %s, want %s: %s", name, c.run.Verdict, c.want, c.run.Reason)
		}
	}
}

func TestStallWhileSettlingIsInconclusive(t *testing.T) {
	var s results.Summary
	decide(&s, history.NewPhase("settle"), history.NewNoise(nil).When(time.Second),
		history.NewUnsettled(time.Minute, "no node leads").When(time.Minute))
	assert.Equal(t, results.StatusInconclusive, s.Verdict, "%s, too busy", s.Reason)
	assert.True(t, s.TooBusy, "%s, too busy", s.Reason)
}
