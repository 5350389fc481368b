package numbers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Counters count during the load only, and across a restart.
func TestResources(t *testing.T) {
	const fsync = "etcd_disk_wal_fsync_duration_seconds_le_"
	h := &history.History{Events: []history.Event{{At: 2 * time.Second, Kind: history.Phase, Subject: "load"}}}
	for _, s := range []struct {
		node                                string
		at, started, cpu, memory, fast, all float64
	}{
		{"n1", 0, 1, 5, 10e6, 0, 500}, // slow fsyncs before the load
		{"n1", 1, 1, 6, 10e6, 0, 1000},
		{"n2", 2, 1, 0, 20e6, 0, 0},
		{"n1", 3, 1, 8, 90e6, 200, 1200}, // half of these two seconds are load
		{"n1", 5, 4, 3, 30e6, 100, 100},  // restarted
		{"n2", 6, 1, 0.5, 20e6, 90, 100},
		{"n1", 6, 4, 4, 30e6, 200, 200},
		{"n1", 7, 4, 50, 30e6, 200, 900}, // after the load
	} {
		e := history.NewMetrics(s.node, map[string]float64{
			metricStart: s.started, metricCPU: s.cpu, metricMemory: s.memory, metricDatabase: s.memory / 10,
			fsync + "0.001": s.fast, fsync + "0.011": s.all, fsync + "+Inf": s.all,
		})
		e.At = duration(s.at)
		h.Events = append(h.Events, e)
	}
	u := NewReading(h, Info{Duration: 4 * time.Second}).Numbers().Resources
	// n1 took 1 + 3 + 1 s, and n2 0.5 s. The 99th of n2's 100 fsyncs is the 9th of the 10 between 1 and 11 ms.
	if got, want := [4]float64{*u.PeakMemory, *u.Database, *u.CPUTime, *u.FsyncP99}, [4]float64{90e6, 9e6, 5500, 10}; got != want {
		t.Errorf("memory, database, CPU time and fsync p99 are %v, want %v", got, want)
	}
	h.Events = h.Events[:1]
	if u := NewReading(h, Info{Duration: 4 * time.Second}).Numbers().Resources; u != nil {
		t.Errorf("without metrics: %+v", u)
	}
}

func TestLateHeartbeatsCountWholeAcrossRestarts(t *testing.T) {
	h := &history.History{Events: []history.Event{{At: 2 * time.Second, Kind: history.Phase, Subject: "load"}}}
	count := func() *float64 {
		return NewReading(h, Info{Duration: 4 * time.Second}).Numbers().Resources.LateHeartbeats
	}
	for _, s := range []struct {
		node              string
		at, started, late float64
	}{
		{"n1", 0, 1, 0},
		{"n1", 1, 1, 100}, // before the load
		{"n2", 2, 1, 0},
		{"n1", 3, 1, 101},
		{"n1", 5, 4, 2}, // restarted
		{"n2", 6.5, 1, 4},
		{"n1", 6.5, 4, 2},
		{"n1", 8, 4, 200}, // after the load
	} {
		sample := map[string]float64{metricStart: s.started, metricMemory: 1, metricLateHeartbeats: s.late}
		h.Events = append(h.Events, history.NewMetrics(s.node, sample).When(duration(s.at)))
	}
	got := count()
	if assert.NotNil(t, got, "want 1 + 2 of n1 and 4 of n2") {
		assert.Equal(t, 7.0, *got, "want 1 + 2 of n1 and 4 of n2")
	}
	h.Events = h.Events[:1]
	for _, at := range []float64{3, 4} {
		h.Events = append(h.Events, history.NewMetrics("n1", map[string]float64{metricMemory: 1}).When(duration(at)))
	}
	if got := count(); got != nil {
		t.Errorf("a store without the counter: got %v, want none", *got)
	}
}
