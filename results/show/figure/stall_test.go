package figure

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// c2 hears of the command at 5 s only after the wait, and both work for 10 ms.
func TestLongWaitIsNotDrawnAsWork(t *testing.T) {
	const ms = time.Millisecond
	labels := map[time.Duration]string{300 * ms: "longest stall 200 ms", 9100 * ms: "longest stall 9.00 s"}
	for wait, label := range labels {
		h, info := killedLeader.Run()
		call := resultstest.LoadAt + 5*time.Second
		h.Passes = []history.Pass{{
			Command: "generate", Stage: "load", Outcome: history.OK, Call: call, Return: call + wait + 60*ms,
			Stood: wait - 100*ms, Nodes: []history.PassNode{
				{Node: "c1", State: "success", Started: call + 50*ms, Worked: 10 * ms, Completed: call + 100*ms},
				{Node: "c2", State: "success", Started: call + wait, Worked: 10 * ms, Completed: call + wait + 50*ms},
			},
		}}
		v := viewOf(h, info)
		isLong := wait > time.Second
		wantFrom := 5.0
		if isLong {
			wantFrom += wait.Seconds()
		}
		parts, _ := v.passParts(check.PassOutcomeOf(h), []string{"c1", "c2"})
		got := parts[1].active().From
		assert.InDelta(t, wantFrom, got, 1e-6, "after %v: want the bar of c2 from %v s", wait, wantFrom)
		assert.False(t, hasLongWait(parts[0]),
			"after %v: got the parts %+v, want the bar of c2 from %v s", wait, parts, wantFrom)
		if got := v.longestStall().From; math.Abs(got-5.1) > 1e-6 {
			t.Errorf("after %v: got a stall from %v s, want from 5.1 s", wait, got)
		}
		for _, f := range []*canvas.Figure{v.overview(), v.passes()} {
			svg := string(f.SVG(canvas.Page))
			if !strings.Contains(svg, ">"+label+"<") || strings.Contains(svg, ">"+waitName+"<") != isLong {
				t.Errorf("%s after %v: want %q, and a legend for waits: %v", f.Name, wait, label, isLong)
			}
		}
	}
}

func TestWaitAfterTheWorkShortensTheBar(t *testing.T) {
	p := passPart{from: 1, to: 9, waits: []canvas.Span{{From: 1, To: 3}, {From: 4, To: 9}}}
	if got := p.active(); !slices.Equal([]float64{got.From, got.To}, []float64{3, 4}) {
		t.Errorf("got %v, want 3 to 4", got)
	}
}

func TestStallPastTheLoadIsOpen(t *testing.T) {
	for length, want := range map[time.Duration]bool{time.Second: false, time.Minute: true} {
		h, info := killedLeader.Run()
		call := resultstest.LoadAt + 5*time.Second
		h.Passes = []history.Pass{{
			Command: "generate", Stage: "load", Outcome: history.OK, Call: call, Return: call + length, Stood: length,
			Nodes: []history.PassNode{{Node: "c1", State: "success", Completed: call + length}},
		}}
		v := viewOf(h, info)
		labelled := strings.Contains(string(v.passes().SVG(canvas.Page)), ", past the load")
		open := v.longestStall().open
		assert.Equal(t, want, open, "a stall of %v", length)
		assert.Equal(t, want, labelled, "a stall of %v", length)
	}
}
