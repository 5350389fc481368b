package overhead

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// maxGrowth is how many times the CPU time a command may take for an input that is ten times as large.
const maxGrowth = 12

// A growthCase is a command whose input has a size.
type growthCase struct {
	command, unit string
	large         int
	// prepare makes the input of size n in the directory, and returns the command's arguments.
	prepare func(b *testing.B, dir string, n int) string
}

var growthCases = []growthCase{
	{"merge", "cells", 400, withSweep("merge SWEEP --output merged")},
	{"matrix --resume", "cells", 400, withSweep("matrix --resume SWEEP")},
	{"plot", "cells", 400, withSweep("plot SWEEP --output plots")},
	{"plan", "distinct fault states", 1000, func(_ *testing.B, _ string, n int) string {
		return "plan etcd simple uniform ring --nodes 7 --fault-at 1s --fault-every 10s " +
			fmt.Sprintf("--duration %ds", 10*n)
	}},
	{"plan", "clients", 500, func(_ *testing.B, _ string, n int) string {
		return fmt.Sprint("plan etcd simple uniform leader --clients ", n)
	}},
	{"check --history", "operations on one key", 10_000, func(b *testing.B, dir string, n int) string {
		const seconds = 5
		commandCPU(b, dir, fmt.Sprintf("simulate etcd simple uniform leader --duration %ds --rate %d --max-key 0 "+
			"--record-only --result-location run-%d", seconds, n/seconds, n))
		commandCPU(b, dir, fmt.Sprintf("export run-%d --all --output %[1]d.edn", n))
		return fmt.Sprintf("check --history %d.edn --model register", n)
	}},
}

// BenchmarkGrowth prints the CPU time of commands for a large input and for a tenth of it. It fails if one grows by
// more than maxGrowth. Run it with -benchtime 1x.
func BenchmarkGrowth(b *testing.B) {
	var rows [][]string
	for b.Loop() {
		rows = nil
		dir := b.TempDir()
		for _, c := range growthCases {
			c.large = testenv.Sized(c.large, c.large/20)
			tenth, large := c.leastCPU(b, dir, c.large/10).Seconds(), c.leastCPU(b, dir, c.large).Seconds()
			input := human.Count(c.large) + " " + c.unit
			rows = append(rows, []string{
				"`" + c.command + "`", input,
				fmt.Sprintf("%.2f", large), fmt.Sprintf("%.2f", tenth), fmt.Sprintf("%.1f", large/tenth),
			})
			if large > maxGrowth*tenth {
				b.Errorf("%s with %s: got %.1f times the CPU time, want at most %d",
					c.command, input, large/tenth, maxGrowth)
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	head := []string{"command", "input", "CPU, s", "CPU for a tenth, s", "ratio"}
	publish(b, "growth", table(head, rows)+"\n"+machine())
}

// leastCPU returns the least CPU time of -repeats runs of the command, for an input of size n.
func (c growthCase) leastCPU(b *testing.B, dir string, n int) (least time.Duration) {
	args := c.prepare(b, dir, n)
	for i := range *repeats {
		if cpu := commandCPU(b, dir, args); i == 0 || cpu < least {
			least = cpu
		}
		for _, output := range []string{"merged", "plots"} {
			if err := os.RemoveAll(filepath.Join(dir, output)); err != nil {
				b.Fatal(err)
			}
		}
	}
	return least
}

// withSweep prepares a command that reads SWEEP, a simulated matrix with a cell for each of n latencies.
func withSweep(args string) func(*testing.B, string, int) string {
	return func(b *testing.B, dir string, n int) string {
		name := fmt.Sprint("sweep-", n)
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			var latencies []string
			for i := range n {
				latencies = append(latencies, fmt.Sprint(1000+20_000*i/n, "us")) // the same range for any n
			}
			file := "{system: etcd, topology: simple, workload: uniform, fault: leader, reports: on-demand,\n" +
				"flags: {duration: 3s, rate: 30, link-latency: [" + strings.Join(latencies, ", ") + "]}}\n"
			if err := os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(file), 0o666); err != nil {
				b.Fatal(err)
			}
			commandCPU(b, dir, "matrix "+name+".yaml --simulate --result-location "+name)
		}
		return strings.Replace(args, "SWEEP", name, 1)
	}
}

// commandCPU runs reckon in the directory, and returns its user and system time.
func commandCPU(b *testing.B, dir, args string) time.Duration {
	cmd := exec.Command(binary(b), strings.Fields(args)...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("reckon %s: %v\n%s", args, err, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
