package simulate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/show/scorecard"
)

func TestSetupStatesTheConditions(t *testing.T) {
	t.Parallel()
	const clean, plain = "etcd simple uniform none", "3 nodes, links 20.0 ms one way, 100 ops/s, duration 2s"
	const cubic, keepalive = "congestion-control cubic", "client-keepalive"
	for _, tc := range []struct {
		args, flags string
		want        []string
		never       string
		lossOrRate  bool
	}{
		{clean, "", []string{plain}, "2s,", false},
		{clean, "write-ratio=0.5 op-timeout=5000ms client-ready=9s congestion-control=host", []string{plain}, "2s,", false},
		{
			"etcd simple uniform slow-disk",
			"write-ratio=0.05 key-distribution=zipfian arrival-process=poisson fault-target=all disk-delay=3ms",
			[]string{
				"write-ratio 0.05", "key-distribution zipfian", "arrival-process poisson", "fault-target all", "disk-delay 3ms",
			},
			cubic, false,
		},
		{clean, "payload-size=1000 number-nodes=5", []string{"5 nodes", "payload 1 kB"}, "payload-size", false},
		{clean, "link-loss=1", []string{"loss 1%", cubic}, "link-loss", true},
		{clean, "link-burst=1,50", []string{"burst", cubic}, "link-burst", true},
		{clean, "link-rate=10mbit", []string{"rate 10", cubic}, "link-rate", true},
		{clean, "host-rate=10mbit", []string{"host rate", cubic}, "host-rate", true},
		{clean, "link-jitter=2ms", []string{"jitter 2.00 ms", cubic}, "link-jitter", false},
		{"etcd simple uniform lossy", "", []string{cubic}, keepalive, true},
		{"etcd simple uniform shape", "fault-rate=10mbit fault-to=n1", []string{"fault-rate 10", cubic}, keepalive, true},
		{"etcd simple uniform partial-partition", "", []string{keepalive + " 10s"}, cubic, false},
		{"etcd simple uniform isolate", "client-keepalive=0", []string{keepalive + " 0s"}, cubic, false},
		{"etcd simple uniform leader", "", nil, keepalive, false},
		{"etcd wan uniform none", "leader=n2", []string{"leader in data centre 2, clients use all nodes"}, cubic, false},
		{"etcd wan uniform none", "wan-regions=a,b,c leader=c balance=pinned", []string{"leader in c"}, "use all", false},
		{"etcd simple lock none", "", []string{"some lock holders pause for 3.50 s"}, "leader in", false},
	} {
		_, _, s := simulated(t, tc.args, 1, append(strings.Fields(tc.flags), "duration=2s")...)
		var got string
		for _, row := range scorecard.Of(s).Rows {
			if row.Label == "setup" {
				got = row.Detail
			}
		}
		for _, want := range tc.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s %s: got %q, want %q in it", tc.args, tc.flags, got, want)
			}
		}
		assert.NotContains(t, got, tc.never, "tc.args %s, tc.flags %s", tc.args, tc.flags)
		assert.Equal(t, tc.lossOrRate, s.Setup.LossOrRateLimit, "tc.args %s, tc.flags %s", tc.args, tc.flags)
	}
}
