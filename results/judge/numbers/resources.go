package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// The metrics of nodes that resourceUsage reads.
const (
	metricMemory   = "process_resident_memory_bytes"
	metricCPU      = "process_cpu_seconds_total"
	metricStart    = "process_start_time_seconds"
	metricDatabase = "etcd_mvcc_db_total_size_in_bytes"
	metricFsyncP99 = "etcd_disk_wal_fsync_duration_seconds_p99"
)

// resourceUsage returns the nodes' resource usage, or nil if they report none.
func resourceUsage(
	r *record, timeline *replay.Timeline, members map[string]map[string]results.Metric,
) *results.Resources {
	var usage results.Resources
	raise := func(peak **float64, v float64) {
		if *peak == nil || v > **peak {
			*peak = &v
		}
	}
	for _, metrics := range members {
		if m, ok := metrics[metricMemory]; ok {
			raise(&usage.PeakMemory, m.Max)
		}
		if m, ok := metrics[metricDatabase]; ok {
			raise(&usage.Database, m.Max)
		}
	}
	var cpu time.Duration // an integer, so that the sum does not depend on the order of the map
	for _, increases := range counterIncreases(r, timeline) {
		if seconds, ok := increases[metricCPU]; ok {
			cpu += duration(seconds)
			usage.CPUTime = new(human.Millis(cpu))
		}
		if seconds, ok := foldHistograms(increases)[metricFsyncP99]; ok {
			raise(&usage.FsyncP99, stats.Round(1e3*seconds, 3))
		}
	}
	if usage == (results.Resources{}) {
		return nil
	}
	return &usage
}

// counterIncreases returns how much each counter of each node rose during the load. An interval between two samples
// counts in proportion to its overlap with the load. A node that was restarted counts from zero again.
func counterIncreases(r *record, timeline *replay.Timeline) map[string]map[string]float64 {
	all, last := map[string]map[string]float64{}, map[string]history.Event{}
	wasPaused := replay.PausedFunc(timeline)
	for _, e := range r.H.Events {
		if e.Kind != history.Metrics {
			continue
		}
		previous, ok := last[e.Subject]
		last[e.Subject] = e
		inLoad := min(e.At, r.LoadEnd) - max(previous.At, r.measuredFrom())
		if !ok || !r.Loaded || inLoad <= 0 {
			continue
		}
		before, now := previous.Sample(), e.Sample()
		if now[metricStart] != before[metricStart] || now[metricCPU] < before[metricCPU] {
			before = nil
		}
		if all[e.Subject] == nil {
			all[e.Subject] = map[string]float64{}
		}
		share := float64(inLoad) / float64(e.At-previous.At)
		paused := wasPaused(previous, e)
		for name, v := range now {
			if paused && name != metricCPU { // paused time is not the disk's
				continue
			}
			all[e.Subject][name] += share * max(0, v-before[name])
		}
	}
	return all
}
