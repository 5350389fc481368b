package index

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

func TestAnIndexWithoutMarksHasReadings(t *testing.T) {
	const stored = `{"unavailability_ms": 4000, "uncertain": ["downtime"],
		"measures": {"longest outage": null, "degraded": null, "downtime": 0, "p99": null, "p50": 12}}`
	findings := results.Findings{Outages: []results.Downtime{{Scope: results.OfClient, Length: 5000, Lasted: true}}}
	c := &Cell{State: Finished, Outcome: &Outcome{Metrics: new(Metrics), Findings: &findings}}
	require.NoError(t, json.Unmarshal([]byte(stored), c.Outcome.Metrics))
	for name, want := range map[string]string{
		"outage": "≥ 5.00 s", "outage of all clients": "≥ 4.00 s", "degraded": "unbounded", "downtime": "0 ms?",
		"p99": "no answer", "p50": "12.0 ms", "ttr": "-",
	} {
		m, err := measure.Find(name)
		require.NoError(t, err)
		if got := c.Reading(m).Text(m.Unit); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
