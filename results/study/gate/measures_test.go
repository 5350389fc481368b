package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

func TestDefaultGate(t *testing.T) {
	slower := func(factor float64) func(*settings) { return func(s *settings) { s.timeout = factor } }
	given := func(s *settings) { s.request.MinChangeGiven = true }
	unchanged := func(*settings) {}
	for _, tc := range []struct {
		name, loop    string
		always, night func(*settings)
		want          results.Status
		says          string
	}{
		{"gaps are no outages", "uniform", unchanged, unchanged, results.StatusValid, "outage none, now none"},
		{"nor if they are starved", "uniform", unchanged, starve, results.StatusValid, "Same as"},
		{"nor for part outage", "uniform", limits("part outage < 5s"), unchanged, results.StatusValid, "any part none"},
		{"outages count", "uniform", unchanged, slower(2), results.StatusInvalid, "outage none, now 2."},
		{"a named measure keeps its gaps", "uniform", gating("outage"), unchanged, results.StatusInvalid, "now 5"},
		{"an unchanged closed loop", "closed", unchanged, unchanged, results.StatusValid, "throughput 200/s"},
		{"half the throughput", "closed", unchanged, slower(2), results.StatusInvalid, "throughput 200/s, now 100/s"},
		{"5 % less", "closed", unchanged, slower(1.05), results.StatusValid, "below the minimum change"},
		{"5 % less with --min-change", "closed", given, slower(1.05), results.StatusInvalid, "/s: worse"},
		{"5 % less of a named one", "closed", gating("throughput"), slower(1.05), results.StatusInvalid, "/s: worse"},
		{"another measure is named", "closed", gating("p99"), slower(2), results.StatusValid, "Same as"},
	} {
		w := &nightly{TB: t, seed: 1}
		usual := func(n int, s *settings) {
			s.loop = tc.loop
			s.rates = "200"
			s.repeats = 5
			s.noise = 0.001
			s.request.MinChange = 0.01
			s.seed = 2 * uint64(n) // an odd seed doubles the gaps
			tc.always(s)
		}
		for range goodNights {
			w.next(usual)
		}
		x := w.next(func(n int, s *settings) { usual(n, s); s.seed++; tc.night(s) })
		says := x.Baseline.Headline()
		for _, c := range x.Baseline.Changes {
			if strings.HasSuffix(c.Configuration, " none") {
				says += "\n" + c.Summary()
			}
		}
		got := x.Worst()
		assert.Equal(t, tc.want, got, tc.name)
		assert.Contains(t, says, tc.says, tc.name)
	}
}
