package network

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

const (
	burstPackets = 64
	burstBytes   = 1250
	burstRate    = 8_000_000
	burstTime    = 80 * ms // 8NB/R
)

// sites is a network whose hosts are in regions.
type sites struct {
	*Network
	t       *testing.T
	regions string                // a letter for each host
	arrived map[any]time.Duration // the latest arrival of each payload
}

// A hop is a path by the numbers of its hosts.
type hop struct{ from, to int }

func newSites(t *testing.T, regions string) *sites {
	hosts := strings.Split("stuvwxyz", "")[:len(regions)]
	s := &sites{New(loop.New(1), hosts), t, regions, map[any]time.Duration{}}
	for host := range hosts {
		s.Receive(host, func(p Packet) { s.arrived[p.Payload] = s.loop.Now() })
	}
	return s
}

// limit gives the paths between regions the shared rates that the function returns for their ends.
func (s *sites) limit(rates func(from, to string) link.Shared) {
	m := link.Matrix{}
	for a, from := range strings.Split(s.regions, "") {
		for b, to := range strings.Split(s.regions, "") {
			if shared := rates(from, to); from != to {
				shared.From = from
				shared.To = to
				m[link.Path{From: s.Host(a), To: s.Host(b)}] = link.Shape{Shared: shared}
			}
		}
	}
	require.NoError(s.t, s.Apply(s.t.Context(), m))
}

func (s *sites) limitAll(rates link.Shared) { s.limit(func(_, _ string) link.Shared { return rates }) }

func (s *sites) send(payload string, packets int, hops ...hop) {
	for i := range packets {
		h := hops[i%len(hops)]
		s.Send(Packet{From: h.from, To: h.to, Size: burstBytes, Payload: payload})
	}
}

func (s *sites) expectArrivals(want map[string]time.Duration) {
	s.t.Helper()
	require.NoError(s.t, s.loop.Run(loop.Stop{}))
	for payload, at := range want {
		got, ok := s.arrived[payload]
		assert.True(s.t, ok, payload)
		assert.LessOrEqual(s.t, (got - at).Abs(), at/1000, payload)
	}
}

func TestPathsOfALinkShareItsRateAndDelayNoOthers(t *testing.T) {
	hops := []hop{{0, 2}, {1, 2}, {0, 3}, {1, 3}, {0, 4}, {1, 4}, {0, 5}, {1, 5}}
	for _, n := range []int{1, 2, 8} {
		s := newSites(t, "aabbbbc")
		s.limitAll(link.Shared{Link: burstRate})
		s.send("burst", burstPackets, hops[:n]...)
		s.send("back", 1, hop{2, 0})
		s.send("other links", 2, hop{0, 6}, hop{6, 2})
		s.send("inside", 1, hop{0, 1})
		const one = burstTime / burstPackets
		s.expectArrivals(map[string]time.Duration{"burst": burstTime, "back": one, "other links": one, "inside": 0})
	}
}

func TestUplinkHoldsBothWays(t *testing.T) {
	s := newSites(t, "aabc")
	uplinks := map[string]uint64{"a": burstRate}
	s.limit(func(from, to string) link.Shared { return link.Shared{Out: uplinks[from], In: uplinks[to]} })
	s.send("out", burstPackets, hop{0, 2}, hop{1, 3})
	s.send("in", burstPackets, hop{2, 0}, hop{3, 1})
	s.send("others", 2, hop{0, 1}, hop{2, 3})
	s.expectArrivals(map[string]time.Duration{"out": burstTime, "in": burstTime, "others": 0})
}

func TestSlowestSharedQueueDecides(t *testing.T) {
	const fast = 10 * burstRate
	for _, rates := range []link.Shared{
		{Out: burstRate, Link: fast, In: fast}, {Out: fast, Link: burstRate, In: fast},
		{Out: fast, Link: fast, In: burstRate},
	} {
		s := newSites(t, "aab")
		s.LimitHosts(fast)
		s.limitAll(rates)
		s.send("burst", burstPackets, hop{0, 2}, hop{1, 2})
		s.expectArrivals(map[string]time.Duration{"burst": burstTime})
	}
}

func TestSharedQueueDrainsAtItsNewRate(t *testing.T) {
	for rate, want := range map[uint64]time.Duration{burstRate / 2: 2 * burstTime, 2 * burstRate: burstTime / 2, 0: 0} {
		s := newSites(t, "abb")
		s.limitAll(link.Shared{Link: burstRate})
		s.send("waiting", burstPackets, hop{0, 1}, hop{0, 2})
		s.limitAll(link.Shared{Link: rate})
		s.send("later", 1, hop{0, 1})
		s.expectArrivals(map[string]time.Duration{"waiting": want, "later": want + want/burstPackets})
	}
}

func TestSharedQueueCountsItsDrops(t *testing.T) {
	const fits = 96_000 / burstBytes
	s := newSites(t, "abb")
	s.limitAll(link.Shared{Link: 1e6})
	s.send("flood", fits+5, hop{0, 1}, hop{0, 2})
	counters, _ := s.Counters(t.Context())
	if got := counters[link.Path{From: "[a]", To: "[b]"}].Overflow; got != 5 {
		t.Errorf("got %d drops, want 5", got)
	}
}

func TestSharedRateKeepsOrderDespiteJitter(t *testing.T) {
	there := link.Path{From: "s", To: "t"}
	share := func(s link.Shape) link.Matrix {
		return link.Matrix{there: s}.ShareRates(map[string]string{"s": "a", "t": "b"})
	}
	jitter := link.Shape{Delay: 30 * ms, Jitter: 20 * ms}
	rate := link.Shape{Rate: burstRate}
	for name, tc := range map[string]struct{ baseline, overlay link.Matrix }{
		"both on the link": {share(link.Shape{Delay: 30 * ms, Jitter: 20 * ms, Rate: burstRate}), nil},
		"a fault's jitter": {share(rate), share(jitter)},
		"a fault's rate":   {share(jitter), share(rate)},
	} {
		s := newSites(t, "ab")
		links, err := tc.baseline.Then(tc.overlay)
		require.NoError(t, err)
		require.NoError(t, s.Apply(t.Context(), links))
		var order []int
		s.Receive(1, func(p Packet) { order = append(order, p.Payload.(int)) })
		for i := range burstPackets {
			s.Send(Packet{From: 0, To: 1, Size: burstBytes, Payload: i})
		}
		require.NoError(t, s.loop.Run(loop.Stop{}))
		if len(order) != burstPackets {
			t.Errorf("%s: got %d packets, want %d", name, len(order), burstPackets)
		}
		if !slices.IsSorted(order) {
			t.Errorf("%s: got the packets %v, want them in order", name, order)
		}
		if got, want := links[there].String(), "30ms ±20ms, shared rate 8 Mbit/s"; got != want {
			t.Errorf("%s: got the shape %q, want %q", name, got, want)
		}
	}
}
