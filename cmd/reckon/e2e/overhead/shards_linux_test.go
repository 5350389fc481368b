package overhead

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// A shardedRun is a matrix whose shards ran side by side.
type shardedRun struct {
	took          time.Duration // until the shards were joined
	before, after float64       // medians of a cell's seconds before its load and after it
	cpu           time.Duration // of all cells and the merge
}

// BenchmarkShards prints how long a cell of a matrix takes beside its load, and how much sooner the
// matrix ends in shards. Run it with -benchtime 1x.
//
// The shards run side by side on this machine, as each would on one of its own. So the cells of
// which there are several at a time leave the cores mostly idle.
func BenchmarkShards(b *testing.B) {
	hosttest.Need(b)
	cells := testenv.Sized(8, 2)
	var rows [][]string
	for b.Loop() {
		rows = nil
		for _, system := range testenv.Few(1, []string{"memory", "etcd"}) {
			var alone time.Duration
			for _, shards := range testenv.Few(2, []int{1, 2, 4}) {
				if system == "etcd" && shards > 1 {
					break // two members of different clusters would share a core
				}
				r := runShards(b, system, cells, shards)
				if shards == 1 {
					alone = r.took
				}
				rows = append(rows, []string{
					fmt.Sprintf("%d × %s", cells, system), strconv.Itoa(shards), fmt.Sprintf("%.1f", r.took.Seconds()),
					fmt.Sprintf("%.2f", alone.Seconds()/r.took.Seconds()), fmt.Sprintf("%.1f", r.before), fmt.Sprintf("%.1f", r.after),
					fmt.Sprintf("%.1f", r.cpu.Seconds()/float64(cells)),
				})
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	publish(b, "shards", table([]string{
		"cells", "shards", "until joined, s", "speed-up", "a cell before its load, s", "after it, s", "CPU a cell, s",
	}, rows)+fmt.Sprintf("\nEach cell has %v s of load.\n", *seconds))
}

// runShards runs the cells in shards side by side, and joins them.
func runShards(b *testing.B, system string, cells, shards int) shardedRun {
	dir := b.TempDir()
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "matrix.yaml")
	text := fmt.Sprintf("{system: %s, topology: simple, workload: uniform, fault: none, repeats: %d, flags: {duration: %vs, rate: 20, link-latency: 1ms}}\n",
		system, cells, *seconds)
	require.NoError(b, os.WriteFile(file, []byte(text), 0o666))
	whole := filepath.Join(dir, "whole")
	merge := []string{"merge", "--output", whole}
	began := time.Now()
	var running []*exec.Cmd
	for i := range shards {
		part := filepath.Join(dir, strconv.Itoa(i))
		merge = append(merge, part)
		cmd := exec.Command(binary(b), "matrix", file, "--shard", fmt.Sprintf("%d/%d", i+1, shards), "--result-location", part)
		require.NoError(b, cmd.Start())
		running = append(running, cmd)
	}
	var r shardedRun
	for _, cmd := range running {
		r.wait(b, cmd)
	}
	join := exec.Command(binary(b), merge...)
	require.NoError(b, join.Start())
	r.wait(b, join)
	r.took = time.Since(began)
	r.medians(b, whole)
	return r
}

// wait waits until the command ends, and adds its CPU. Inconclusive cells are measured too.
func (r *shardedRun) wait(b *testing.B, cmd *exec.Cmd) {
	var exit *exec.ExitError
	if err := cmd.Wait(); err != nil && !errors.As(err, &exit) {
		b.Fatal(err)
	}
	r.cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// medians works out how long a cell took before its load and after it.
func (r *shardedRun) medians(b *testing.B, whole string) {
	dir, err := campaign.Open(whole)
	require.NoError(b, err)
	var before, after []float64
	for _, c := range dir.Index.Cells {
		if c.Outcome == nil {
			b.Fatalf("%s is %s", c.Name, c.State)
		}
		run, err := recorded(dir.Path(index.CellsDir, c.Name), load{Seconds: *seconds})
		require.NoError(b, err)
		until := run.Start.Sub(c.Outcome.Started).Seconds()
		before = append(before, until)
		after = append(after, c.Outcome.Took-until-*seconds)
	}
	r.before = stats.Median(before)
	r.after = stats.Median(after)
}
