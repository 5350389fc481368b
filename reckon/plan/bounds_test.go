package plan

import (
	"iter"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/link"
)

// The bound on lag follows the quickest write: 91 ms of lag spoil writes of 4 ms, and do not matter
// where one takes 200 ms.
func TestLagBoundFollowsTheLinks(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name                string
		nodes               int
		near, far, election time.Duration // one way: to the nearest member, to all others
		quickest, want      time.Duration
	}{
		{"a fast network", 3, 1 * ms, 1 * ms, time.Second, 4 * ms, 50 * ms},
		{"the default", 3, 20 * ms, 20 * ms, time.Second, 80 * ms, 80 * ms},
		{"regions", 3, 0, 49 * ms, time.Second, 98 * ms, 98 * ms},
		{"far regions, by the election timeout", 5, 0, 80 * ms, time.Second, 160 * ms, 100 * ms},
		{"one server", 1, 35 * ms, 0, time.Second, 70 * ms, 70 * ms},
		{"a short election timeout", 3, 20 * ms, 20 * ms, 300 * ms, 80 * ms, 30 * ms},
	} {
		p := &Plan{Links: link.Matrix{}, Setting: reckon.Setting{Clients: []string{"c1"}}}
		p.Options.FailureTimeout = c.election
		p.Setting.Links = p.Links
		p.Setting.Nodes = []string{"n1", "n2", "n3", "n4", "n5"}[:c.nodes]
		for _, a := range p.Setting.Nodes {
			for _, b := range append(p.Setting.Nodes, "c1") {
				s := link.Shape{Delay: c.far}
				if a == "n1" && b == "c1" {
					s.Delay = c.near
				}
				if a != b {
					p.Links[link.Path{From: a, To: b}] = s
					p.Links[link.Path{From: b, To: a}] = s
				}
			}
		}
		if got := p.quickestWrite(); got != c.quickest {
			t.Errorf("%s: the quickest write takes %v, want %v", c.name, got, c.quickest)
		}
		if got := p.lagBound(); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestQuickestWriteWaitsForTheNearestMajority(t *testing.T) {
	nodes := []string{"n1", "n2", "n3", "n4", "n5"}
	for n, want := range map[int]time.Duration{1: 0, 2: 10, 3: 10, 4: 20, 5: 20} {
		p := &Plan{Links: link.Matrix{}, Setting: reckon.Setting{
			Nodes: nodes[:n], Clients: []string{"c1"}, Pinned: true, Nearest: map[string]string{"c1": "n1"},
		}}
		p.Setting.Links = p.Links
		for i, node := range nodes {
			p.Links[link.Path{From: "n1", To: node}] = link.Shape{Delay: time.Duration(10 * i)}
		}
		if got := p.quickestWrite(); got != want {
			t.Errorf("%d nodes: got %v, want %v", n, got, want)
		}
	}
}

// preloader is a workload whose clients share the preloading of its keys, with values of 1000 bytes.
type preloader struct{ shelf }

var _ reckon.Preloader = (*preloader)(nil)

func (p preloader) Preload(s reckon.Setting, _, _ int) iter.Seq[reckon.Op] {
	value := string(make([]byte, 1000))
	return func(yield func(reckon.Op) bool) {
		for range p.keys / len(s.Clients) {
			if !yield(reckon.Op{Value: value}) {
				return
			}
		}
	}
}

// slowApplication is an application that needs seven seconds more to start than a cluster.
type slowApplication struct {
	shelf
	apprecord.Workload
}

var _ apprecord.Workload = (*slowApplication)(nil)

func (slowApplication) StartTime() time.Duration { return 7 * time.Second }

func planPreloads(t *testing.T, keys ...int) *Plan {
	t.Helper()
	run := Parts{System: idle{}, Topology: star{3, 2}, Options: options(t, map[string]string{"op-timeout": "5s"})}
	for _, n := range keys {
		w := preloader{shelf{keys: n}}
		run.Workloads = append(run.Workloads, Named[reckon.Workload]{Name: "shelf", Value: w})
	}
	p, err := Of(run)
	require.NoError(t, err)
	return p
}

func TestBounds(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	rates := func(p *Plan, rates ...uint64) {
		p.Links = link.Matrix{}
		for i, rate := range rates {
			p.Links[link.Path{From: "c1", To: p.Setting.Nodes[i]}] = link.Shape{Rate: rate}
		}
	}
	dataset := func(p *Plan) { p.Use(&reckon.Prepared{Data: &reckon.Dataset{Bytes: 160 << 20}}) }
	// Each of two clients preloads 65 keys, in two batches; 130 final reads take three. The values have 1,040,000 bits.
	for _, tc := range []struct {
		name                          string
		change                        func(*Plan)
		lag                           time.Duration
		settle, ready, preload, final time.Duration
	}{
		{"default", func(*Plan) {}, 50 * ms, 50 * s, 70 * s, 72 * s, 173 * s},
		{"observed", func(p *Plan) { p.Observed = true }, 100 * ms, 50 * s, 70 * s, 72 * s, 173 * s},
		{
			"a slow member", func(p *Plan) { p.Setting.SlowestElection = 3 * s },
			50 * ms, 90 * s, 90 * s, 92 * s, 213 * s,
		},
		{
			"a client program", func(p *Plan) {
				p.Options.ClientCmd = "client"
				p.Options.ClientReady = 9 * s
			},
			50 * ms, 50 * s, 70 * s, 81 * s, 173 * s,
		},
		{"link rates", func(p *Plan) { rates(p, 0, 1_040_000, 2_080_000) }, 50 * ms, 50 * s, 70 * s, 76 * s, 173 * s},
		{
			"a host rate", func(p *Plan) { p.Options.HostRate = 1_560_000; rates(p, 0, 1_040_000) },
			50 * ms, 50 * s, 70 * s, 80 * s, 173 * s,
		},
		{"a dataset", dataset, 50 * ms, 60 * s, 80 * s, 82 * s, 193 * s},
		{
			"a dataset on a slow link", func(p *Plan) { rates(p, 1<<30); dataset(p) },
			50 * ms, 65 * s, 85 * s, 87 * s, 203 * s,
		},
	} {
		p := planPreloads(t, 130)
		tc.change(p)
		if p.Dataset() == nil {
			p.setBounds()
		}
		got := p.Bounds
		got.Preload = got.Preload.Round(s)
		want := Bounds{
			Lag: tc.lag, Late: 100 * ms, InFlight: MaxInFlight,
			Settle: tc.settle, Ready: tc.ready, Preload: tc.preload, Final: tc.final,
		}
		p.Workloads = append(p.Workloads, Named[reckon.Workload]{Value: slowApplication{}})
		assert.Equal(t, want, got, tc.name)
		assert.Equal(t, tc.ready+7*s, p.LaunchBound(), tc.name)
	}
}

func TestPreloadStallDoesNotGrowWithTheKeys(t *testing.T) {
	for keys, want := range map[int]time.Duration{128: 75 * time.Second, 10_000: 100 * time.Second} {
		p := planPreloads(t, keys)
		p.Options.ClientReady = 14 * time.Second
		p.Links = link.Matrix{{From: "c1", To: "n1"}: {Rate: 1 << 20}} // two clients' writes in flight take 4 s
		p.setBounds()
		if got := p.PreloadStall().Round(time.Second); got != want {
			t.Errorf("%d keys: got %v, want %v", keys, got, want)
		}
	}
}

func TestPreloadSize(t *testing.T) {
	for _, tc := range []struct {
		keys []int
		want int
	}{{nil, 0}, {[]int{999}, 999}, {[]int{2500}, 2500}, {[]int{2500, 10}, 2510}} {
		keys, bytes := planPreloads(t, tc.keys...).PreloadSize()
		assert.Equal(t, tc.want, keys, "%v", tc.keys)
		assert.Equal(t, int64(1000*tc.want), bytes, "%v", tc.keys)
	}
}

func TestAddressesAndNearestMembers(t *testing.T) {
	for i, want := range map[int]string{0: "10.2.0.1", 254: "10.2.0.255", 255: "10.2.1.0"} {
		if got := hostAddress(clientSubnet, i).String(); got != want {
			t.Errorf("client %d: got %s, want %s", i, got, want)
		}
	}
	got := nearestMembers(map[string]string{"c1": "n2", "c2": "n3", "c3": "n3"}, []string{"n1", "n2"})
	if want := map[string]string{"c1": "n2", "c2": "n2", "c3": "n1"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestInjectionLimit(t *testing.T) {
	for n, ok := range map[int]bool{100_000: true, 100_001: false} {
		if err := new(Plan).checkInjections(n); (err == nil) != ok {
			t.Errorf("%d injections: got %v", n, err)
		}
	}
}
