package e2e_test

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// A rawRecord is a run's events and acknowledged operations, with times since the start of the load.
type rawRecord struct {
	events []history.Event
	ops    []history.Op
	// unanswered holds when each operation of the load that got no answer was due.
	unanswered []time.Duration
}

func readRawRecord(t *testing.T, path string) (r rawRecord) {
	dir, err := results.Open(path)
	if err == nil {
		r.events, err = dir.Events()
	}
	require.NoError(t, err)
	start, _ := (&history.History{Events: r.events}).PhaseStart("load")
	for i := range r.events {
		r.events[i].At -= start
	}
	_, err = dir.EachOp(func(o *history.Op) error {
		if o.Stage == history.Load && o.Outcome == history.OK {
			r.ops = append(r.ops, history.Op{Due: o.Due - start, Return: o.Return - start})
		} else if o.Stage == history.Load {
			r.unanswered = append(r.unanswered, o.Due-start)
		}
		return nil
	})
	require.NoError(t, err)
	return r
}

// latencies returns the sorted latencies of the matching operations, in milliseconds.
func (r rawRecord) latencies(match func(history.Op) bool) (all []float64) {
	for _, o := range r.ops {
		if match(o) {
			all = append(all, (o.Return-o.Due).Seconds()*1e3)
		}
	}
	slices.Sort(all)
	return all
}

// tableValue returns a column of the first row of a CSV file that has all the cells, each given as COLUMN=VALUE.
func tableValue(t *testing.T, path, column string, cells []string) float64 {
	text, _ := os.ReadFile(path)
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	for _, row := range rows {
		differs := func(cell string) bool {
			name, value, _ := strings.Cut(cell, "=")
			return row[slices.Index(rows[0], name)] != value
		}
		if !slices.ContainsFunc(cells, differs) {
			v, _ := strconv.ParseFloat(row[slices.Index(rows[0], column)], 64)
			return v
		}
	}
	t.Fatalf("%s has no row with %v: %v\n%s", path, cells, err, text)
	return 0
}

func TestFiguresMatchTheRecords(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	reckon := func(args string) {
		cmd := exec.Command(commandLink(t), strings.Fields(args)...)
		cmd.Dir = root
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "reckon %s: %v\n%s", args, err, out)
	}
	var runs []rawRecord
	for i, rate := range []int{200, 100, 100} {
		reckon(fmt.Sprintf("simulate etcd simple uniform leader --duration 10s --slo 100ms "+
			"--rate %d --seed %d --result-location runs/%[2]d", rate, i))
		runs = append(runs, readRawRecord(t, filepath.Join(root, "runs", strconv.Itoa(i))))
	}
	reckon("plot runs -o . --name time --x time --window 1s --panel goodput --panel max")
	reckon("plot runs -o . --name hosts --where rate=200 --panel traffic")
	reckon("plot runs -o . --name curve --x throughput --panel max")
	reckon("plot runs -o . --name runs --where rate=100 --panel cdf --measure max")

	slowest := func(r rawRecord) float64 { return slices.Max(r.latencies(func(history.Op) bool { return true })) }
	goodput := func(r rawRecord) float64 {
		return float64(len(r.latencies(func(o history.Op) bool {
			return o.Return/time.Second == 2 && o.Return-o.Due <= 100*time.Millisecond
		})))
	}
	slowestIn := func(second time.Duration) float64 {
		if slices.ContainsFunc(runs[0].unanswered, func(due time.Duration) bool { return due/time.Second == second }) {
			return math.Inf(1)
		}
		return slices.Max(runs[0].latencies(func(o history.Op) bool { return o.Due/time.Second == second }))
	}
	sample := runs[0].events[slices.IndexFunc(runs[0].events, func(e history.Event) bool { return e.Kind == "traffic" })]
	for _, c := range []struct {
		file, column, row string
		want              float64
	}{
		{"time", "median", "measure=goodput from_s=2 to_s=3 rate=200", goodput(runs[0])},
		{"time", "median", "measure=goodput from_s=2 to_s=3 rate=100", (goodput(runs[1]) + goodput(runs[2])) / 2},
		{"time", "median", "unit=ms from_s=2 rate=200", slowestIn(2)},
		{"time", "median", "unit=ms from_s=4 rate=200", slowestIn(4)}, // in the outage
		{"hosts-traffic", "kb_per_s", "path=c1>n2", sample.Data["c1>n2"] / 1000 / sample.At.Seconds()},
		{"curve", "x_throughput_per_s", "rate=200", float64(len(runs[0].ops)) / 10},
		{"curve", "median", "rate=200", slowest(runs[0])},
		{"runs", "max_latency_ms", "percent=50", min(slowest(runs[1]), slowest(runs[2]))},
	} {
		got := tableValue(t, filepath.Join(root, c.file+".csv"), c.column, strings.Fields(c.row))
		assert.NotZero(t, c.want, "%+v", c)
		assert.False(t, got != c.want && !(math.Abs(got-c.want) <= 0.002), "%+v: the figure has %v", c, got)
	}
}

const cutClient = "etcd simple uniform cut --fault-from c1 --fault-to n2 --fault-at 3s --fault-for 4s " +
	"--duration 8s --rate 30 --write-ratio 1 --payload-size 10000 --link-latency 0"

func TestCutPathCarriesNoTraffic(t *testing.T) {
	t.Parallel()
	needHosts(t)
	checkCutTraffic(t, runWatched(t, cutClient, func(string) {}))
}

func TestSimulatedCutPathCarriesNoTraffic(t *testing.T) {
	t.Parallel()
	checkCutTraffic(t, runWatched(t, "simulate "+cutClient, func(string) {}))
}

func checkCutTraffic(t *testing.T, dir *results.Dir) {
	line := link.ReadTraffic(&history.History{Events: readRawRecord(t, dir.Path()).events})
	s, err := dir.ReadSummary()
	require.NoError(t, err)
	kilobytes := func(node string, from, to float64) (sum float64) {
		for i, rate := range line.Rates[link.Path{From: "c1", To: node}] {
			if line.From[i] >= from && line.To[i] <= to {
				sum += rate * (line.To[i] - line.From[i])
			}
		}
		return sum
	}
	cut := *s.Injections[0].InEffect + 0.25
	before := kilobytes("n2", 0, cut)
	during := kilobytes("n2", cut, 6.9)
	other := kilobytes("n1", cut, 6.9)
	assert.NotZero(t, before,
		"n2 got %v kB before the cut and %v kB during it, when n1 got %v kB", before, during, other)
	assert.Zero(t, during, "n2 got %v kB before the cut and %v kB during it, when n1 got %v kB", before, during, other)
	assert.NotZero(t, other,
		"n2 got %v kB before the cut and %v kB during it, when n1 got %v kB", before, during, other)
	// n1 gets at least a third of the 240 values of 10 kB.
	all := kilobytes("n1", 0, math.Inf(1))
	assert.GreaterOrEqual(t, all, 500.0, "expected about 800")
	assert.LessOrEqual(t, all, 2400.0, "expected about 800")
	if _, err := os.Stat(dir.Path(results.PlotsDir, "traffic.svg")); err != nil {
		t.Error(err)
	}
}
