//go:build unix

package judge_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// BenchmarkManyFaults measures the CPU time of reckon check on simulated runs with 1, 10 and 100 times 100 faults.
// Ten times the faults may cost at most fifteen times the CPU time.
func BenchmarkManyFaults(b *testing.B) {
	reckon := filepath.Join(b.TempDir(), "reckon")
	command(b, "go", "build", "-o", reckon, testenv.Path("cmd/reckon"))
	var before time.Duration
	for _, faults := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint("faults=", faults), func(b *testing.B) {
			dir := filepath.Join(b.TempDir(), "run")
			window := time.Duration(faults) * 200 * time.Millisecond
			command(b, reckon, "simulate", "etcd", "simple", "uniform", "intermittent-full", "--mtbf", "100ms",
				"--fault-at", "5s", "--fault-for", window.String(), "--duration", (window + 10*time.Second).String(),
				"--rate", "10", "--seed", "1", "--record-only", "--result-location", dir)
			var cpu time.Duration
			for b.Loop() {
				cpu += command(b, reckon, "check", dir)
			}
			cpu /= time.Duration(b.N)
			b.ReportMetric(cpu.Seconds(), "cpu-s/op")
			if before > 0 {
				b.ReportMetric(float64(cpu)/float64(before), "growth")
			}
			before = cpu
		})
	}
}

// command runs a command that must succeed, and returns its CPU time.
func command(b *testing.B, name string, args ...string) time.Duration {
	b.Helper()
	cmd := exec.Command(name, args...)
	out, err := cmd.CombinedOutput()
	require.NoError(b, err, "%v: %v\n%s", cmd, err, out)
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
