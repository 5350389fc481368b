package plan

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestAnObservedClusterThatDoesNotRecoverIsUnknown(t *testing.T) {
	h := &reckon.History{Events: []history.Event{history.NewEnded("n1", "exit status 2")}}
	for observed, want := range map[bool]check.Verdict{false: check.Invalid, true: check.Unknown} {
		p := &Plan{Observed: observed}
		if got := p.checkRecovers(t.Context(), h); got.Verdict != want {
			t.Errorf("observed %v: got %+v, want %v", observed, got, want)
		}
	}
}

func TestOnlyASecondWaitBlamesANodeBehindLimitedLinks(t *testing.T) {
	const wait, stuck = 20 * time.Second, "n3 does not serve"
	unsettled := history.NewUnsettled(wait, stuck).Without("n3").When(wait)
	for name, tc := range map[string]struct {
		shape    link.Shape
		hostRate uint64
		advice   string // "" if the links have no limits
	}{
		"loss":            {shape: link.Shape{Loss: 0.02}, advice: "--settle-timeout"},
		"a rate":          {shape: link.Shape{Rate: 1e6}, advice: "--settle-timeout"},
		"bursts":          {shape: link.Shape{Burst: link.Burst{P: 0.1, R: 0.5}}, advice: "--settle-timeout"},
		"corruption":      {shape: link.Shape{Corrupt: 0.02}, advice: "--settle-timeout"},
		"the host's rate": {hostRate: 1e6, advice: "--settle-timeout"},
		"an MTU":          {shape: link.Shape{MTU: 1400}, advice: "MTU"},
		"only delay":      {shape: link.Shape{Delay: time.Second, Jitter: time.Millisecond}},
	} {
		p := &Plan{Links: link.Matrix{{From: "n1", To: "n3"}: tc.shape}}
		p.Options.HostRate = tc.hostRate
		expect := func(what string, want check.Verdict, events ...history.Event) {
			got := p.checkRecovers(t.Context(), &reckon.History{Events: append([]history.Event{unsettled}, events...)})
			assert.Equal(t, want, got.Verdict, "%s, %s: %v", name, what, got)
			assert.False(t, want == check.Unknown && !strings.Contains(got.Finding, tc.advice),
				"%s, %s: got %v, want %v", name, what, got, want)
		}
		if tc.advice == "" {
			expect("one wait", check.Invalid)
			continue
		}
		expect("one wait", check.Unknown)
		expect("it serves on lifted links", check.Unknown, history.NewLifted(wait, "").When(2*wait))
		expect("it stays stuck", check.Invalid, history.NewLifted(wait, stuck).When(2*wait))
		expect("a crash", check.Invalid, history.NewEnded("n3", "exit status 2").When(wait))
	}
}

func TestLiftedLinksKeepTheirDelay(t *testing.T) {
	path := link.Path{From: "n1", To: "n2"}
	kept := link.Shape{Delay: time.Second, Jitter: time.Millisecond}
	slow := kept
	slow.Loss = 0.1
	slow.Correlation.Loss = 0.5
	slow.Corrupt = 0.1
	slow.Rate = 1e6
	slow.Burst = link.Burst{P: 0.1, R: 0.5}
	slow.MTU = 1400
	if got := (&Plan{Links: link.Matrix{path: slow}}).LiftedLinks()[path]; got != kept {
		t.Errorf("got %v, want %v", got, kept)
	}
}
