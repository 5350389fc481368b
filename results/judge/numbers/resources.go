package numbers

import (
	"cmp"
	"iter"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// The metrics of nodes that resourceUsage reads.
const (
	metricMemory         = "process_resident_memory_bytes"
	metricCPU            = "process_cpu_seconds_total"
	metricStart          = "process_start_time_seconds"
	metricDatabase       = "etcd_mvcc_db_total_size_in_bytes"
	metricFsyncP99       = "etcd_disk_wal_fsync_duration_seconds_p99"
	metricLateHeartbeats = "etcd_server_heartbeat_send_failures_total"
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
	usage.LateHeartbeats = lateHeartbeats(r)
	if usage == (results.Resources{}) {
		return nil
	}
	return &usage
}

// lateHeartbeats returns how many heartbeats all nodes sent late during the load, or nil if none counts them. Each is a
// line in a log, so no interval counts in part, and one with a pause counts too.
func lateHeartbeats(r *record) (total *float64) {
	for interval := range sampleIntervals(r) {
		if now, ok := interval.now[metricLateHeartbeats]; ok {
			total = cmp.Or(total, new(0.))
			*total += max(0, now-interval.before[metricLateHeartbeats])
		}
	}
	return total
}

// counterIncreases returns how much each counter of each node rose during the load. An interval between two samples
// counts in proportion to its overlap with the load.
func counterIncreases(r *record, timeline *replay.Timeline) map[string]map[string]float64 {
	all := map[string]map[string]float64{}
	wasPaused := replay.PausedFunc(timeline)
	for interval := range sampleIntervals(r) {
		node := interval.to.Subject
		if all[node] == nil {
			all[node] = map[string]float64{}
		}
		share := float64(interval.inLoad) / float64(interval.to.At-interval.from.At)
		paused := wasPaused(interval.from, interval.to)
		for name, v := range interval.now {
			if paused && name != metricCPU { // paused time is not the disk's
				continue
			}
			all[node][name] += share * max(0, v-interval.before[name])
		}
	}
	return all
}

// A sampleInterval is the time between two samples of a node's metrics.
type sampleInterval struct {
	from, to    history.Event
	before, now map[string]float64 // before is nil if the node was restarted, as it then counts from zero again
	inLoad      time.Duration      // its overlap with the measured load
}

// sampleIntervals yields the intervals that overlap with the measured load.
func sampleIntervals(r *record) iter.Seq[sampleInterval] {
	return func(yield func(sampleInterval) bool) {
		last := map[string]history.Event{}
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
			before := previous.Sample()
			now := e.Sample()
			if now[metricStart] != before[metricStart] || now[metricCPU] < before[metricCPU] {
				before = nil
			}
			if !yield(sampleInterval{previous, e, before, now, inLoad}) {
				return
			}
		}
	}
}
