package summary

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// The limits of the simulator, which computes in no time. docs/studies/twin.md has the evidence.
const (
	// maxSimulatedWork is in operations a second, times the nodes. Three real nodes with 1,000 puts a second use one
	// and a half cores (make bench-overhead).
	maxSimulatedWork = 3000
	// maxSimulatedTraffic is in bits a second, on all paths together.
	maxSimulatedTraffic = 400e6
	// minSimulatedLatency is the median, in ms, below which the 2 ms of real CPUs and disks are a third of the total.
	minSimulatedLatency = 5
)

// simulatorWarnings returns the reasons why a real run would differ from this one, if it is simulated.
func simulatorWarnings(s *results.Summary, r reading) (all []results.WarningKind) {
	if r.Info.Backend != results.Simulated {
		return nil
	}
	lacksIt := r.Info.CongestionControl == conditions.NoCongestionControl && s.Setup.LossOrRateLimit
	if lacksIt || r.Info.OtherCongestionControl {
		all = append(all, results.WarnSimulatedCongestionControl)
	}
	rate := s.Throughput.OK
	if during := s.Throughput.During; during != nil { // a spike
		rate = max(rate, *during)
	}
	if rate*float64(len(r.Info.Nodes)) >= maxSimulatedWork || peakTraffic(link.ReadTraffic(r.H)) >= maxSimulatedTraffic {
		all = append(all, results.WarnSimulatedCPU)
	}
	if b := s.Bottlenecks.Backlog; b != nil && b.Full && s.Ops.OK < s.Ops.Offered {
		all = append(all, results.WarnSimulatedBacklog)
	}
	if l := s.Latency.All; l != nil && l.P50 < minSimulatedLatency {
		all = append(all, results.WarnSimulatedLatency)
	}
	if s.Leaders.Changes > 0 && slices.ContainsFunc(s.Injections, pausedLeader) {
		all = append(all, results.WarnSimulatedPause)
	}
	if slices.ContainsFunc(r.H.Events, delaysFlushes) {
		all = append(all, results.WarnSimulatedFlushes)
	}
	return all
}

// delaysFlushes reports whether the event begins a slow disk with a delay. Measured times are those of whole fsyncs.
func delaysFlushes(e history.Event) bool {
	measured := history.State(reckon.DiskFault{Kind: reckon.DiskSlow, Times: "any"}.String())
	return e.Kind == history.Held && strings.HasPrefix(string(e.State), string(reckon.DiskSlow)) && e.State != measured
}

func pausedLeader(k results.Injection) bool {
	return k.TookLeader && k.Action != nil && k.Action.Kind == results.Paused
}

// peakTraffic returns the most bits a second that all paths delivered together.
func peakTraffic(t link.Traffic) (peak float64) {
	paths := t.Paths()
	for i := range t.From {
		kB := 0.0
		for _, p := range paths {
			kB += t.Rates[p][i]
		}
		peak = max(peak, 8000*kB)
	}
	return peak
}
