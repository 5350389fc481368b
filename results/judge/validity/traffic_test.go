package validity

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

var n1ToN2 = link.Path{From: "n1", To: "n2"}

// probedRun has two hosts. The path from n1 to n2 has a delay of 10 ms.
func probedRun() *testRun {
	x := newRun()
	x.Plan.Hosts = x.Plan.Hosts[:2]
	x.Links = link.Matrix{n1ToN2: {Delay: sec(0.01)}}
	x.Bounds.Late = sec(0.001)
	total := 0
	for _, p := range []link.Path{n1ToN2, n1ToN2.Back()} {
		sent := link.Probes(x.Links[p], 2)
		want := link.Expect(x.Links[p], sent, x.Bounds.Late)
		floor := want.Floor.Seconds() * 1e3
		ceiling := want.Ceiling.Seconds() * 1e3
		x.add(2, history.NewProbe(history.Measurement{
			Path: p.String(), Shape: x.Links[p].String(), Sent: sent, Fewest: new(0), Most: new(0),
			Delay:  &history.Delay{P50: x.Links[p].Delay.Seconds() * 1e3, P99: 11},
			Bounds: &history.Range{From: floor, To: ceiling},
		}))
		x.add(31, history.NewPath(p.String(), history.Traffic{Packets: uint64(sent)}))
		total += sent
	}
	x.add(3, history.NewProbed(history.Survey{Paths: 2, Probed: 2, Packets: total, Took: sec(2)}))
	x.add(31, history.NewLinks("direct", "", history.Traffic{Packets: uint64(total)}, &history.Late{}))
	return x
}

func TestProbesMatchThePlannedLinks(t *testing.T) {
	probe := func(field string, v float64) func(*testRun) { return setting(history.Probe, "n1>n2", field, v) }
	survey := func(field string, v float64) func(*testRun) { return setting(history.Probed, "", field, v) }
	without := func(fields ...string) func(*testRun) {
		return func(x *testRun) {
			for _, field := range fields {
				delete(x.event(history.Probe, "n1>n2").Data, field)
			}
		}
	}
	expectEdits(t, (*validator).checkProbes, probedRun, []editCase{
		{"no survey", removing(history.Probed), "probed 0 times"},
		{"more paths", survey("paths", 3), "2 of 3 paths were probed"},
		{"fewer packets", survey("packets", 1), "the plan has 2 of 2"},
		{"a survey in no time", survey("took_s", 0), "and the phase 2s"},
		{"a survey longer than its phase", survey("took_s", 2.5), "took 2.5s"},
		{"another shape", func(x *testRun) { x.event(history.Probe, "n1>n2").Detail = "odd" }, "probed as"},
		{"one packet", probe("sent", 1), "by 1 packets"},
		{"a loss", probe("lost", 1), "lost 1 of"},
		{"no delay", without("p50_ms", "p99_ms"), "their delay is recorded: false"},
		{"a short delay", probe("p50_ms", 5), "delays by 5.000"},
		{"the longest delay", together(probe("p50_ms", 11), probe("p99_ms", 5011)), ""},
		{"a longer median", together(probe("p50_ms", 12), probe("p99_ms", 12)), "delays by 12.000"},
		{"a longer p99", probe("p99_ms", 5012), "by 5012.000 ms at p99"},
		{"a p99 below the median", probe("p99_ms", 9), "by 9.000 ms at p99"},
		{"another lower bound on losses", probe("fewest", 1), "recorded to lose 1 to 0"},
		{"another upper bound on losses", probe("most", 1), "recorded to lose 0 to 1"},
		{"no bounds on the delay", without("floor_ms", "ceiling_ms"), "on its delay: false"},
		{"another floor", probe("floor_ms", 1), "recorded to delay"},
		{"another ceiling", probe("ceiling_ms", 99), "recorded to delay"},
	})
}

func TestTrafficAddsUp(t *testing.T) {
	total := func(field string) func(*testRun) { return setting(history.Links, "direct", field, 1) }
	fabric := func(name string) func(*testRun) {
		return func(x *testRun) { x.event(history.Links, "direct").Subject = name }
	}
	untimed := func(x *testRun) { delete(x.event(history.Links, "direct").Data, "late_p50_us") }
	// The host may send 1.05 times 100 kB/s for 10 s.
	sends := func(bytes float64) func(*testRun) {
		return func(x *testRun) {
			x.Options.HostRate = 800_000
			for _, at := range []float64{15, 20} {
				x.add(at, history.Event{Kind: link.TrafficKind, Data: map[string]float64{"span_s": 5, "n1>n2": bytes / 2}})
			}
		}
	}
	const probeBytes = 2 * 2 * 2 * link.ProbeLossyPackets * link.ProbeBytes // both ends of two faults, to two hosts
	twoFaults := func(x *testRun) { x.Injections = make([]plan.Injection, 2) }
	expectEdits(t, (*validator).checkTraffic, probedRun, []editCase{
		{"no totals", removing(history.Links), "0 fabrics"},
		{"other packets", total("packets"), "carried 1 packets"},
		{"other losses", total("lost"), "lost 1,"},
		{"other cuts", total("cut"), "cut 1 and"},
		{"other overflows", total("overflow"), "overflowed with 1"},
		{"a path of no host", adding(31, history.NewPath("n1>n9", history.Traffic{})), "the plan does not have"},
		{"fewer packets than probes", setting(history.Probe, "n1>n2", "sent", 1000), "was probed by 1000"},
		{"the planned fabric", func(x *testRun) { x.Options.Links = "direct" }, ""},
		{"another fabric", func(x *testRun) { x.Options.Links = "netem" }, "the plan has netem"},
		{"an unknown fabric", fabric("odd"), `were "odd"`},
		{"no lateness", untimed, "late_p50_us"},
		{"no lateness of netem", together(untimed, fabric("netem")), ""},
		{"no capture", func(x *testRun) { x.Options.Pcap = true }, "capture of n1|capture of n2"},
		{"within the host's rate", sends(1_049_000), ""},
		{"above it", sends(1_100_000), "n1 sent 0.88 Mbit/s during the load; --host-rate allows 0.8 Mbit/s"},
		{"with probes", together(twoFaults, sends(1_049_000+probeBytes)), ""},
		{"with more than probes", together(twoFaults, sends(1_051_000+probeBytes)), "--host-rate"},
	})
}

// The path carries 1000 packets.
func TestCountersNeedAnImpairment(t *testing.T) {
	type (
		shape    = link.Shape
		counters = history.Traffic
	)
	lossy := shape{Loss: 0.5}
	bursty := shape{Burst: link.Burst{P: 0.1, R: 0.1, Bad: 1}}
	correlated := shape{Loss: 0.5, Correlation: link.Correlation{Loss: 0.5}}
	for _, tc := range []struct {
		planned, fault shape
		counters       counters
		want           string
	}{
		{shape{}, shape{}, counters{Lost: 1}, "lost 1 of|expected are 0 to 0"},
		{shape{}, shape{}, counters{Cut: 1, Overflow: 2, Duplicated: 3, Corrupted: 4, Reordered: 5},
			"cut 1|overflowed with 2|duplicated 3|corrupted 4|reordered 5"},
		{shape{Rate: 1e6, Duplicate: 0.1}, shape{Corrupt: 0.1}, counters{Overflow: 2, Duplicated: 3, Corrupted: 4}, ""},
		{shape{Delay: 1e6, Reorder: 0.1}, shape{}, counters{Reordered: 1000}, ""},
		{shape{}, shape{Cut: true}, counters{Cut: 1001}, "cut 1001"},
		{lossy, shape{}, counters{Lost: 500}, ""},
		{lossy, shape{}, counters{Lost: 100}, "expected are"},
		{lossy, shape{}, counters{Lost: 750}, "expected are"},
		{lossy, lossy, counters{Lost: 750}, ""},
		{lossy, lossy, counters{Lost: 950}, "expected are"},
		{shape{}, lossy, counters{}, ""},
		{correlated, shape{}, counters{Lost: 950}, ""},
		{shape{}, correlated, counters{Lost: 950}, ""},
		{bursty, shape{}, counters{Lost: 950}, ""},
		{shape{}, bursty, counters{Lost: 950}, ""},
		{bursty, shape{Burst: bursty.Burst, Cut: true}, counters{Cut: 5}, ""},
		{shape{}, shape{MTU: 1000}, counters{Lost: 950}, ""},
		{lossy, shape{Cut: true}, counters{Lost: 950}, ""},
	} {
		r := newRun().validator()
		r.plan.Links = link.Matrix{n1ToN2: tc.planned}
		tc.counters.Packets = 1000
		r.checkPathCounters(n1ToN2, tc.counters, tc.fault, tc.fault != shape{})
		expectDefects(t, fmt.Sprintf("%+v", tc), r, tc.want)
	}
}

func TestCutPathCountsCutPackets(t *testing.T) {
	for cut, want := range map[uint64]string{0: "fault 2 cut path n1>n2", 1: ""} {
		r := newRun().validator()
		r.faults[1] = &faultRecord{overlay: link.CutPaths(n1ToN2)}
		r.checkCutCounters(map[string]history.Traffic{"n1>n2": {Cut: cut}})
		expectDefects(t, fmt.Sprint(cut, " cut packets"), r, want)
	}
}

// A path has one jitter and one burst at a time, but faults that follow each other may each have their own.
func TestSuccessiveFaultsExplainAllTheirCounters(t *testing.T) {
	burst := link.Burst{P: 0.1, R: 0.1, Bad: 1}
	for _, tc := range []struct {
		faults   [2]link.Shape
		counters history.Traffic
	}{
		{[2]link.Shape{{Loss: 0.5}, {Loss: 0.5}}, history.Traffic{Lost: 750}},
		{[2]link.Shape{{Jitter: 1, Duplicate: 0.1}, {Jitter: 1, Rate: 1e6}},
			history.Traffic{Duplicated: 5, Overflow: 5}},
		{[2]link.Shape{{Burst: burst, Corrupt: 0.1}, {Burst: burst, Reorder: 0.1}},
			history.Traffic{Corrupted: 5, Reordered: 5}},
		{[2]link.Shape{{Jitter: 1, Burst: burst}, {Jitter: 1}}, history.Traffic{Lost: 500}},
	} {
		r := newRun().validator()
		for n, s := range tc.faults {
			r.faults[n] = &faultRecord{overlay: link.Matrix{n1ToN2: s}}
		}
		worst, touched := r.worstOverlays()
		tc.counters.Packets = 1000
		r.checkPathCounters(n1ToN2, tc.counters, worst[n1ToN2], touched[n1ToN2])
		expectDefects(t, fmt.Sprint(tc.faults), r, "")
	}
}
