package verdict

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A queue before a limited rate may be full, whether the plan limits it or a fault does. So may a host's.
func TestFullQueues(t *testing.T) {
	paths := []results.LinkPath{
		{Path: "n1>n2", Overflow: 3}, {Path: "n2>n1", Overflow: 5}, {Path: "n1>all", Overflow: 9},
	}
	limited := link.Shape{Rate: 1e6, Loss: 0.02}
	for _, c := range []struct {
		name    string
		planned link.Matrix
		fault   link.Matrix
		want    float64
	}{
		{"no limit", nil, nil, 8},
		{"another path is limited", nil, link.Matrix{{From: "n1", To: "n3"}: limited}, 8},
		{"a fault adds latency", nil, link.Matrix{{From: "n1", To: "n2"}: {Delay: 1}}, 8},
		{"a fault limits one way", nil, link.Matrix{{From: "n1", To: "n2"}: limited}, 5},
		{"the plan limits one way, and a fault the other", link.Matrix{{From: "n2", To: "n1"}: limited}, link.Matrix{{From: "n1", To: "n2"}: limited}, 0},
	} {
		h := &history.History{Events: []history.Event{{Kind: history.Degraded, Overlay: c.fault.Layers()}}}
		r := reading{numbers.NewReading(h, numbers.Info{Links: c.planned})}
		if n := r.unplannedDrops(results.Links{Overflow: 17, Paths: paths}); n != c.want {
			t.Errorf("%s: %v packets were dropped that nobody asked to drop; want %v", c.name, n, c.want)
		}
	}
}
