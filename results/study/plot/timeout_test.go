package plot

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestLatencyAxisMarksTheTimeout(t *testing.T) {
	for _, tc := range []struct {
		args  string
		value float64
		want  string // the axis that a line crosses
	}{
		{"--panel=p99", 4800, "y"},
		{"--panel=p99", 3000, ""},
		{"--panel=p99 --y-limits=0:4900", 4800, ""},
		{"--panel=p99 --y-limits=6000:9000", 7000, ""},
		{"--panel=ttr", 4800, ""},
		{"--panel=cdf", 4600, "x"},
		{"--panel=cdf", 3000, ""},
		{"--panel=ttr --x=p99", 4600, "x"},
	} {
		runs := sweepRuns("a --op-timeout=5s", "b --op-timeout=5s")
		runs[0].Values["p99"] = tc.value
		runs[0].Values[measure.TimeToRecover] = tc.value
		spec := specFrom(t, strings.Fields(tc.args)...)
		spec = spec.CDFOf(specOf(t, specFrom(t), "p99").Panels[0].Measures[0])
		s := firstSheet(t, runs, spec)
		got := ""
		for _, line := range shapesOf(s) {
			if !line.isLine || line.color != timeoutStyle.Color || len(line.corners) != 2 {
				continue
			}
			from := line.corners[0]
			to := line.corners[1]
			if from.X == 0 && to.X > 0 && math.Abs(from.Y.Points()-5000) < 1 {
				got += "y"
			}
			if from.Y == 0 && to.Y > 0 && math.Abs(from.X.Points()-5000) < 1 {
				got += "x"
			}
		}
		hasKey := slices.ContainsFunc(s.chart.Keys, func(k canvas.Key) bool { return k.Text == "operation timeout" })
		assert.Equal(t, tc.want, got, "%+v", tc)
		assert.Equal(t, tc.want != "", hasKey, "%+v", tc)
	}
}

func TestLatencyOverTimeMarksTheTimeout(t *testing.T) {
	runs := twoSystems(t)[:1]
	runs[0].Axes["--op-timeout"] = "1ms"
	for panel, want := range map[string]bool{"p99": true, "goodput": false} {
		caption := sheetWith(t, runs, "--x=time", "--panel="+panel).caption()
		if strings.Contains(caption, "operation timeout of 1.00 ms") != want {
			t.Errorf("%s: got %q, want the timeout: %t", panel, caption, want)
		}
	}
}
