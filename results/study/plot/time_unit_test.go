package plot

import (
	"math"
	"strconv"
	"testing"

	"gonum.org/v1/plot"
)

// checkTicks expects that each labelled tick shows its value divided by perUnit.
func checkTicks(t *testing.T, name string, a plot.Axis, perUnit float64) {
	t.Helper()
	labelled := 0
	for _, tick := range a.Tick.Marker.Ticks(a.Min, a.Max) {
		if shown, err := strconv.ParseFloat(tick.Label, 64); err == nil {
			labelled++
			if math.Abs(shown*perUnit-tick.Value) > 1e-6*tick.Value {
				t.Errorf("%s: got the label %s at %v, want %v", name, tick.Label, tick.Value, tick.Value/perUnit)
			}
		}
	}
	if labelled < 2 {
		t.Errorf("%s: got %d labelled ticks, want at least 2", name, labelled)
	}
}

func TestAxisHasTheUnitOfItsLabel(t *testing.T) {
	for _, tc := range []struct {
		millis         float64
		given, further string
		want           string // the label, unless one is given
		perUnit        float64
	}{
		{800, "", "", "p99 latency (ms)", 1},
		{1500, "", "", "p99 latency (s)", 1e3},
		{200e3, "", "", "p99 latency (s)", 1e3},
		{1500, "", "--log-y", "p99 latency (s)", 1e3},
		{1500, "", "--y-limits=0:3000", "p99 latency (s)", 1e3},
		{1500, "", "--y-limits=0:1000", "p99 latency (ms)", 1},
		{1500, "Outage (s)", "", "", 1e3},
		{1500, "Outage (s)", "--y-limits=0:3000", "", 1e3},
		{300, "Outage [s]", "", "", 1e3},
		{1500, "Outage (s, log scale)", "--log-y", "", 1e3},
		{1500, "Outage in seconds", "", "", 1e3},
		{1500, "Outage / s", "", "", 1e3},
		{1500, "Seconds", "", "", 1e3},
		{200e3, "Outage (min)", "", "", 60e3},
		{2, "Latency (µs)", "", "", 1e-3},
		{1500, "Latency (ms)", "", "", 1},
		{1500, "Latency (min, median, max)", "", "", 1},
		{1500, "Latency at 5 ops/s", "", "", 1},
	} {
		runs := sweepRuns("leader", "pause")
		runs[0].Values["p99"] = tc.millis
		runs[1].Values["p99"] = tc.millis / 2
		s := sheetWith(t, runs, "--panel=p99", "--y-label="+tc.given, tc.further)
		name := tc.given + " " + tc.further + " " + decimal(tc.millis)
		if got, want := s.chart.Panels[0].Y, tc.given+tc.want; got != want {
			t.Errorf("%s: got the label %q, want %q", name, got, want)
		}
		checkTicks(t, name, s.chart.Panels[0].Plot.Y, tc.perUnit)
		if got, want := cells(s.tables[""], "median")[0], decimal(tc.millis); got != want {
			t.Errorf("%s: got %s in the table, want %s", name, got, want)
		}
	}
}

func TestOnlyAxesOfTimeAreConverted(t *testing.T) {
	recorded := realRuns(t, recordedRelease)
	yOf := func(args ...string) plot.Axis { return sheetWith(t, recorded, args...).chart.Panels[0].Plot.Y }
	xOf := func(args ...string) plot.Axis { return sheetWith(t, recorded, args...).chart.Panels[0].Plot.X }
	checkTicks(t, "latency over time", yOf("--x=time", "--panel=p99", "--y-label=p99 (s)"), 1e3)
	checkTicks(t, "goodput", yOf("--x=time", "--panel=goodput", "--y-label=Operation(s)"), 1)
	checkTicks(t, "time", xOf("--x=time", "--panel=goodput", "--x-label=Time (min)"), 60)
	checkTicks(t, "cdf", xOf("--panel=cdf", "--x-label=Latency (s)"), 1e3)
	flag := sheetWith(t, runs(t), "--panel=ttr", "--x=failure-timeout", "--x-label=Timeout (s)", "--x-limits=0:2000")
	checkTicks(t, "a flag", flag.chart.Panels[0].Plot.X, 1e3)
}
