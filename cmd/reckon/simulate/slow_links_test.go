package simulate

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestSlowLinksAreNoOutage(t *testing.T) {
	for _, tc := range testenv.Few(1, []struct {
		fault, flags string
		down         bool
	}{
		{"kill-n", "fault-target=follower link-latency=150ms", false},
		{"none", "link-latency=300ms", false},
		{"slow-link", "fault-latency=300ms", false},
		{"slow-link", "fault-latency=300ms fault-at=0s", false},
		{"slow-link", "fault-latency=10s", true},
		{"kill-n", "fault-target=leader link-latency=150ms", true},
		{"leader", "link-latency=300ms", true},
		{"leader", "link-latency=300ms write-ratio=0", true},
		{"pause", "link-latency=300ms fault-target=all fault-at=0s fault-for=1s", true},
	}) {
		t.Run(tc.fault+" "+tc.flags, func(t *testing.T) {
			t.Parallel()
			h, info, s := simulated(t, "etcd simple uniform "+tc.fault, 1, strings.Fields("duration=15s "+tc.flags)...)
			want := "VALID  No outage"
			if tc.down {
				want = "VALID  Longest outage"
			} else if rows := rowsOf(s); strings.Contains(rows, "did not answer") {
				t.Errorf("got a note on a silent node, want none:\n%s", rows)
			}
			if !strings.HasPrefix(s.Answer, want) {
				t.Errorf("got %q, want %q", s.Answer, want)
			}
			for _, w := range resultstest.Recount(h, info, s) {
				t.Error(w)
			}
		})
	}
}
