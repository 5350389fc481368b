package overhead

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
)

// BenchmarkRecords prints what it costs to judge long records, and to simulate a long run. Run it with
// -benchtime 1x.
func BenchmarkRecords(b *testing.B) {
	var rows [][]string
	for b.Loop() {
		rows = nil
		for _, n := range testenv.Sized([]int{100_000, 1_000_000, 10_000_000}, []int{10_000}) {
			dir := judgetest.Record(b, n)
			rows = append(rows, costs(b, "`reckon check`", n, "check", dir.Path()))
			require.NoError(b, os.RemoveAll(dir.Path()))
		}
		n := testenv.Sized(1_000_000, 2000)
		rows = append(rows, costs(b, "`reckon simulate --record-only`", n, "simulate", "etcd", "simple", "uniform", "none", "--rate", "1000", "--duration", fmt.Sprint(n/1000, "s"),
			"--record-only", "--result-location", filepath.Join(b.TempDir(), "run")))
	}
	b.ReportMetric(0, "ns/op")
	publish(b, "records", table([]string{"command", "operations", "s", "CPU, s", "most memory, MB"}, rows))
}

// costs runs the command, and returns a row with what that took. Its processes hold a record one after the
// other, so the most memory is that of the largest.
func costs(b *testing.B, name string, operations int, args ...string) []string {
	cmd := exec.Command(binary(b), args...)
	began := time.Now()
	out, err := cmd.CombinedOutput()
	require.NoError(b, err, "%s: %v\n%s", name, err, out)
	took := time.Since(began)
	used := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return []string{name, human.Count(operations), fmt.Sprintf("%.1f", took.Seconds()), fmt.Sprintf("%.1f", cpu.Seconds()), fmt.Sprint(used.Maxrss >> 10)}
}
