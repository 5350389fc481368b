package overhead

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// BenchmarkStart prints how long a run takes outside its load, beside -baseline if that is set. Run it with -benchtime
// 1x.
func BenchmarkStart(b *testing.B) {
	hosttest.Need(b)
	programs := []string{binary(b)}
	if *baseline != "" {
		programs = append(programs, *baseline)
	}
	cells := make([][][]string, len(programs)) // a table for each
	for _, nodes := range testenv.Few(1, []int{3, 15}) {
		times := make([][3][]float64, len(programs))
		for repeat := range *repeats {
			for i := range programs {
				side := (i + repeat) % len(programs)
				for column, seconds := range timeOutsideLoad(b, programs[side], nodes) {
					times[side][column] = append(times[side][column], seconds)
				}
			}
		}
		for side, columns := range times {
			line := []string{strconv.Itoa(nodes), strconv.Itoa(*repeats)}
			for _, all := range columns {
				line = append(line, fmt.Sprintf("%.2f", stats.Median(all)))
			}
			cells[side] = append(cells[side], line)
		}
	}
	b.ReportMetric(0, "ns/op")
	head := []string{"nodes", "runs", "`ready`", "`start` and `ready`", "all but the load"}
	if *baseline != "" {
		fmt.Printf("\n%s:\n\n%s", *baseline, table(head, cells[1]))
	}
	publish(b, "start", table(head, cells[0]))
}

// timeOutsideLoad makes a run, and returns the seconds of the phase ready, of start and ready, and of all but the load.
func timeOutsideLoad(b *testing.B, program string, nodes int) [3]float64 {
	dir := filepath.Join(b.TempDir(), "run")
	duration := load{Seconds: *seconds}.duration()
	defer os.RemoveAll(dir)
	run := exec.Command(program, "etcd", "simple", "uniform", "none", "--number-nodes", strconv.Itoa(nodes),
		"--duration", duration.String(), "--result-location", dir)
	began := time.Now()
	out, err := run.CombinedOutput()
	took := time.Since(began)
	if err != nil && run.ProcessState.ExitCode() != results.StatusInconclusive.Exit() {
		// it has still started and ended
		b.Fatalf("%v: %v\n%s", run, err, out)
	}
	record, err := results.Open(dir)
	require.NoError(b, err)
	s, err := record.ReadSummary()
	require.NoError(b, err)
	at := map[history.PhaseName]float64{}
	for _, p := range s.Phases {
		at[p.Name] = p.At
	}
	return [3]float64{at["preload"] - at["ready"], at["preload"] - at["start"], (took - duration).Seconds()}
}
