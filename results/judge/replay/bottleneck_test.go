package replay

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

var n1n2, n1n3 = link.Path{From: "n1", To: "n2"}, link.Path{From: "n1", To: "n3"}

// A record is a load of 30 s on links of 20 ms, which is sampled every second. Writes take 100 ms.
type record struct {
	rate, hostRate uint64
	events         []history.Event
	phases         []Phase // by default, the thirds of the load
	// These return what was sampled at the end of second s.
	delivered func(s int) map[link.Path]float64
	sockets   func(s int) map[link.Path]link.Sockets
}

func second(s float64) time.Duration { return time.Duration((5 + s) * float64(time.Second)) }

func (r record) find() results.Bottlenecks {
	events := append([]history.Event{history.NewPhase("load").When(second(0))}, r.events...)
	for s := 1; s <= 30; s++ {
		at := second(float64(s))
		sample := link.TrafficReading{At: at}.Since(link.TrafficReading{At: at - time.Second}, nil)
		if r.delivered != nil {
			for path, bytes := range r.delivered(s) {
				sample.Data[path.String()] = bytes
			}
		}
		if events = append(events, sample); r.sockets != nil {
			events = append(events, link.NewBacklog(at, r.sockets(s)))
		}
	}
	slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	phases := r.phases
	if phases == nil {
		phases = []Phase{phase("before", history.SpanSeconds{From: 0, To: 10}), phase("during", history.SpanSeconds{From: 10, To: 20}), phase("after", history.SpanSeconds{From: 20, To: 30})}
	}
	shape := link.Shape{Delay: 20 * time.Millisecond, Rate: r.rate}
	links := link.Matrix{n1n2: shape, n1n2.Back(): shape, n1n3: shape, n1n3.Back(): shape}
	return ReadBottlenecks(&history.History{Events: events}, New(events, links, false), r.hostRate).
		Find(phases)
}

func phase(name string, spans ...history.SpanSeconds) Phase {
	return Phase{name, spans, func() float64 { return 100 }}
}

// impaired returns the events of a fault on a path, between two seconds.
func impaired(path link.Path, shape link.Shape, from, to float64) []history.Event {
	layers := link.Matrix{path: shape}.Layers()
	return []history.Event{
		history.NewDegraded(0, layers, "").When(second(from)), history.NewRestored(0, layers, "").When(second(to)),
	}
}

// between returns a function that gives inside for the samples between two seconds, and else outside.
func between[T any](from, to int, inside, outside T) func(int) T {
	return func(s int) T {
		if from < s && s <= to {
			return inside
		}
		return outside
	}
}

func TestBusiestLink(t *testing.T) {
	type bytes = map[link.Path]float64
	steady := between(0, 30, bytes{n1n2: 50e3, n1n3: 45e3}, nil)
	for _, tc := range []struct {
		name string
		record
		want string
	}{
		{"no limit", record{delivered: steady}, "<nil>"},
		{"half full", record{rate: 800e3, delivered: steady}, "&{n1>n2 before 0.5 800000 false}"},
		{"a host adds up its paths", record{hostRate: 800e3, delivered: steady}, "&{n1 before 0.95 800000 true}"},
		{"both limits", record{rate: 400e3, hostRate: 800e3, delivered: steady}, "&{n1>n2 before 1 400000 true}"},
		{
			"full in one phase", record{rate: 800e3, delivered: between(20, 30, bytes{n1n3: 90e3}, bytes{n1n2: 5e3})},
			"&{n1>n3 after 0.9 800000 true}",
		},
		{
			"a burst", record{rate: 800e3, delivered: between(3, 4, bytes{n1n3: 100e3}, nil)},
			"&{n1>n3 before 0.1 800000 false}",
		},
		{
			"a limit for a part of a phase",
			record{events: impaired(n1n3, link.Shape{Rate: 400e3}, 12.5, 15.5), delivered: steady},
			"&{n1>n3 during 0.9 400000 true}",
		},
		{
			"a limit within one sample",
			record{events: impaired(n1n3, link.Shape{Rate: 8e3}, 12.2, 12.7), delivered: steady}, "<nil>",
		},
		{
			"a limit that changes",
			record{rate: 800e3, events: impaired(n1n2, link.Shape{Rate: 400e3}, 10, 12.5), delivered: steady},
			"&{n1>n2 during 0.5714 700000 false}",
		},
	} {
		if got := fmt.Sprint(tc.find().Link); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestBacklog(t *testing.T) {
	type sockets = map[link.Path]link.Sockets
	const none, during = "&{  0 0 false}", "&{n1>n2 during 5000 0.02 true}"
	waiting := sockets{n1n2: {Unsent: 5000, Segments: 100, Retransmitted: 2}}
	held := func(node string, state history.State) []history.Event {
		return []history.Event{
			history.NewHeld(0, node, state).When(second(10)), history.NewReleased(0, node, state).When(second(20)),
		}
	}
	cut := link.Shape{Cut: true}
	for _, tc := range []struct {
		name    string
		sockets func(int) sockets
		events  []history.Event
		want    string
	}{
		{"not sampled", nil, nil, "<nil>"},
		{"nothing waits", between(0, 0, waiting, nil), nil, none},
		{"one phase", between(10, 20, waiting, nil), nil, during},
		{"a moment", between(10, 14, waiting, nil), nil, none},
		{"within a round trip", between(0, 30, sockets{n1n2: {Unsent: 3000}}, nil), nil, "&{n1>n2 before 3000 0 false}"},
		{
			"a longer round trip", between(10, 20, waiting, nil),
			impaired(n1n2.Back(), link.Shape{Delay: 20 * time.Millisecond}, 10, 20), "&{n1>n2 during 5000 0.02 false}",
		},
		{
			"a fast path has more bytes", between(10, 20, sockets{n1n2: waiting[n1n2], n1n3: {Unsent: 9000}}, nil), nil,
			during,
		},
		{"cut, and just healed", between(10, 23, waiting, nil), impaired(n1n2, cut, 10, 20), none},
		{"acknowledgements are cut", between(10, 23, waiting, nil), impaired(n1n2.Back(), cut, 10, 20), none},
		{"long after a cut", between(10, 20, waiting, nil), impaired(n1n2, cut, 2, 4), during},
		{"another path is cut", between(10, 20, waiting, nil), impaired(n1n3, cut, 10, 20), during},
		{"to a paused node", between(10, 23, waiting, nil), held("n2", history.Paused), none},
		{"to a dead node", between(10, 23, waiting, nil), held("n2", history.Dead), none},
		{
			"to a node that is back", between(10, 30, waiting, nil), held("n2", history.Dead),
			"&{n1>n2 after 5000 0.02 true}",
		},
		{"another node is dead", between(10, 20, waiting, nil), held("n3", history.Dead), during},
	} {
		// In a round trip, n1>n2 delivers 4,000 bytes, and n1>n3 delivers 40,000.
		delivered := between(0, 30, map[link.Path]float64{n1n2: 100e3, n1n3: 1e6}, nil)
		r := record{events: tc.events, sockets: tc.sockets, delivered: delivered}
		if got := fmt.Sprint(r.find().Backlog); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestHealedPathCountsOnceItHasDeliveredForTwoSeconds(t *testing.T) {
	waiting := map[link.Path]link.Sockets{n1n2: {Unsent: 5000}}
	for silentUntil, want := range map[int]bool{20: true, 26: true, 27: false, 30: false} { // it needs two samples
		r := record{
			events: impaired(n1n2, link.Shape{Cut: true}, 10, 20), sockets: between(10, 30, waiting, nil),
			delivered: between(10, silentUntil, nil, map[link.Path]float64{n1n2: 1000}),
		}
		if got := r.find().Backlog.Full; got != want {
			t.Errorf("silent until %d s: got a backlog: %v, want %v", silentUntil, got, want)
		}
	}
}

// All three limits are reached for two seconds in every ten. The windows begin between two samples.
func TestRepeatedWindowsArePooled(t *testing.T) {
	for _, offset := range []float64{0, 0.1, 0.4, 0.5, 0.9} {
		windows := []history.SpanSeconds{{From: 1 + offset, To: 3 + offset}, {From: 11 + offset, To: 13 + offset}, {From: 21 + offset, To: 23 + offset}}
		share := func(s int) float64 { // of the second before s that lies in a window
			at := float64(s % 10)
			return max(0, min(at, 3+offset)-max(at-1, 1+offset))
		}
		r := record{rate: 800e3, phases: []Phase{phase("during", windows...)}}
		r.delivered = func(s int) map[link.Path]float64 { return map[link.Path]float64{n1n2: 80e3 + 20e3*share(s)} }
		r.sockets = func(s int) map[link.Path]link.Sockets {
			return map[link.Path]link.Sockets{n1n2: {Unsent: uint64(1e5 * share(s))}}
		}
		var count, sum float64
		for s := range 31 { // a slow fsync takes 200 ms, and another 1 ms
			count, sum = count+5*share(s)+100*(1-share(s)), sum+share(s)+0.1*(1-share(s))
			r.events = append(r.events, history.NewMetrics("n1", map[string]float64{
				fsyncMetric + "_count": count, fsyncMetric + "_sum": sum,
			}).When(second(float64(s))))
		}
		b := r.find()
		assert.True(t, b.Link.Full, "offset %v: want all full, and 200 ms", offset)
		assert.True(t, b.Backlog.Full, "offset %v: want all full, and 200 ms", offset)
		assert.Equal(t, 200.0, b.Disk.Fsync, "offset %v: want all full, and 200 ms", offset)
	}
}

const fsyncMetric = "etcd_disk_wal_fsync_duration_seconds"

func TestSlowestDisk(t *testing.T) {
	type fsyncs struct{ count, seconds float64 } // in one second
	healthy := fsyncs{100, 0.1}
	stalled := func(s int) fsyncs {
		if s == 20 {
			return fsyncs{50, 10}
		}
		return between(10, 20, fsyncs{}, healthy)(s)
	}
	for _, tc := range []struct {
		name string
		n2   func(int) fsyncs
		want string
	}{
		{"a little slower", between(10, 20, fsyncs{100, 0.8}, healthy), "n2 during 8 false"},
		{"slow in one phase", between(10, 20, fsyncs{20, 1}, healthy), "n2 during 50 true"},
		{"slow for most of a phase", between(13, 20, fsyncs{5, 1}, healthy), "n2 during 200 true"},
		{"slow for a moment", between(3, 5, fsyncs{5, 1}, healthy), "n1 before 2 false"},
		{"stalled", stalled, "n2 during 200 true"},
	} {
		var r record
		for node, in := range map[string]func(int) fsyncs{"n1": between(0, 30, fsyncs{64, 0.128}, fsyncs{}), "n2": tc.n2} {
			var sum fsyncs
			for s := range 31 {
				sum = fsyncs{sum.count + in(s).count, sum.seconds + in(s).seconds}
				sample := map[string]float64{fsyncMetric + "_count": sum.count, fsyncMetric + "_sum": sum.seconds}
				r.events = append(r.events, history.NewMetrics(node, sample).When(second(float64(s))))
			}
		}
		d := r.find().Disk
		if got := fmt.Sprint(d.Node, " ", d.Phase, " ", d.Fsync, " ", d.Full); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
	if d := (record{}).find().Disk; d != nil {
		t.Errorf("without metrics: got %v, want nil", d)
	}
}

func TestSilencedConnectionsAreNoBacklog(t *testing.T) {
	for fault, want := range map[string]float64{"drop-connections": 0, "lossy": 300} {
		r := record{
			events:    []history.Event{history.NewInjected(history.Injection{Fault: fault}).When(second(10.5))},
			phases:    []Phase{phase("during", history.SpanSeconds{From: 10, To: 12})},
			delivered: func(int) map[link.Path]float64 { return map[link.Path]float64{n1n2: 100} },
			sockets:   between(10, 12, map[link.Path]link.Sockets{n1n2: {Unsent: 300}}, nil),
		}
		if got := r.find().Backlog.Unsent; got != want {
			t.Errorf("%s: got %v unsent bytes, want %v", fault, got, want)
		}
	}
}

func TestPausedTimeIsNotTheDisks(t *testing.T) {
	sample := func(at, count, sum float64) history.Event {
		const metric = "etcd_disk_wal_fsync_duration_seconds"
		data := map[string]float64{metric + "_count": count, metric + "_sum": sum}
		return history.NewMetrics("n1", data).When(second(at))
	}
	for paused, wantFull := range map[string]bool{"n1": false, "n2": true} {
		// The first sample after the pause may come before or after the end of the fsync.
		for _, first := range []history.Event{sample(20.01, 101, 0.101), sample(20.01, 102, 10.1)} {
			r := record{events: []history.Event{
				sample(0, 0, 0), sample(9.5, 100, 0.1), first, sample(21, 110, 10.11),
				history.NewHeld(0, paused, history.Paused).When(second(10)),
				history.NewReleased(0, paused, history.Paused).When(second(20)),
			}}
			if got := r.find().Disk; got.Full != wantFull {
				t.Errorf("%s is paused: got %+v, want a slow disk: %v", paused, got, wantFull)
			}
		}
	}
}
