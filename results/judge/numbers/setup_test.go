package numbers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestSetupNamesTheHostRate(t *testing.T) {
	narrow := link.Shape{MTU: 1400}
	for _, c := range []struct {
		shape      link.Shape
		rate, want string
	}{
		{link.Shape{}, "", ""},
		{link.Shape{}, "4mbit", "host rate 4mbit"},
		{narrow, "4mbit", narrow.String() + ", host rate 4mbit"},
	} {
		info := Info{
			Nodes: []string{"n1", "n2"}, Links: link.Matrix{{From: "n1", To: "n2"}: c.shape},
			ChangedFlags: map[string]string{"host-rate": c.rate},
		}
		if got := info.Setup().Impairments; got != c.want {
			t.Errorf("got %q, expected %q", got, c.want)
		}
	}
}

func TestSetupNamesTheCongestionControlWhereItDecides(t *testing.T) {
	path := link.Path{From: "n1", To: "n2"}
	for _, tc := range []struct {
		name           string
		planned, fault link.Shape
		hostRate       uint64
		want           bool
	}{
		{name: "delay", planned: link.Shape{Delay: time.Millisecond}, fault: link.Shape{Cut: true}},
		{name: "a host rate", hostRate: 1e6, want: true},
		{name: "loss", planned: link.Shape{Loss: 0.01}, want: true},
		{name: "corruption", planned: link.Shape{Corrupt: 0.05}, want: true},
		{name: "a fault corrupts", fault: link.Shape{Corrupt: 0.05}, want: true},
		{name: "a fault limits the rate", fault: link.Shape{Rate: 1e6}, want: true},
	} {
		degraded := history.Event{Kind: history.Degraded, Overlay: link.Matrix{path: tc.fault}.Layers()}
		info := Info{Links: link.Matrix{path: tc.planned}, HostRate: tc.hostRate, CongestionControl: "cubic"}
		r := NewReading(&history.History{Events: []history.Event{degraded}}, info)
		s := describeSetup(r.record, r.clusterState)
		named := s.Flags != nil
		assert.Equal(t, tc.want, s.LossOrRateLimit, "%s: want the congestion control: %v", tc.name, tc.want)
		assert.Equal(t, tc.want, named, "%s: want the congestion control: %v", tc.name, tc.want)
	}
}

// A path that delivers 3 MB/s with a round trip of 100 ms has 300 kB in flight.
func TestPeakInFlightIsRateTimesRoundTrip(t *testing.T) {
	path := link.Path{From: "n1", To: "n2"}
	info := Info{Links: link.Matrix{path: {Delay: 50 * time.Millisecond}}}
	info.Conditions.SendBuffer = 128 << 10
	h := new(history.History)
	for i, bytes := range []float64{1e3, 3e6, 1e3} {
		h.Events = append(h.Events, history.Event{
			At: time.Duration(i+1) * time.Second, Kind: link.TrafficKind, Data: map[string]float64{"span_s": 1, "n1>n2": bytes},
		})
	}
	r := NewReading(h, info)
	if got := describeSetup(r.record, r.clusterState).PeakInFlight; got != 300_000 {
		t.Errorf("got %d bytes, want 300000", got)
	}
	info.Conditions.Payload = 500_000
	r = NewReading(h, info)
	if got := describeSetup(r.record, r.clusterState).PeakInFlight; got != 500_000 {
		t.Errorf("with a larger value: got %d bytes, want its 500000", got)
	}
}
