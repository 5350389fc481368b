package figure

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// p99At returns what the line of the p99 shows at that second, or NaN where it is broken.
func p99At(t *testing.T, v *view, second float64) float64 {
	t.Helper()
	windows, missing, _, _ := v.latencySamples()
	_, p99 := v.latencyLines(windows, missing)
	i, ok := v.quantiles.Index(second)
	if !ok {
		t.Fatalf("no window at %v s", second)
	}
	return p99.Values[i]
}

func TestThePercentileRisesWithASecondFault(t *testing.T) {
	for _, at := range []time.Duration{23000, 23300, 23550, 23900} {
		from := resultstest.LoadAt + at*time.Millisecond
		to := resultstest.LoadAt + 26*time.Second
		h, info := killedLeader.Run()
		info.Planned = append(info.Planned, summary.Planned{Fault: "pause"})
		h.Events = append(h.Events, history.NewInjected(history.Injection{Number: 1, Fault: "pause"}).When(from),
			history.NewHealed(1, "pause").When(to))
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
		for i, o := range h.Ops {
			if o.Return >= from && o.Return < to {
				h.Ops[i].Return = to
			}
		}
		v := viewOf(h, info)
		before := p99At(t, v, v.Since(from)-0.01)
		after := p99At(t, v, v.Since(from)+0.01)
		assert.LessOrEqual(t, before, 500.0, "fault at %d ms: want a rise to 2 s", at)
		assert.GreaterOrEqual(t, after, 2000.0, "fault at %d ms: want a rise to 2 s", at)
	}
}

func TestADyingStoreNeverLooksFaster(t *testing.T) {
	h, info := killedLeader.Run()
	info.Warmup = 3 * time.Second
	for i, o := range h.Ops {
		if due := o.Due - resultstest.LoadAt; due > 15*time.Second && (i%10 > 0 || due > 25*time.Second) {
			h.Ops[i].Outcome = history.Failed
		} else if due > 20*time.Second {
			h.Ops[i].Return += 900 * time.Millisecond
		} else if due > 15*time.Second {
			h.Ops[i].Return = o.Due + time.Millisecond
		}
	}
	v := viewOf(h, info)
	slow, silent := p99At(t, v, 22), p99At(t, v, 28)
	assert.True(t, slow > 900,
		"got a p99 of %v ms with few slow answers, and %v ms with none; want only the first", slow, silent)
	assert.True(t, math.IsNaN(silent),
		"got a p99 of %v ms with few slow answers, and %v ms with none; want only the first", slow, silent)
	healthy, dead := p99At(t, v, 5), p99At(t, v, 18)
	assert.False(t, math.IsNaN(healthy),
		"got a p99 of %v ms, and %v ms with nine in ten unanswered; want only the first", healthy, dead)
	assert.True(t, math.IsNaN(dead),
		"got a p99 of %v ms, and %v ms with nine in ten unanswered; want only the first", healthy, dead)
	svg := string(v.overview().SVG(canvas.Page))
	for _, want := range []string{">≥15.0 s<", ">warm-up<"} {
		if !strings.Contains(svg, want) {
			t.Errorf("the overview lacks %q", want)
		}
	}
}
