package figure

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

const (
	walFlushes      = "etcd_disk_wal_fsync_duration_seconds"
	startTimeMetric = "process_start_time_seconds"
)

// A flush that takes long is a level until it returns. The time of a flush is what the member's own count and sum grew by, and a member that was started
// again, and counts from 0, has none for that second. While a member is dead it has none, and its line is interrupted.
func TestFlushTimes(t *testing.T) {
	const load = 2 * time.Second
	sample := func(member string, at, count, seconds float64) history.Event {
		return history.NewMetrics(member, map[string]float64{walFlushes + "_count": count, walFlushes + "_sum": seconds}).When(load + time.Duration(at*1e9))
	}
	again := func(member string, at, count, seconds float64) history.Event {
		e := sample(member, at, count, seconds)
		e.Data[startTimeMetric] = 4
		return e
	}
	h := &history.History{Events: []history.Event{
		sample("n1", -0.5, 100, 1), history.NewPhase("load").When(load),
		sample("n1", 0.5, 200, 1.2), sample("n2", 0.5, 10, 5), sample("n1", 1.5, 250, 6.2), // 100 in 0.2 s, 50 in 5 s
		sample("n2", 1.5, 10, 5),                               // none
		sample("n1", 2.5, 20, 0.1), sample("n1", 3.5, 30, 0.2), // started again; 10 in 0.1 s
		sample("n2", 4, 15, 7), // 5 in 2 s
		history.NewHeld(0, "n2", history.Dead).When(load + 4500e6), sample("n2", 6, 20, 8), sample("n2", 7, 30, 8.1), // counts from 0, and already has more than before
		again("n2", 8, 99, 9), again("n2", 9, 109, 10), // and once more
		history.NewPhase("drain").When(load + 10e9), history.NewPhase("done").When(load + 11e9),
	}}
	info := summary.Info{Duration: 10 * time.Second, ElectionTimeout: time.Second, Nodes: []string{"n1", "n2"}}
	v := newView(numbers.NewReading(h, info), results.Summary{LoadEnd: 10})
	want := map[string]plotter.XYs{"n1": {{X: 0, Y: 2}, {X: 0.5, Y: 2}, {X: 0.5, Y: 100}, {X: 1.5, Y: 100}, {X: 1.5, Y: math.NaN()}, {X: 2.5, Y: 10}, {X: 3.5, Y: 10}},
		"n2": {{X: 0.5, Y: 400}, {X: 4, Y: 400}, {X: 4, Y: math.NaN()}, {X: 6, Y: 10}, {X: 7, Y: 10}, {X: 7, Y: math.NaN()}, {X: 8, Y: 100}, {X: 9, Y: 100}}}
	got := v.flushTimes()
	for _, all := range got {
		for i := range all {
			all[i].Y = math.Round(all[i].Y*1e6) / 1e6
		}
	}
	if d := cmp.Diff(want, got, cmpopts.EquateNaNs()); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if v.flushes() == nil {
		t.Error("there is no figure")
	}
}

// No two of fifteen members have the same line.
func TestEveryMemberHasItsOwnLine(t *testing.T) {
	h := &history.History{Events: []history.Event{history.NewPhase("load")}}
	for s := range 3 {
		for i := range 15 {
			sample := map[string]float64{walFlushes + "_count": float64(10 * s), walFlushes + "_sum": float64(s)}
			h.Events = append(h.Events, history.NewMetrics(fmt.Sprint("n", i+1), sample).When(time.Duration(s)*time.Second))
		}
	}
	h.Events = append(h.Events, history.NewPhase("drain").When(3*time.Second))
	v := newView(numbers.NewReading(h, summary.Info{Duration: 3 * time.Second}), results.Summary{LoadEnd: 3})
	members := map[string]string{}
	legend := v.flushes().Panels[0].Legend
	for _, e := range legend {
		line := fmt.Sprint(canvas.LineStyle(e))
		if members[line] != "" {
			t.Errorf("%s and %s have the same line", members[line], e.Text)
		}
		members[line] = e.Text
	}
	if len(legend) != 15 {
		t.Errorf("%d members have a line", len(legend))
	}
}
