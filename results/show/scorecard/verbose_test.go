package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestANodeHasNoOutageOfReadsWithoutReads(t *testing.T) {
	for _, tc := range []struct {
		kind  string
		reads *results.Gap
		rows  int
	}{{"reads", nil, 0}, {"reads", &results.Gap{}, 1}, {"writes", nil, 1}, {"", nil, 1}} {
		var s results.Summary
		s.Outages.Reads = tc.reads
		s.Findings.Outages = []results.Downtime{{Scope: results.OfMember, Of: "n1", Kind: tc.kind, Length: 3000}}
		if got := nodeOutageRows(run{Summary: &s}); len(got) != tc.rows {
			t.Errorf("%+v: got the rows %v", tc, got)
		}
	}
}

func TestErrorsSayHowLongTheyTook(t *testing.T) {
	for want, took := range map[string]*results.TimeRange{
		"timeout":                         nil,
		"timeout, after 7.00 s":           {Min: 7000, Max: 7001},
		"timeout, after 120 ms to 7.00 s": {Min: 120, Max: 7001},
	} {
		s := results.Summary{Errors: []results.ErrorCount{{Text: "timeout", Took: took}}}
		if got := errorRows(run{Summary: &s})[0].Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
