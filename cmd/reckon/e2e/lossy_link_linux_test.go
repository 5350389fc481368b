package e2e_test

import (
	"strings"
	"testing"
)

// The client is in the north. Each request to a leader on the island crosses the lossy link, and a leader in the south
// reaches the client and a majority without it. A fifth of the round trips lose a packet, so the p90 shows the link. The
// p99 of so short a run would show a single stall of the machine too.
func TestALeaderBehindTheLossyLinkIsSlower(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const pairs = "from,to,rtt,loss;north,south,40,0;north,island,40,10;south,island,40,0"
	p90 := map[string]float64{}
	for _, leader := range []string{"island", "south"} {
		_, s := validRun(t, nil, strings.Fields("etcd wan uniform none --duration 8s --rate 40 --max-key 9 "+
			"--failure-timeout 3s --client-regions north --balance leader --wan-matrix "+pairs+" --leader "+leader))
		p90[leader] = s.Latency.All.P90
		lost := 0.
		for _, p := range s.Links.Paths {
			lost += p.Lost
			isLossy := strings.Contains(p.Path, "n3") && !strings.Contains(p.Path, "n2")
			if !isLossy && p.Lost > 0 {
				t.Errorf("leader in %s: %s lost %v of %v packets, want none", leader, p.Path, p.Lost, p.Packets)
			}
		}
		if lost == 0 {
			t.Errorf("leader in %s: no path lost a packet", leader)
		}
	}
	t.Log(p90)
	if p90["island"] <= p90["south"] {
		t.Errorf("got a p90 of %v ms, want a higher one on the island", p90)
	}
}
