package simulate

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// Besides its keep-alives, a load of leases sends a node only a few requests per second.
func TestLeasesAloneBlameNoHealthyNode(t *testing.T) {
	for _, tc := range []struct{ fault, flags, down string }{
		{"none", "", ""},
		{"none", "link-latency=200ms", ""},
		{"none", "leases=2 link-latency=200ms", ""},
		{"none", "leases=2 link-loss=10%", ""},
		{"pause", "fault-target=n2", "n2"},
		{"isolate", "fault-target=n2", "n2"},
		{"partial-partition", "leases=3 fault-at=16s fault-for=4s", "n3"}, // it is sent only keep-alives meanwhile
		{"leader", "fault-target=n3 balance=pinned number-clients=3", "n3"},
	} {
		flags := strings.Fields("duration=24s leader=n1 " + tc.flags)
		h, info, s := simulated(t, "etcd simple lease "+tc.fault, 1, flags...)
		var down []string
		for _, m := range s.Findings.Members {
			// Loss delays a few of the rare requests by seconds, which the summary marks as a possible outage.
			if m.Length > 0 || !strings.Contains(tc.flags, "link-loss") {
				down = append(down, m.Member)
			}
		}
		assert.Equal(t, results.StatusValid, s.Verdict, "%+v: got %q with the nodes %q down", tc, s.Answer, down)
		assert.Equal(t, tc.down, strings.Join(down, " "), "%+v: got %q with the nodes %q down", tc, s.Answer, down)
		for _, wrong := range resultstest.Recount(h, info, s) {
			t.Errorf("%+v: %s", tc, wrong)
		}
		for _, e := range h.Events {
			isItsKeepAlive := func(o history.Op) bool { return o.Verb == history.KeepAlive && o.Return == e.At }
			if e.Kind == history.Served && slices.ContainsFunc(h.Ops, isItsKeepAlive) {
				t.Errorf("%+v: %s is recorded as serving again by a keep-alive", tc, e.Subject)
			}
		}
	}
}
