package twin

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
)

// etcd's metrics for the total time of its WAL flushes, in seconds, and for their number.
const (
	flushSum   = "etcd_disk_wal_fsync_duration_seconds_sum"
	flushCount = "etcd_disk_wal_fsync_duration_seconds_count"
)

// Each step of the calibration simulates calibrationRuns runs with one CPU wait. It tries firstWait first.
const (
	calibrationRuns = 8
	firstWait       = 5 * time.Millisecond
)

// calibrate returns a simulated machine like the one that made the real runs. It matches their mean flush time and
// their latency before the fault. It uses nothing from after the fault, because that is what twin compares.
func calibrate(ctx context.Context, p *plan.Plan, measured []results.Summary) (m sim.Machine, err error) {
	m.Flush = meanFlushTime(measured)
	want := baselineLatency(measured)
	if want == 0 {
		return m, nil
	}
	latency := func(wait time.Duration) float64 {
		m := m
		m.Wait = wait
		all, failed := simulateAll(ctx, p, calibrationRuns, m)
		if failed != nil {
			err = failed
		}
		return baselineLatency(all)
	}
	idle := latency(0)
	if want <= idle || err != nil {
		return m, err
	}
	// Latency grows nearly in proportion to the wait, so two steps come close.
	m.Wait = firstWait
	for range 2 {
		if more := latency(m.Wait) - idle; more > 0 {
			m.Wait = time.Duration(float64(m.Wait) * (want - idle) / more)
		}
	}
	return m, err
}

// meanFlushTime returns the mean duration of the nodes' WAL flushes, or 0 if none was counted.
func meanFlushTime(runs []results.Summary) time.Duration {
	seconds := 0.0
	count := 0.0
	for _, s := range runs {
		for _, m := range s.Members {
			// Max, because a restart resets a node's counters.
			seconds += m[flushSum].Max
			count += m[flushCount].Max
		}
	}
	if count == 0 {
		return 0
	}
	return time.Duration(seconds / count * float64(time.Second))
}

// baselineLatency returns the median, over the runs, of their p50 latency before the fault in milliseconds. It returns
// 0 if no run has one.
func baselineLatency(runs []results.Summary) float64 {
	var all []float64
	for _, s := range runs {
		if before := s.Latency.Before; before != nil && s.Verdict != results.StatusInconclusive {
			all = append(all, before.P50)
		}
	}
	if len(all) == 0 {
		return 0
	}
	return stats.Median(all)
}
