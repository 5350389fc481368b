package plan

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A rate that is too low lengthens every wait, so a slow recovery would pass.
func TestSharedRateIsDividedAmongTheNodesBehindIt(t *testing.T) {
	const rate = 1_200_000
	nodes := []string{"n1", "n2", "n3"}
	apart := map[string]string{"n1": "a", "n2": "b", "n3": "c", "c1": "a", "c2": "b", "c3": "c"}
	paired := map[string]string{"n1": "a", "n2": "b", "n3": "b", "c1": "a"}
	together := map[string]string{"n1": "a", "n2": "a", "n3": "a", "c1": "b"}
	for name, tc := range map[string]struct {
		regions map[string]string
		shared  link.Shared
		want    uint64
	}{
		"a link to one node":          {apart, link.Shared{Link: rate}, rate},
		"a link to two nodes":         {paired, link.Shared{Link: rate}, rate / 2},
		"a client's link to all":      {together, link.Shared{Link: rate}, rate / 3},
		"an uplink out to two nodes":  {apart, link.Shared{Out: rate}, rate / 2},
		"an uplink in to one node":    {apart, link.Shared{In: rate}, rate},
		"regions without any limit":   {apart, link.Shared{}, 0},
		"a link behind a fast uplink": {apart, link.Shared{Out: 4 * rate, Link: rate}, rate},
	} {
		s := reckon.Setting{Nodes: nodes, Links: link.Matrix{}}
		for a, from := range tc.regions {
			for b, to := range tc.regions {
				if from != to {
					shared := tc.shared.Then(link.Shared{From: from, To: to})
					s.Links[link.Path{From: a, To: b}] = link.Shape{Shared: shared}
				}
			}
		}
		if got := TimeoutsOf(s, 0).Rate; got != tc.want {
			t.Errorf("%s: got %d bit/s, want %d", name, got, tc.want)
		}
	}
}
