package linktest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/internal/linktest"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
)

// The fabrics pass the same check as one of their rules.
func TestSimulatedPingsHaveTheQuantilesOfTheirFile(t *testing.T) {
	ping := func(s link.Shape, n int) (trips []time.Duration) {
		l := loop.New(1)
		net := network.New(l, []string{"n1", "n2"})
		there := link.Path{From: "n1", To: "n2"}
		require.NoError(t, net.Apply(t.Context(), link.Matrix{there: s, there.Back(): s}))
		net.Receive(1, func(network.Packet) { net.Send(network.Packet{From: 1, To: 0, Size: 84}) })
		net.Receive(0, func(network.Packet) { trips = append(trips, l.Now()) })
		for range n {
			net.Send(network.Packet{From: 0, To: 1, Size: 84})
		}
		require.NoError(t, l.Run(loop.Stop{}))
		return trips
	}
	if err := linktest.CheckRoundTrips(ping, 0); err != nil {
		t.Error(err)
	}
}
