package figure

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

var killedLeader = resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}

func viewOf(h *history.History, info summary.Info) *view {
	return newView(numbers.NewReading(h, info), summary.Of(h, info, resultstest.Checks))
}

func TestOverviewHasOneTimeAxis(t *testing.T) {
	h, info := killedLeader.Run()
	h.Passes = resultstest.Worked()
	v := viewOf(h, info)
	v.s.Injections[0].Action = &results.Action{Kind: results.Killed, Hosts: []string{"n2"}}
	f := v.overview()
	require.Len(t, f.Panels, 4, "%d panels, and labels above them", len(f.Panels))
	require.LessOrEqual(t, len(f.Faults)+len(f.Leaders), 0, "%d panels, and labels above them", len(f.Panels))
	for i, p := range f.Panels {
		x := p.Plot.X
		assert.Zero(t, x.Min, "panel %d shows %v to %v s", i, x.Min, x.Max)
		assert.Equal(t, 30.0, x.Max, "panel %d shows %v to %v s", i, x.Min, x.Max)
	}
	svg := string(f.SVG(canvas.Page))
	for _, text := range []string{
		"time since the load started (s)", "faults", "n2 killed", "outages", "latency (ms)", "nodes", "dead",
		"workers", "generated (2)", "damaged (2)", human.Length(v.s.Findings.LongestOutage().Length),
	} {
		n := strings.Count(svg, ">"+text+"</text>")
		assert.NotZero(t, n, "%q is there %d times", text, n)
		assert.False(t, n > 1 && text != "dead", "%q is there %d times", text, n)
	}
}

func TestOverviewShowsDisturbancesOnItsTimeAxis(t *testing.T) {
	v := viewOf(killedLeader.Run())
	const label = ">other work took the CPU</text>"
	if svg := string(v.overview().SVG(canvas.Page)); strings.Contains(svg, ">machine</text>") {
		t.Error("an undisturbed run has the lane of the machine")
	}
	v.s.Disturbances = []results.Disturbance{{Cause: results.DisturbedByCPU, Span: [2]float64{11.9, 17.7}}}
	svg := string(v.overview().SVG(canvas.Page))
	assert.Contains(t, svg, ">machine</text>", "the overview lacks the lane of the machine, or %s", label)
	assert.Contains(t, svg, label, "the overview lacks the lane of the machine, or %s", label)
	bars := disturbanceIntervals(v.s)
	if assert.Len(t, bars, 1, "want one from 11.9 to 17.7 s") {
		assert.Equal(t, 11.9, bars[0].from, "want one from 11.9 to 17.7 s")
		assert.Equal(t, 17.7, bars[0].to, "want one from 11.9 to 17.7 s")
	}
}

// The bars of faults are at the times of the record's own events.
func TestFaultBarsMatchTheRecord(t *testing.T) {
	h, info := killedLeader.Flaps()
	bars := viewOf(h, info).faultIntervals()
	heals := 0
	for _, e := range h.Events {
		if e.Kind != history.Healed {
			continue
		}
		heals++
		at := (e.At - resultstest.LoadAt).Seconds()
		matches := func(b interval) bool { return b.shortestLabel() == e.Subject && math.Abs(b.to-at) < 1e-3 }
		if !slices.ContainsFunc(bars, matches) {
			t.Errorf("no bar of %s ends at %v s: %v", e.Subject, at, bars)
		}
	}
	assert.GreaterOrEqual(t, heals, 5, "%d bars for %d healed faults", len(bars), heals)
	assert.Len(t, bars, heals, "%d bars for %d healed faults", len(bars), heals)
}

// A pass that finds damage is red, also one after the load.
func TestOverviewShowsDamagedPasses(t *testing.T) {
	for _, c := range []struct {
		at    time.Duration
		state string
	}{{5 * time.Second, "success"}, {5 * time.Second, "failed"}, {33 * time.Second, "failed"}} {
		h, info := killedLeader.Run()
		call := resultstest.LoadAt + c.at
		h.Passes = []history.Pass{{
			Command: "generate", Call: call - time.Second, Return: call,
			Nodes: []history.PassNode{{Node: "c1", State: "success"}},
		}, {
			Command: "verify", Call: call, Return: call + time.Second,
			Nodes: []history.PassNode{{Node: "c1", State: c.state}},
		}}
		want := 1 // the legend
		if c.state == "failed" {
			h.Passes[1].Nodes[0].Corrupted = 1
			want = 4 // also the bar, the box at the right and its legend
		}
		if got := strings.Count(string(viewOf(h, info).overview().SVG(canvas.Page)), "fill:#E02028"); got != want {
			t.Errorf("%s at %v: %d red marks, want %d", c.state, c.at, got, want)
		}
	}
}

// Every bar is drawn or counted, and none covers another.
func TestPackRows(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	names := []string{"leader", "pause", "intermittent-partial"}
	for range 200 {
		bars := make([]interval, rng.IntN(120))
		for i := range bars {
			from := 30 * rng.Float64()
			bars[i] = interval{from, from + 5*rng.Float64(), []string{names[rng.IntN(len(names))]}}
		}
		rows := packRows(bars, 30, 2)
		shown := 0
		for _, b := range slices.Concat(rows...) {
			var n int
			if _, err := fmt.Sscanf(b.labels[0], "%d more", &n); err != nil {
				n = 1
			}
			shown += n
		}
		require.LessOrEqual(t, len(rows), maxBarRows+1,
			"got %d of %d bars in %d rows: %v", shown, len(bars), len(rows), rows)
		require.Equal(t, len(bars), shown, "got %d of %d bars in %d rows: %v", shown, len(bars), len(rows), rows)
		for _, row := range rows {
			for i := 1; i < len(row); i++ {
				if row[i].from < row[i-1].to {
					t.Fatalf("%v covers %v", row[i], row[i-1])
				}
			}
		}
	}
}
