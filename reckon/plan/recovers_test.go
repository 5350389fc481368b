package plan

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestAnObservedClusterThatDoesNotRecoverIsUnknown(t *testing.T) {
	h := &reckon.History{Events: []history.Event{history.NewEnded("n1", "exit status 2")}}
	for observed, want := range map[bool]check.Verdict{false: check.Invalid, true: check.Unknown} {
		p := &Plan{Parts: Parts{Observed: observed}}
		if got := p.checkRecovers(t.Context(), h); got.Verdict != want {
			t.Errorf("observed %v: got %+v, want %v", observed, got, want)
		}
	}
}

func TestOnlyABacklogOfItsOwnExcusesANode(t *testing.T) {
	const wait = 20 * time.Second
	toN3, lossy := link.Path{From: "n1", To: "n3"}, link.Shape{Loss: 0.02}
	for _, tc := range []struct {
		name       string
		backlogged link.Path
		shape      link.Shape
		hostRate   uint64
		notServing string
		crashed    bool
		isUnread   bool
		want       check.Verdict
	}{
		{name: "loss", backlogged: toN3, shape: lossy, notServing: "n3"},
		{name: "from the node", backlogged: toN3.Back(), shape: lossy, notServing: "n3"},
		{name: "a rate", backlogged: toN3, shape: link.Shape{Rate: 1e6}, notServing: "n3"},
		{name: "bursts", backlogged: toN3, shape: link.Shape{Burst: link.Burst{P: 0.1, R: 0.5}}, notServing: "n3"},
		{name: "corruption", backlogged: toN3, shape: link.Shape{Corrupt: 0.02}, notServing: "n3"},
		{name: "the host's rate", backlogged: toN3, hostRate: 1e6, notServing: "n3"},
		{name: "no node serves", backlogged: toN3, shape: lossy, notServing: "n1 n2 n3"},
		{name: "no leader stays", backlogged: toN3, shape: lossy},
		{name: "only delay", backlogged: toN3, shape: link.Shape{Delay: time.Second}, notServing: "n3", want: check.Invalid},
		{name: "another node", backlogged: toN3, shape: lossy, notServing: "n2", want: check.Invalid},
		{name: "one of two nodes", backlogged: toN3, shape: lossy, notServing: "n2 n3", want: check.Invalid},
		{name: "it does not read", backlogged: toN3, shape: lossy, notServing: "n3", isUnread: true, want: check.Invalid},
		{name: "a crash", backlogged: toN3, shape: lossy, notServing: "n3", crashed: true, want: check.Invalid},
	} {
		p := &Plan{Links: link.Matrix{tc.backlogged: tc.shape}}
		p.Setting.Nodes = []string{"n1", "n2", "n3"}
		p.Options.HostRate = tc.hostRate
		h := &reckon.History{Events: []history.Event{history.NewPhase("settle")}}
		for at := time.Duration(0); at < wait; at += link.WaitSampleInterval(wait) {
			sockets := map[link.Path]link.Sockets{
				tc.backlogged: {Unsent: 1e6, Segments: 50, Retransmitted: 1, IsUnread: tc.isUnread},
			}
			h.Events = append(h.Events, link.NewBacklog(at, sockets))
		}
		if tc.crashed {
			h.Events = append(h.Events, history.NewEnded("n3", "exit status 2").When(wait))
		}
		h.Events = append(h.Events, history.NewUnsettled(wait, "").Without(strings.Fields(tc.notServing)...).When(wait))
		got := p.checkRecovers(t.Context(), h)
		advises := strings.Contains(got.Detail, tc.backlogged.String()) && strings.Contains(got.Detail, "--settle-timeout")
		if got.Verdict != tc.want || advises != (tc.want == check.Unknown) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestASecondWaitDecidesWhatABacklogLeftOpen(t *testing.T) {
	const wait = 20 * time.Second
	toN3 := link.Path{From: "n1", To: "n3"}
	p := &Plan{Links: link.Matrix{toN3: {Loss: 0.02}}}
	p.Setting.Nodes = []string{"n1", "n2", "n3"}
	for missing, want := range map[string]check.Verdict{"": check.Unknown, "n3 does not serve": check.Invalid} {
		h := &reckon.History{Events: []history.Event{history.NewPhase("settle")}}
		for at := time.Duration(0); at < wait; at += link.WaitSampleInterval(wait) {
			sockets := map[link.Path]link.Sockets{toN3: {Unsent: 1e6, Segments: 50}}
			h.Events = append(h.Events, link.NewBacklog(at, sockets))
		}
		h.Events = append(h.Events, history.NewUnsettled(wait, "n3 does not serve").Without("n3").When(wait),
			history.NewLifted(toN3.String(), wait, missing).When(2*wait))
		if got := p.checkRecovers(t.Context(), h); got.Verdict != want || !strings.Contains(got.Detail, "lifted") {
			t.Errorf("missing %q: got %v, want %v", missing, got, want)
		}
	}
}

func TestLiftedLinksKeepTheirDelay(t *testing.T) {
	path, kept := link.Path{From: "n1", To: "n2"}, link.Shape{Delay: time.Second, Jitter: time.Millisecond, MTU: 1400}
	slow := kept
	slow.Loss, slow.Correlation.Loss, slow.Corrupt, slow.Rate, slow.Burst = 0.1, 0.5, 0.1, 1e6, link.Burst{P: 0.1, R: 0.5}
	if got := (&Plan{Links: link.Matrix{path: slow}}).LiftedLinks()[path]; got != kept {
		t.Errorf("got %v, want %v", got, kept)
	}
}

// A restarted etcd reads from no client until it has caught up.
func TestANodeThatDoesNotReadGetsASecondWait(t *testing.T) {
	toN3 := link.Path{From: "n1", To: "n3"}
	p := &Plan{Links: link.Matrix{toN3: {Rate: 1e6}}}
	p.Setting.Nodes = []string{"n1", "n2", "n3"}
	sample := link.NewBacklog(0, map[link.Path]link.Sockets{toN3: {Unsent: 1e5, Segments: 90, IsUnread: true}})
	if got, found := p.CatchUpPath(slices.Repeat(link.WaitSamples{sample}, 19), []string{"n3"}); !found || got != toN3 {
		t.Errorf("got %v and %v, want %v", got, found, toN3)
	}
}
