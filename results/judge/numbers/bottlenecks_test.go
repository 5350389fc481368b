package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestBottlenecksHaveAPhaseForEachFaultAndTarget(t *testing.T) {
	type injection struct {
		fault, target string
		from, to      float64
	}
	once := injection{"slow-disk", "n1", 1, 3}
	for _, tc := range []struct {
		name       string
		injections []injection
		slow       spanList // when an fsync of n1 takes 50 ms instead of 1
		writes     float64  // how many seconds they take at those times
		want       string
	}{
		{"no fault", nil, spanList{{0, 20}}, 0.1, " 50 true"},
		{"once", []injection{once}, spanList{{1, 3}}, 0.1, "during 50 true"},
		{"repeated", []injection{once, {"slow-disk", "n1", 11, 13}}, spanList{{1, 3}, {11, 13}}, 0.1, "during 50 true"},
		{"only the first", []injection{once, {"slow-disk", "n1", 5, 15}}, spanList{{1, 3}}, 0.1, "during 50 true"},
		{"only the second", []injection{once, {"slow-disk", "n1", 5, 8}}, spanList{{5, 8}}, 0.1, "during 50 true"},
		{"another target", []injection{{"slow-disk", "n2", 5, 15}, once}, spanList{{1, 3}}, 0.1, "during 50 true"},
		{"another fault", []injection{{"pause", "n1", 5, 15}, once}, spanList{{1, 3}}, 0.1, "during 50 true"},
		{"between", []injection{once, {"pause", "n1", 9, 19}}, spanList{{3, 9}}, 0.1, "between 50 true"},
		{"after", []injection{once, {"pause", "n1", 9, 18}}, spanList{{18, 20}}, 0.1, "after 50 true"},
		{"slower writes", []injection{once, {"pause", "n1", 9, 19}}, spanList{{1, 3}}, 0.6, "during 50 false"},
	} {
		info := Info{ElectionTimeout: time.Minute}
		var events []history.Event
		for i, in := range tc.injections {
			info.Planned = append(info.Planned, Planned{Fault: in.fault})
			events = append(events, eventAt(in.to, history.NewHealed(i, in.fault)),
				eventAt(in.from, history.NewInjected(history.Injection{Number: i})),
				eventAt(in.from, history.NewHeld(i, in.target, "slow")),
				eventAt(in.to, history.NewReleased(i, in.target, "slow")))
		}
		var ops []history.Op
		sum := 0.0
		for s := 0.0; s <= 20; s++ {
			const fsyncs = "etcd_disk_wal_fsync_duration_seconds"
			sample := map[string]float64{fsyncs + "_count": 10 * s, fsyncs + "_sum": sum}
			events = append(events, eventAt(s, history.NewMetrics("n1", sample)))
			fsync := 0.001
			took := 0.01
			if slices.ContainsFunc(tc.slow, func(at [2]float64) bool { return at[0] <= s && s < at[1] }) {
				fsync = 0.05
				took = tc.writes
			}
			sum = sum + 10*fsync
			ops = append(ops, steady(okWrite, s, min(20, s+1), 0.1, took)...)
		}
		d := readingOf(info, ops, events...).Numbers().Bottlenecks.Disk
		expect(t, tc.name, fmt.Sprint(d.Phase, " ", d.Fsync, " ", d.Full), tc.want)
	}
}
