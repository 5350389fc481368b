package plots

import (
	"strconv"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/internal/plotspec"
)

func TestMinutesAreShownInSeconds(t *testing.T) {
	for _, c := range []struct {
		millis, perUnit float64
		unit            string
	}{{5e3, 1, "(ms)"}, {200e3, 1e3, "(s)"}} {
		runs := sweepRuns("leader", "pause")
		runs[0].Values["p99"] = c.millis
		runs[1].Values["p99"] = c.millis / 2
		l, err := newLayout(runs, specOf(t, plotspec.Spec{X: "fault"}, "p99"))
		if err != nil {
			t.Fatal(err)
		}
		s, err := l.newSheet(l.groups[0])
		if err != nil {
			t.Fatal(err)
		}
		label := s.chart.Panels[0].Y
		y := s.chart.Panels[0].Plot.Y
		tick := y.Tick.Marker.Ticks(y.Min, y.Max)[1]
		if shown, _ := strconv.ParseFloat(tick.Label, 64); shown*c.perUnit != tick.Value || !strings.HasSuffix(label, c.unit) {
			t.Errorf("%v ms: got the tick %v on %q, want the unit %s", c.millis, tick, label, c.unit)
		}
	}
}
