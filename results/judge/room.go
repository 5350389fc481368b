package judge

import (
	"runtime/debug"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results"
)

// fitsInMemory reports whether the record can be checked in memory. A line and what is derived from it take about as
// much memory as the line is long.
func fitsInMemory(dir *results.Dir) bool { return uint64(results.RecordingSize(dir)) <= memoryLimit() }

// isSmallDraft reports whether the run is simulated, small, and drawn on demand. Starting a process for its checks
// would take longer than they do.
func isSmallDraft(dir *results.Dir) bool {
	const maxBytes = 4 << 20
	file, err := dir.ReadPlan()
	return err == nil && file.Origin.ReportOnDemand && file.Backend == results.Simulated &&
		results.RecordingSize(dir) <= maxBytes
}

// memoryLimit returns how many bytes the checking process may use: the larger of 4 GiB and half of the free memory, but
// never more than is free.
func memoryLimit() uint64 {
	free := min(proc.FreeHeap(), uint64(debug.SetMemoryLimit(-1))) // -1 only reads the limit
	return min(free, max(4<<30, free/2))
}

// checkTimeout returns how long the checks of the record may take. A long record takes about 30 s per GB on an idle
// machine.
func checkTimeout(dir *results.Dir) time.Duration {
	const perByte = 100 * time.Nanosecond
	return CheckTime + perByte*time.Duration(results.RecordingSize(dir))
}
