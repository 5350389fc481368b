package figure

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

var briefScene = resultstest.Scene{Ops: 300, Duration: 30 * time.Second, Seed: 1}

func TestEveryFigureOfASimulatedRunSaysSo(t *testing.T) {
	for _, backend := range []string{results.Simulated, "userspace"} {
		h, info := briefScene.Run()
		info.Backend = backend
		all := All(h, summary.Of(h, info, resultstest.Checks), info)
		if len(all) < 4 {
			t.Fatalf("got %d figures, want at least 4", len(all))
		}
		for _, f := range all {
			got := strings.Contains(string(f.SVG(canvas.Column)), ">Simulated.<")
			if want := backend == results.Simulated; got != want {
				t.Errorf("%s with the backend %s: says that it is simulated: %v, want %v", f.Name, backend, got, want)
			}
		}
	}
}

func TestOverviewShowsTheCrashThatEndedTheLoad(t *testing.T) {
	const earlyEnd = "The load ended after 30.0 s of the planned 60 s."
	for _, tc := range []struct {
		planned, crash time.Duration // the load lasts 30 s
		want           []string
	}{
		{time.Minute, 29990 * time.Millisecond, []string{"n2 crashed", earlyEnd}},
		{30 * time.Second, 5 * time.Second, []string{"n2 crashed"}},
		{30 * time.Second, 33 * time.Second, nil},
	} {
		h, info := briefScene.Run()
		info.Duration = tc.planned
		h.Events = append(h.Events, history.Event{Kind: history.Ended, Subject: "n2", At: resultstest.LoadAt + tc.crash})
		svg := string(All(h, summary.Of(h, info, resultstest.Checks), info)[0].SVG(canvas.Page))
		for _, text := range []string{"n2 crashed", earlyEnd} {
			if got, want := strings.Contains(svg, ">"+text+"<"), slices.Contains(tc.want, text); got != want {
				t.Errorf("a crash at %v of %v: has %q: %v, want %v", tc.crash, tc.planned, text, got, want)
			}
		}
	}
}
