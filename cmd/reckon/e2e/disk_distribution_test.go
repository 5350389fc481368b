package e2e_test

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// etcd's own histogram must have long fsyncs as often as the file. A draw for each flush of the device would double
// them, and so would draws for the flushes of its database.
func TestDiskDistributionMatchesEtcdsMetric(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const metric, share = "etcd_disk_wal_fsync_duration_seconds", 0.1
	file := filepath.Join(t.TempDir(), "fsyncs.txt")
	require.NoError(t, os.WriteFile(file, []byte(strings.Repeat("4ms\n", 9)+"260ms\n"), 0o666))
	dir := filepath.Join(t.TempDir(), "run")
	s := recordedIn(t, dir, func(int) []string {
		return append(strings.Fields(`etcd simple uniform slow-disk --fault-target all --fault-at 1s --fault-for 10s
			--duration 12s --write-ratio 1 --link-latency 1ms --failure-timeout 3s --disk-distribution`),
			file, "--result-location")
	})
	require.Equal(t, results.StatusValid, s.Verdict, s.Reason)
	require.Len(t, s.Injections, 1, s.Reason)
	require.True(t, s.Injections[0].Verified, s.Reason)
	var all, long float64
	for _, samples := range metricsDuringFault(t, dir) {
		first := samples[0]
		last := samples[len(samples)-1]
		count := last[metric+"_count"] - first[metric+"_count"]
		all = all + count
		long = long + count - (last[metric+"_le_0.256"] - first[metric+"_le_0.256"])
	}
	t.Logf("%v of %v fsyncs took more than 256 ms", long, all)
	assert.GreaterOrEqual(t, all, 100.0, "expected at least 100 fsyncs, and a share of %v", share)
	assert.InDelta(t, share*all, long, 5*math.Sqrt(all*share*(1-share)),
		"expected at least 100 fsyncs, and a share of %v", share)
}

// metricsDuringFault returns each node's samples between the injection and the end of the run's only fault.
func metricsDuringFault(t *testing.T, dir string) map[string][]map[string]float64 {
	events, err := os.ReadFile(filepath.Join(dir, "events.jsonl"))
	require.NoError(t, err)
	samples := map[string][]map[string]float64{}
	during := false
	for line := range bytes.Lines(events) {
		var e history.Event
		require.NoError(t, json.Unmarshal(line, &e))
		switch {
		case e.Kind == history.Injected || e.Kind == history.Healed:
			during = e.Kind == history.Injected
		case e.Kind == history.Metrics && during:
			samples[e.Subject] = append(samples[e.Subject], e.Sample())
		}
	}
	return samples
}
