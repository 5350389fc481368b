package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

func TestNetworkFaultThatLastedTooLongIsADefect(t *testing.T) {
	const ms = time.Millisecond
	const from, to = 2000 * ms, 2100 * ms // so the limit is 2.3 s
	for _, tc := range []struct {
		name, fault        string
		injectedAt, healed time.Duration
		later              []numbers.Planned
		want               string
	}{
		{name: "on time", fault: "intermittent-full", injectedAt: from, healed: to},
		{name: "within the limit", fault: "intermittent-full", injectedAt: from, healed: 2299 * ms},
		{name: "a late heal", fault: "intermittent-full", injectedAt: from, healed: 2310 * ms,
			want: "instead of 0.1 s"},
		{name: "a stall after the cut", fault: "cut", injectedAt: 4460 * ms, healed: 4560 * ms, want: "lasted 2.56 s"},
		{name: "packet loss", fault: "lossy", injectedAt: from, healed: 3000 * ms, want: "lasted 1.00 s"},
		{name: "a heal that waits for the store", fault: "replace-member", injectedAt: from, healed: 3000 * ms},
		{name: "a user's fault", fault: "mine", injectedAt: from, healed: 3000 * ms},
		{
			name: "a second cut that waits for a write", fault: "constrained", injectedAt: from, healed: 3000 * ms,
			later: []numbers.Planned{{From: to - ms, To: to}},
		},
		{
			name: "other faults", fault: "cut", injectedAt: from, healed: 3000 * ms, want: "lasted 1.00 s",
			later: []numbers.Planned{{Queue: "other", From: from, To: to}, {From: to, To: 2 * to}},
		},
	} {
		h := &history.History{Events: []history.Event{
			{Kind: history.Phase, Subject: "load"},
			history.NewInjected(history.Injection{
				Fault: tc.fault, PlannedFrom: from, PlannedTo: to, Took: tc.injectedAt - from, Tries: 1,
			}).When(tc.injectedAt),
			history.NewVerified(0, history.EndInjected, "links", "cut").When(tc.injectedAt),
			history.NewHealed(0, tc.fault).When(tc.healed),
			history.NewVerified(0, history.EndHealed, "links", "probes pass").When(tc.healed),
		}}
		planned := append([]numbers.Planned{{Fault: tc.fault, From: from, To: to}}, tc.later...)
		r := numbers.NewReading(h, numbers.Info{Duration: 10 * time.Second, LateBound: 100 * ms, Planned: planned})
		k := results.Injection{
			Fault: tc.fault, Planned: [2]float64{from.Seconds(), to.Seconds()},
			Acted: new(from.Seconds()), InEffect: new(tc.injectedAt.Seconds()), Healed: new(tc.healed.Seconds()),
		}
		got := reading{r}.injectionDefects(&results.Summary{Injections: []results.Injection{k}, LoadEnd: 10})
		isWanted := func(d defect) bool { return d.tooBusy && strings.Contains(d.why, tc.want) }
		assert.Len(t, got, min(1, len(tc.want)), tc.name)
		assert.False(t, tc.want != "" && !slices.ContainsFunc(got, isWanted),
			"%s: got %+v, want %q", tc.name, got, tc.want)
	}
}
