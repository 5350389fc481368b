package overhead

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

var draftCells = flag.Int("cells", 1000, "how many cells BenchmarkDrafts runs with reports on demand")

// BenchmarkDrafts prints what the cells of examples/failover.yaml cost, with reports on demand and with all reports.
// The latter is also measured with -baseline, if that is set. Run it with -benchtime 1x.
func BenchmarkDrafts(b *testing.B) {
	drawnCells := testenv.Sized(32, 4)
	head := []string{
		"reports", "cells", "took, s", "CPU a cell, s", "disk space a cell", "memory of the largest process",
	}
	if *baseline != "" {
		fmt.Printf("\n%s:\n\n%s", *baseline, table(head, [][]string{runDrafts(b, *baseline, "all", drawnCells)}))
	}
	rows := [][]string{
		runDrafts(b, binary(b), "all", drawnCells),
		runDrafts(b, binary(b), "on-demand", testenv.Sized(*draftCells/10, 4)),
		runDrafts(b, binary(b), "on-demand", testenv.Sized(*draftCells, 8)),
	}
	b.ReportMetric(0, "ns/op")
	publish(b, "drafts", table(head, rows))
}

// runDrafts simulates that many cells of the example, and returns their row.
func runDrafts(b *testing.B, program, reports string, cells int) []string {
	const configurations = 4
	text, err := os.ReadFile(testenv.Path("examples/failover.yaml"))
	require.NoError(b, err)
	text = regexp.MustCompile(`(?m)^repeats:.*`).ReplaceAll(text, fmt.Append(nil, "repeats: ", cells/configurations))
	if reports == "all" { // earlier releases lack the key
		text = regexp.MustCompile(`(?m)^reports:.*`).ReplaceAll(text, nil)
	}
	dir := b.TempDir()
	defer os.RemoveAll(dir)
	require.NoError(b, os.WriteFile(filepath.Join(dir, "failover.yaml"), text, 0o666))
	cmd := exec.Command(program, "matrix", "failover.yaml", "--simulate", "--result-location", "matrix")
	cmd.Dir = dir
	began := time.Now()
	out, err := cmd.CombinedOutput()
	took := time.Since(began)
	if err != nil {
		b.Fatalf("%v: %v\n%s", cmd, err, out[max(0, len(out)-2000):])
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	peak := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss << 10
	if limit := max(600e6, 60e3*float64(cells)); float64(peak) > limit {
		b.Errorf("%d cells: got %s of memory, want at most %s", cells, human.Size(float64(peak)), human.Size(limit))
	}
	return []string{
		reports, human.Count(cells), human.Number(took.Seconds()),
		fmt.Sprintf("%.2f", cpu.Seconds()/float64(cells)), human.Size(float64(treeSize(b, dir) / int64(cells))),
		human.Size(float64(peak)),
	}
}

// treeSize returns the bytes of all files below dir.
func treeSize(b *testing.B, dir string) (bytes int64) {
	err := filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			bytes += info.Size()
		}
		return err
	})
	require.NoError(b, err)
	return bytes
}
