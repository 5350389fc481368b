package validity_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// read reads a recorded run from a copy of its directory.
func read(tb testing.TB, path string) (*plan.Plan, *history.History) {
	tb.Helper()
	dir, err := results.Open(path)
	require.NoError(tb, err)
	p, _, err := dir.Plan()
	require.NoError(tb, err)
	h, _, err := dir.History()
	require.NoError(tb, err)
	return p, h
}

// recorded are the directories of real runs: those of the repository, and those that
// RECKON_RECORDED, a pattern, names.
func recorded(tb testing.TB) []string {
	tb.Helper()
	all, err := filepath.Glob("../testdata/recorded/*")
	require.NoError(tb, err, "recorded runs")
	require.GreaterOrEqual(tb, len(all), 2, "recorded runs")
	more, err := filepath.Glob(filepath.Join(os.Getenv("RECKON_RECORDED"), results.PlanName))
	require.NoError(tb, err)
	for _, plan := range more {
		all = append(all, filepath.Dir(plan))
	}
	return all
}

// Honest recordings violate no validity check.
func TestHonestRecords(t *testing.T) {
	for _, path := range recorded(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			p, h := read(t, path)
			for _, d := range validity.Violated(p, h) {
				t.Error(d)
			}
		})
	}
}

// A worker may be killed when its part is stored as done and its report is not written yet. Without an
// injection on it, a missing report is a fault of the record.
func TestKilledBeforeItsReport(t *testing.T) {
	p, h := read(t, "../testdata/recorded/timeline")
	ended := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Step == history.Finished })
	if ended < 0 {
		t.Fatal("no worker finished a part in this recording")
	}
	violated := func() bool {
		return slices.ContainsFunc(validity.Violated(p, h), func(d validity.Defect) bool { return d.Check == validity.Passes })
	}
	report := h.Events[ended]
	h.Events[ended] = history.NewVerified(0, history.EndInjected, "c99", "another worker is gone").When(report.At)
	if !violated() {
		t.Error("a report is missing, and nothing says why: no validity check is violated")
	}
	h.Events[ended] = history.NewVerified(0, history.EndInjected, report.Subject, "its process is gone").When(report.At)
	if violated() {
		t.Error("the worker was killed before it could report: a validity check is violated")
	}
}

// A stream that was opened at an impossible time violates the validity check, and nothing else happens.
func TestStreamOpenedTooEarly(t *testing.T) {
	p, h := read(t, "../testdata/kinds/lease")
	h.Notices[0].At = -time.Hour
	if !slices.ContainsFunc(validity.Violated(p, h), func(d validity.Defect) bool { return d.Check == validity.Watches }) {
		t.Error("no validity check is violated")
	}
}

// A member that was killed says afterwards that it started later.
func TestNeverKilled(t *testing.T) {
	for _, c := range []struct {
		name     string
		started  [4]float64 // twice before the kill, twice after
		violated bool
	}{
		{"the same process", [4]float64{7.5, 7.5, 7.5, 7.5}, true},
		{"another", [4]float64{7.5, 7.5, 9.5, 9.5}, false},
		{"a sample was recorded late", [4]float64{7.5, 7.5, 7.5, 9.5}, false},
		{"a sample was answered late", [4]float64{7.5, 9.5, 9.5, 9.5}, false},
		{"the kernel does not tell", [4]float64{7, 7, 7, 7}, false},
	} {
		p, h := read(t, "../testdata/kinds/lease")
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Metrics })
		i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Held })
		held := h.Events[i]
		for n, at := range []time.Duration{-200, -100, 2700, 2800} {
			sample := history.NewMetrics(held.Subject, map[string]float64{"process_start_time_seconds": c.started[n]})
			h.Events = append(h.Events, sample.When(held.At+at*time.Millisecond))
		}
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
		found := validity.Violated(p, h)
		violated := slices.ContainsFunc(found, func(d validity.Defect) bool { return d.Check == validity.Observed })
		if violated != c.violated {
			t.Errorf("%s: %v", c.name, found)
		}
	}
}

// Each row changes one fact of an honest record.
func TestSingleEdits(t *testing.T) {
	first := func(h *history.History, kind history.EventKind) *history.Event {
		return &h.Events[slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == kind })]
	}
	for _, tc := range []struct {
		name string
		edit func(*history.History)
		of   validity.Name
		want bool
	}{
		{"a probe's wider bounds", func(h *history.History) { first(h, history.Probe).Data["ceiling_ms"] += 50 },
			validity.Probes, true},
		{"a pass that never stood still", func(h *history.History) { h.Passes[0].Stood = 0 }, validity.Passes, false},
		{"a negative standstill", func(h *history.History) { h.Passes[0].Stood = -1 }, validity.Passes, true},
	} {
		p, h := read(t, "../testdata/recorded/timeline")
		tc.edit(h)
		found := validity.Violated(p, h)
		if got := slices.ContainsFunc(found, func(d validity.Defect) bool { return d.Check == tc.of }); got != tc.want {
			t.Errorf("%s: got %v, want a defect of %s: %t", tc.name, found, tc.of, tc.want)
		}
	}
}
