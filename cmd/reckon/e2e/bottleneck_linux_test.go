package e2e_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

const (
	linkRow    = "busiest link"
	backlogRow = "TCP backlog"
	diskRow    = "slowest disk"
)

// bottleneckRun makes a valid run of etcd, and returns the text of its rows of bottlenecks by their labels.
func bottleneckRun(t *testing.T, arguments string) (map[string]string, results.Summary) {
	t.Helper()
	command := strings.Fields("etcd " + arguments)
	for name, value := range map[string]string{"--leader": "n1", "--duration": "6s"} {
		if !slices.Contains(command, name) {
			command = append(command, name, value)
		}
	}
	_, s := validRun(t, nil, command)
	rows := map[string]string{}
	for _, row := range scorecard.Of(s).Rows {
		if slices.Contains([]string{linkRow, backlogRow, diskRow}, row.Label) {
			rows[row.Label] = row.Value + " " + row.Detail
		}
	}
	t.Log(rows)
	return rows, s
}

func TestBottleneckIsShown(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const (
		writes = " --write-ratio 1 --max-key 9 --payload-size "
		reads  = " --write-ratio 0.1 --max-key 3 --payload-size "
		// Heartbeats wait in the same queues as the load, and an election would move the bottleneck.
		patient = " --failure-timeout 3s"
		shape   = "simple uniform shape --fault-at 1s --fault-for 4s" + patient
		disk    = "uniform slow-disk --fault-at 1s --fault-for 4s"
	)
	for _, tc := range []struct {
		name, run, row, want string
		always               bool
	}{
		{"all paths", "simple uniform none --link-rate 1mbit --rate 130" + writes + "1000", linkRow, "on n1>n", false},
		{
			"one path", shape + " --fault-from n1 --fault-to n2 --fault-rate 1mbit" + writes + "2000",
			linkRow, "of 1 Mbit/s on n1>n2, during", true,
		},
		{
			"path of requests", shape + " --fault-from c1 --fault-to n3 --fault-rate 300kbit" + writes + "2000",
			linkRow, "on c1>n3, during", false,
		},
		{
			"path of answers", shape + " --fault-from n2 --fault-to c1 --fault-rate 300kbit" + reads + "2000",
			linkRow, "on n2>c1, during", false,
		},
		{
			"paths of a WAN", "wan uniform none --leader n2 --link-rate 2mbit" + patient + writes + "3000",
			linkRow, "on [data centre 2]>[", false,
		},

		{
			"host of five", "simple uniform none --host-rate 4mbit --number-nodes 5 --rate 20" + writes + "8000",
			linkRow, "of 4 Mbit/s from n1", false,
		},
		{
			"host of three", "simple uniform none --host-rate 2mbit --leader n2 --rate 70" + patient + writes + "2000",
			linkRow, "from n2", false,
		},
		{
			"host of a client", "simple uniform none --host-rate 1mbit --number-nodes 1 --rate 80" + writes + "2000",
			linkRow, "from c1", false,
		},
		{
			"host of readers", "simple uniform none --host-rate 3mbit --balance sticky" + patient + reads + "4000",
			linkRow, "from n1", false,
		},
		{
			"host in a WAN", "wan uniform none --host-rate 4mbit --leader n3" + patient + writes + "3000",
			linkRow, "from n3", false,
		},

		{"loss of 2 %", "simple uniform none --link-loss 2" + writes + "4000", backlogRow, "on n1>n", false},
		{"loss of 5 %", "simple uniform none --link-loss 5 --leader n2" + writes + "3000", backlogRow, "on n2>n", false},
		{
			"loss on one path", shape + " --fault-from n1 --fault-to n3 --fault-loss 5" + writes + "8000",
			backlogRow, "on n1>n3", true,
		},
		{
			"loss of requests", shape + " --fault-from c1 --fault-to n2 --fault-loss 10" + writes + "8000",
			backlogRow, "on c1>n2", false,
		},
		{
			"loss in a WAN", "wan uniform none --link-latency 40ms --link-loss 1" + writes + "4000",
			backlogRow, "on n1>n", false,
		},

		{"disk of the leader", "simple " + disk, diskRow, "on n1, during", true},
		{"disk of a follower", "simple " + disk + " --fault-target n2 --disk-delay 50ms", diskRow, "on n2, during", false},
		{"disk on fast links", "simple " + disk + " --disk-delay 10ms --link-latency 1ms", diskRow, "on n1, during", false},
		{"uneven disk", "simple " + disk + " --disk-delay 5ms --disk-spread 40ms", diskRow, "on n1, during", false},
		{
			"disk in a WAN", "wan " + disk + " --number-nodes 5 --fault-target n4 --disk-delay 300ms",
			diskRow, "on n4, during", false,
		},
	} {
		if !tc.always && !testenv.Exhaustive() {
			continue
		}
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			rows, s := bottleneckRun(t, tc.run)
			if !strings.Contains(rows[tc.row], tc.want) {
				t.Errorf("the row %s is %q, want %q in it", tc.row, rows[tc.row], tc.want)
			}
			if alone := s.LinksAlone.All; alone == nil || *alone > s.Latency.All.P50 {
				t.Errorf("links alone is missing, or above the p50 of %v ms", s.Latency.All.P50)
			}
		})
	}
}

// needQuietMachine skips a test that a busy CPU or disk would fail.
func needQuietMachine(t *testing.T) {
	testenv.NeedExhaustive(t, "test-alone")
	needHosts(t)
}

// Each slice that is compared has a single route. Of two routes that are equally common, the median would be the
// slowest write on the shorter one.
func TestBottleneckIsAbsentFromHealthyRuns(t *testing.T) {
	needQuietMachine(t)
	for topology, flags := range map[string]string{"simple": "", "wan": " --balance pinned"} {
		for nodes := 1; nodes <= 7; nodes++ {
			t.Run(fmt.Sprint(topology, nodes), func(t *testing.T) {
				rows, s := bottleneckRun(t, fmt.Sprintf("%s uniform none --number-nodes %d%s", topology, nodes, flags))
				if len(rows) > 0 {
					t.Errorf("got %v, want no bottleneck", rows)
				}
				compared := 0
				for _, writes := range s.Slices {
					if writes.Label != results.ByNode || writes.Kind != "write" || writes.Latency.All == nil {
						continue
					}
					compared++
					p50 := writes.Latency.All.P50
					alone := *writes.LinksAlone.All
					assert.GreaterOrEqual(t, p50, alone,
						"writes through %s take %v ms, and %v ms on the links alone", writes.Name, p50, alone)
					assert.LessOrEqual(t, p50-alone, math.Max(5, 0.1*alone),
						"writes through %s take %v ms, and %v ms on the links alone", writes.Name, p50, alone)
				}
				if compared == 0 {
					t.Error("no node has a latency of writes")
				}
			})
		}
	}
}

func TestBottleneckIsAbsentUnderOtherFaults(t *testing.T) {
	needQuietMachine(t)
	for _, fault := range []string{
		"leader", "pause", "isolate", "isolate-follower", "partial-partition", "one-way", "intermittent-full",
		"restart-all", "drop-connections", "slow-link",
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			if rows, _ := bottleneckRun(t, "simple uniform "+fault+" --duration 12s"); len(rows) > 0 {
				t.Errorf("got %v, want no bottleneck", rows)
			}
		})
	}
}
