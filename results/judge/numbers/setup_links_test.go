package numbers

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

func TestSetupNamesTheWorstLink(t *testing.T) {
	const ms = time.Millisecond
	both := func(a, b string, s link.Shape) link.Matrix {
		return link.Matrix{{From: a, To: b}: s, {From: b, To: a}: s}
	}
	for _, tc := range []struct {
		all  link.Shape
		own  []link.Matrix
		want string // the impairments, and the jitter
	}{
		{link.Shape{Loss: 0.01}, nil, "loss 1% 0"},
		{link.Shape{MTU: 1400}, []link.Matrix{both("n1", "n3", link.Shape{Loss: 0.05})},
			"loss 5% between island and north, mtu 1400 0"},
		{link.Shape{Loss: 0.01}, []link.Matrix{{{From: "n2", To: "n1"}: {Loss: 1}}},
			"loss 100% from south to north (the worst of 4 links) 0"},
		{link.Shape{}, []link.Matrix{both("n1", "n2", link.Shape{Rate: 2e6}), both("n1", "c1", link.Shape{Rate: 1e6})},
			"rate 1 Mbit/s between north and office (the worst of 2 links) 0"},
		{link.Shape{}, []link.Matrix{both("n1", "n2", link.Shape{Jitter: 3 * ms})},
			"jitter 3.00 ms between north and south 0"},
		{link.Shape{}, []link.Matrix{both("n1", "c2", link.Shape{Loss: 0.02})}, "loss 2% inside north 0"},
		{link.Shape{Jitter: ms}, []link.Matrix{both("n1", "n2", link.Shape{Delay: 5 * ms})}, " 1"},
	} {
		tc.all.Delay = 10 * ms
		info := Info{
			Nodes: []string{"n1", "n2", "n3"}, Links: link.Matrix{},
			Regions: map[string]string{"n1": "north", "n2": "south", "n3": "island", "c1": "office", "c2": "north"},
		}
		overlays := []link.Matrix{both("n1", "n2", tc.all), both("n1", "n3", tc.all), both("n2", "n3", tc.all),
			both("n1", "c1", tc.all), both("n1", "c2", link.Shape{Delay: ms})}
		for _, overlay := range append(overlays, tc.own...) {
			var err error
			info.Links, err = info.Links.Then(overlay)
			require.NoError(t, err)
		}
		if s := info.Setup(); fmt.Sprint(s.Impairments, " ", s.LinkJitter) != tc.want {
			t.Errorf("got %q and a jitter of %v, want %q", s.Impairments, s.LinkJitter, tc.want)
		}
	}
}
