package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

func TestInjectionsFromTheirEvents(t *testing.T) {
	seen := func(n int, at float64, end history.End) history.Event {
		return eventAt(at, history.NewVerified(n, end, "n1", "seen"))
	}
	up := func(at float64, node string) history.Event { return eventAt(at, history.NewUp(node)) }
	in := history.Injection{Fault: "kill", PlannedFrom: seconds(4), PlannedTo: seconds(9), Took: seconds(0.5)}
	r := readingOf(Info{}, nil,
		eventAt(5, history.NewInjected(in)), seen(0, 6, history.EndInjected), up(9, "n3"),
		eventAt(10, history.NewHealed(0, "kill").ButDown(threeNodes...)), seen(0, 11, history.EndHealed),
		up(10, "n1"), up(15, "n2"), up(15.5, "n3"),
		eventAt(11, history.NewServed(0, "n1", seconds(1))), eventAt(12, history.NewServed(0, "n2", seconds(2))),
		eventAt(12, history.NewDown("n3", errSilent)),
		eventAt(13, history.NewServed(0, "n1", seconds(3))),
		seen(1, 14, history.EndInjected), seen(2, 14, history.EndHealed),
		eventAt(17, history.NewMissed(3, "pause", "").Attempted(seconds(1))),
		eventAt(17, history.NewMissed(4, "pause", "no")),
		eventAt(23, history.NewSettled("n1")), eventAt(3, history.NewTyped("n1", "ls", seconds(1), 2)),
	)
	expect(t, "injections", r.injections, faultList{
		{
			Fault: "kill", Planned: [2]float64{4, 9}, Acted: new(4.5), InEffect: new(5.0), Healed: new(10.0),
			Verified:  true,
			StillDown: []string{"n3"}, Seen: []string{"6.000 s: struck: seen", "11.000 s: healed: seen"},
			Served: []results.ServedAgain{{Member: "n2", At: 12, After: 2}, {Member: "n1", At: 13, After: 3}},
		},
		{Seen: []string{"14.000 s: struck: seen"}}, {Seen: []string{"14.000 s: healed: seen"}},
		{Fault: "pause", Missed: "no reason was given", Tried: new(16.0)}, {Fault: "pause", Missed: "no"},
	})
	for n, want := range map[int][2]bool{0: {true, true}, 1: {true, false}, 2: {false, true}, 9: {}} {
		injected, healed := r.Observed(n)
		expect(t, fmt.Sprint("observed of fault ", n), [2]bool{injected, healed}, want)
	}
	expect(t, "time to settle", settleTime(r.record, r.faultWindow), new(13.0))
	expect(t, "commands", typedCommands(r.record),
		[]results.Typed{{At: 2, Took: 1, Host: "n1", Command: "ls", Status: 2}})
	expect(t, "phases", runPhases(r.record), []results.PhaseAt{{Name: "load"}, {Name: "done", At: 30}})
}

func TestRecordWithoutAPlan(t *testing.T) {
	r := NewReading(&history.History{
		Ops: slices.Concat(okRead(1, 7), sentBy("n1", inStage(history.Final, okRead(1, 2)))),
		Events: slices.Concat([]history.Event{eventAt(0, history.NewPhase("load"))}, leading(1, "", 0),
			leading(2, "n2", 2)),
	}, Info{Duration: time.Minute})
	expect(t, "hosts", [][]string{r.Info.ClientsIn(r.H), r.Info.NodesIn(r.H)}, [][]string{{"c1"}, {"n2"}})
	expect(t, "end of the load", r.LoadEnd, instant(7))
}

// A spike from 5 to 7 s should send 64 operations. Six standard deviations and one less are 15.
func TestSpikeIsVerifiedByItsOperations(t *testing.T) {
	for _, tc := range []struct {
		sent         float64
		healed, want bool
	}{{15, true, true}, {14, true, false}, {15, false, false}} {
		in := history.Injection{PlannedFrom: seconds(5), PlannedTo: seconds(7), Rate: 32}
		events := []history.Event{eventAt(5, history.NewInjected(in))}
		if tc.healed {
			events = append(events, eventAt(7, history.NewHealed(0, "")))
		}
		ops := slices.Concat(okRead(4, 6), steady(okRead, 5, 5+tc.sent/10, 0.1, 0), okRead(7, 8),
			inStage(history.Probing, okRead(6, 7)))
		expect(t, fmt.Sprintf("%+v", tc), readingOf(Info{}, ops, events...).injections[0].Verified, tc.want)
	}
}

func TestStatisticsOfLinks(t *testing.T) {
	shape := link.Shape{Delay: seconds(0.02), Jitter: seconds(0.001), Loss: 0.25}
	r := readingOf(Info{Links: link.Matrix{{From: "n1", To: "n2"}: shape}}, nil,
		history.NewPath("n2>n1", history.Traffic{Packets: 9}), history.NewPath("n1>*", history.Traffic{}),
		history.NewProbe(history.Measurement{Path: "n2>n1"}),
		history.NewProbe(history.Measurement{
			Path: "n1>n2", Sent: 8, Lost: 2, Fewest: new(1), Most: new(3),
			Delay: &history.Delay{P50: 20, P99: 21}, Bounds: &history.Range{From: 19, To: 22},
		}),
		history.NewLinks("userspace", "", history.Traffic{Packets: 4}, &history.Late{P50: 1, P99: 7, Max: 8}),
		history.NewLinks("userspace", "", history.Traffic{Packets: 5}, &history.Late{P50: 2, P99: 3, Max: 9}),
		history.NewLinks("userspace", "", history.Traffic{}, nil),
		history.NewCaptured("n1", "", history.Capture{Packets: 3}),
	)
	l := linkStats(r.record)
	expect(t, "totals", []any{l.Packets, l.Late}, []any{9, results.Lateness{P50: 2, P99: 7, Max: 9}})
	got := map[string]results.LinkPath{}
	for _, p := range l.Paths {
		got[p.Path] = p
	}
	expect(t, "paths", got, map[string]results.LinkPath{
		"n1>*":  {Path: "n1>*"},
		"n2>n1": {Path: "n2>n1", Shape: link.Shape{}.String(), Packets: 9, Planned: new(0.0), PlannedLoss: new(0.0)},
		"n1>n2": {
			Path: "n1>n2", Shape: shape.String(), Jittered: true, Planned: new(20.0), PlannedLoss: new(0.25),
			ProbesSent: 8, ProbesLost: 2, MeasuredLoss: new(0.25), LostBounds: &[2]int{1, 3},
			Measured: &results.Measured{P50: 20, P99: 21}, Bounds: &[2]float64{19, 22},
		},
	})
	r.Info.Links[link.Path{From: "n2", To: "n3"}] = link.Shape{Delay: 1}
	expect(t, "without jitter", plannedPath(r.record, "n2>n3").Jittered, false)
	r.Info.Links[link.Path{From: "n3", To: "n2"}] = link.Shape{Loss: 0.5, Burst: link.Burst{P: 0.1, R: 0.1, Bad: 1}}
	expect(t, "loss and bursts", plannedPath(r.record, "n3>n2").PlannedLoss, new(0.75))
	expect(t, "captures", captureCounts(r.H), []results.Captured{{Host: "n1", Packets: 3}})
}

func TestLagOfTheGenerator(t *testing.T) {
	late := func(by float64, ops []history.Op) []history.Op {
		return withEdit(func(o *history.Op) { o.Call += seconds(by) }, ops)
	}
	r := readingOf(Info{}, slices.Concat(
		late(0.002, okWrite(1, 1.5)), late(0.004, okWrite(6, 8)), late(0.001, lostWrite(1, 3)),
		late(0.5, inStage(history.Preload, okWrite(-2, -1))),
	), faultEvents(0, 5, 10)...)
	expect(t, "lag", generatorLag(r.record, r.faultWindow, r.opOutcomes),
		results.Load{InP99: new(2.0), Lag: &results.Lateness{P50: 2000, P99: 4000, Max: 4000}})
}

func TestMetricsOfTheLoad(t *testing.T) {
	var events []history.Event
	for at, v := range map[float64]float64{-1: 90, 0: 2, 20: 6, 21: 90} {
		events = append(events, eventAt(at, history.NewNoise(map[string]float64{"load": v})))
	}
	expect(t, "machine", hostMetrics(readingOf(Info{}, nil, events...).record),
		map[string]results.Level{"load": {Mean: 4, Max: 6}})

	sample := func(at, start, cpu float64) history.Event {
		return eventAt(at, history.NewMetrics("n1", map[string]float64{metricStart: start, metricCPU: cpu}))
	}
	r := readingOf(Info{}, nil, sample(-4, 1, 0), sample(-2, 1, 4), sample(2, 1, 8), sample(4, 1, 8), sample(6, 2, 9),
		sample(8, 2, 3), sample(24, 2, 7))
	expect(t, "CPU time", counterIncreases(r.record, r.timeline)["n1"][metricCPU], 2+0+9+3+3)
}

func TestSetupSummarisesTheLinksBetweenNodes(t *testing.T) {
	links := link.Matrix{
		{From: "n1", To: "n2"}: {Delay: seconds(0.01)},
		{From: "n2", To: "n1"}: {Delay: seconds(0.02), Jitter: seconds(0.001), Loss: 0.5},
		{From: "n1", To: "c1"}: {Delay: seconds(0.03)},
		{From: "c1", To: "n1"}: {Delay: seconds(0.04)},
	}
	expect(t, "three nodes", Info{Nodes: threeNodes, Links: links, Args: []string{"etcd-no-pre-vote"}}.Setup(),
		results.Setup{
			Nodes: 3, LinkLatency: &[2]float64{10, 20}, LinkJitter: 1, Impairments: link.Shape{Loss: 0.5}.String(),
			NoPreVote: true,
		})
	expect(t, "one node", Info{Nodes: threeNodes[:1], Links: links}.Setup().LinkLatency, &[2]float64{10, 30})
	expect(t, "an external cluster", Info{Nodes: threeNodes, Links: links, Elsewhere: true}.Setup().LinkLatency, nil)
}

func TestEventsOfAControlPlane(t *testing.T) {
	felt := func(at float64, step history.Step, subject string) history.Event {
		return eventAt(at, history.NewFelt(step, subject, "why"))
	}
	taken := func(at float64, node string) history.Event {
		return eventAt(at, history.NewTaken("scheduler", node, 0))
	}
	r := readingOf(Info{}, nil)
	expect(t, "no control plane", controlPlaneNumbers(r.record, r.faultWindow, r.availability), nil)
	r = readingOf(Info{}, slices.Concat(lostWrite(1, 2), okWrite(6, 7)), append(faultEvents(0, 5, 10),
		taken(-1, "n1"), felt(-0.5, history.Evicted, "old"), felt(0, history.Evicted, "pod"),
		felt(1, history.Finished, "scheduler on n2"), felt(2, history.Started, "scheduler on n1"),
		felt(2, history.Started, "kubelet on n2"), felt(3, history.Started, "scheduler on n2"),
		felt(4, history.Started, "scheduler on n2"),
		taken(6, "n2"), felt(7, history.Finished, "scheduler on n1"), felt(8, history.Evicted, "scheduler on n2"),
		taken(18, "n3"),
		felt(5, history.NotReady, "w1"), felt(6, history.Ready, "w2"), felt(7, history.Ready, "w1"),
		felt(8, history.Ready, "w1"),
		eventAt(11, history.NewRolled(1, seconds(2))), felt(19, history.GaveUp, "rollout"),
	)...)
	k := controlPlaneNumbers(r.record, r.faultWindow, r.availability)
	once := &results.PassTime{N: 1, P50: 2000, Max: 2000}
	expect(t, "control plane", k, &results.Kubernetes{
		Evicted: []string{"pod", "scheduler on n2"}, Unwell: "why",
		Rollouts: results.PassTimes{All: once, During: once},
		Accepted: new(1.0), NotReady: []results.Unready{{Node: "w1", At: 5, Back: new(7.0)}},
		Restarts: []results.Restart{
			{Component: "scheduler", Node: "n2", At: 1, How: "why", Back: new(3.0)},
			{Component: "scheduler", Node: "n1", At: 7, How: "why"},
		},
		Leases: []results.Tenure{
			{Component: "scheduler", Node: "n2", At: 6, Overlap: 1000},
			{Component: "scheduler", Node: "n3", At: 18, Overlap: 2000},
		},
	})
}

func TestTotalsOfPasses(t *testing.T) {
	pass := func(command string, call, ret float64, outcome history.Outcome, n history.PassNode) history.Pass {
		n.Node = "c1"
		n.Started = instant(call + 0.25)
		n.Completed = instant(ret - 0.5)
		p := history.Pass{
			Command: command, Number: 1, Stage: "load", Call: instant(call), Return: instant(ret), Outcome: outcome,
			Starting: []string{"c1"}, Completed: []string{"c1"}, Nodes: []history.PassNode{n},
		}
		if outcome == history.OK {
			p.Successful = p.Starting
		}
		return p
	}
	whole := history.PassNode{State: "success", Files: 10, Bytes: 100}
	damaged := history.PassNode{State: "failed", Files: 7, Missing: 1, Corrupted: 2, Extra: 4, More: 5}
	damaged.Damage = []history.Damage{{Path: "a"}, {Path: "b"}}
	r := readingOf(Info{Warmup: seconds(2)}, nil, faultEvents(0, 5, 10)...)
	r.H.Passes = []history.Pass{
		pass("generate", 0, 1, history.OK, whole), pass("verify", 1, 2, history.OK, whole),
		pass("verify", 2, 5, history.OK, whole), pass("verify", 11, 15, history.Failed, damaged),
		pass("verify", 15, 16, history.Unknown, damaged),
	}
	k := passNumbers(r.record, r.faultWindow, r.injections)
	expect(t, "passes", []results.PassCount{k.Generate, k.Verify},
		[]results.PassCount{{OK: 1}, {OK: 2, Failed: 1, Unknown: 1}})
	expect(t, "outcomes", k.Outcomes, results.PassOutcomes{Passed: 3, Damaged: 2})
	expect(t, "files", []int64{k.Files, k.Bytes, k.Missing, k.Corrupted, k.Extra, k.Checked},
		[]int64{20, 200, 2, 4, 8, 48})
	expect(t, "distinct files", []int64{k.Distinct, k.DistinctDamaged, k.DamagedMore}, []int64{14, 7, 5})
	expect(t, "paths", k.Damaged,
		[]results.DamagedPath{{Node: "c1", Path: "a", At: 15}, {Node: "c1", Path: "b", At: 15}})
	expect(t, "longest", k.Longest,
		results.ByPhase[*float64]{All: new(4000.0), Before: new(1000.0), During: new(3000.0), After: new(4000.0)})
	expect(t, "time of passed ones", k.Time.All, &results.PassTime{N: 2, P50: 500, Max: 2500})
	expect(t, "standstill", k.Standstill.All, new(250.0))
}
