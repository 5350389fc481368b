package summary_test

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

func TestTail(t *testing.T) {
	const lag = "Of the p99 before the fault (20.0 ms), 2.00 ms (10 %) is the load generator's lag, not the store's."
	const shared = " reckon also shares the processors with the store, and some task waited for one "
	pressure := func(percent float64) func(*results.Summary) {
		return func(s *results.Summary) { s.Host = map[string]results.Level{"psi_cpu_pct": {Mean: percent}} }
	}
	for _, c := range []struct {
		given func(*results.Summary)
		want  string
	}{
		{func(*results.Summary) {}, lag},
		{func(s *results.Summary) { s.Links.Backend = results.Simulated }, ""},
		{func(s *results.Summary) { s.Latency.Before = nil }, ""},
		{func(s *results.Summary) { s.Links.Late = &results.Lateness{P99: 1500} },
			lag + " The links add up to 1.50 ms at p99 to each packet, and a write needs at least four in a row."},
		{pressure(12), lag + shared + "12 % of the time."},
		{pressure(60), lag + shared + "60 % of the time: more than half of this p99 may be due to that, so do not quote it as the store's."},
	} {
		s := told()
		s.Latency.Before, s.Load.InP99, s.Links.Backend = &results.Quantiles{P99: 20}, new(2.0), "userspace"
		c.given(&s)
		if got := summary.Tail(s); got != c.want {
			t.Errorf("\n got %s\nwant %s", got, c.want)
		}
	}
}
