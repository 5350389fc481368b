package figure

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestUnansweredOperationsAreAboveTheAxis(t *testing.T) {
	f := viewOf(killedLeader.Run()).latency()
	y := f.Panels[0].Plot.Y
	for _, tick := range y.Tick.Marker.Ticks(y.Min, y.Max) {
		if y.Norm(tick.Value) >= bandBottom {
			t.Errorf("the tick at %v ms is beside the band", tick.Value)
		}
	}
	if !strings.Contains(string(f.SVG(canvas.Page)), ">no answer<") {
		t.Error("the band has no name")
	}
}

func TestClippedThroughputIsMarked(t *testing.T) {
	for want, v := range map[bool]*view{true: viewOf(killedLeader.Run()), false: viewOf(killedLeader.None())} {
		if got := strings.Contains(string(v.throughput().SVG(canvas.Page)), ">clipped, up to "); got != want {
			t.Errorf("a bar is marked as clipped: %v, want %v", got, want)
		}
	}
}

func TestSilentBarStatesItsVisibleLength(t *testing.T) {
	h, info := killedLeader.Run()
	for i, o := range h.Ops { // n2 is dead from 10 to 20 s
		if at := o.Due - resultstest.LoadAt; o.Via == "n2" && at > 10*time.Second && at < 28*time.Second {
			h.Ops[i].Outcome = history.Failed
		}
	}
	if svg := string(viewOf(h, info).overview().SVG(canvas.Page)); !strings.Contains(svg, "not answering for 8.") {
		t.Error("the bar from 20 to 28 s does not say 8 s")
	}
}

func TestSilentBarSaysIfOnlyWritesFailed(t *testing.T) {
	for _, readsFail := range []bool{false, true} {
		h, info := killedLeader.None()
		info.LocalReads = true
		for i, o := range h.Ops {
			at := o.Due - resultstest.LoadAt
			if o.Via == "n2" && at > 10*time.Second && at < 28*time.Second && (readsFail || o.Kind == history.Write) {
				h.Ops[i].Outcome = history.Failed
			}
		}
		svg := string(viewOf(h, info).overview().SVG(canvas.Page))
		if got := strings.Contains(svg, "not answering writes for"); got == readsFail {
			t.Errorf("reads fail: %t; got a bar of only writes: %t", readsFail, got)
		}
	}
}
