package plot

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

func TestDefaultFiguresSuitTheRuns(t *testing.T) {
	const latency, recovery = "p50 p99 goodput", "ttr; outage; good during"
	for _, tc := range []struct {
		fault, arrivals string
		outage          bool
		want            string
	}{
		{"none", "uniform", false, latency},
		{"none", "uniform", true, latency},
		{"none", "closed", false, "throughput; " + latency},
		{"leader", "uniform", true, recovery},
		{"leader", "closed", true, "throughput; " + recovery},
		{"slow-disk", "uniform", false, latency + "; " + recovery},
		{"slow-disk", "closed", false, "throughput; " + latency + "; " + recovery},
	} {
		run := compare.Run{Axes: map[string]string{"fault": tc.fault, "--arrival-process": tc.arrivals}}
		if tc.outage {
			run.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: 1000}}
		}
		var figures []string
		for _, s := range Defaults([]compare.Run{run}) {
			figures = append(figures, s.Panels.String())
		}
		if got := strings.Join(figures, "; "); got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
