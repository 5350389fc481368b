package judge

import (
	"archive/zip"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// disturbedRecord unpacks a real run of etcd with workers, which had a burst of other work:
//
//	first-run                a killed leader at 10 s, and a build from 12 to 18 s
//	cpu60x4, cpu8x4          no fault, and 60 or 8 busy programs from 6 to 10 s
//	disk-direct4             no fault, and direct writes from 5 to 9 s; the record does not say whose
//	timeout2x-cpu60x4-later  a doubled election timeout, a killed leader at 2 s, and 60 busy programs from 9 s
//	slowdisk-disk4-later     a slow disk from 2 to 6 s, and buffered writes from 9 s
func disturbedRecord(t *testing.T, name string) *results.Dir {
	t.Helper()
	all, err := zip.OpenReader("testdata/disturbed/records.zip")
	require.NoError(t, err)
	defer all.Close()
	files, err := fs.Sub(all, name)
	require.NoError(t, err)
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, files))
	dir, err := results.Open(path)
	require.NoError(t, err)
	return dir
}

// heldTo returns a copy of the summary that is judged by the thresholds.
func heldTo(dir *results.Dir, s results.Summary, thresholds ...string) results.Summary {
	s, _ = summary.OfRecord(&summary.Record{Dir: dir, Stored: s}, nil, thresholdsOf(thresholds...))
	return s
}

func status(s results.Summary) string { return strings.Fields(s.Answer)[0] }

func TestRealBurstsExcuseOnlyWhatTheyCaused(t *testing.T) {
	for _, tc := range testenv.Few(2, []struct {
		record string
		burst  [2]float64 // zero if it was harmless
		want   map[string]string
	}{
		{"first-run", [2]float64{11.9, 17.7}, map[string]string{
			"stall < 5s": "INCONCLUSIVE", "stall < 1s": "FAILED", "part outage < 0.5s": "FAILED", "p50 < 9s": "VALID",
		}},
		{"cpu60x4", [2]float64{6.3, 10.2}, map[string]string{"p99 < 250ms": "INCONCLUSIVE", "p99 < 25ms": "FAILED"}},
		{"cpu8x4", [2]float64{}, map[string]string{"p99 < 250ms": "VALID"}},
		{"timeout2x-cpu60x4-later", [2]float64{9.2, 13.1}, map[string]string{"part outage < 2s": "FAILED"}},
		{"slowdisk-disk4-later", [2]float64{9.2, 13.9}, map[string]string{"part outage < 0.5s": "FAILED"}},
		{"disk-direct4", [2]float64{5.1, 9.1}, map[string]string{"part outage < 0.5s": "FAILED"}},
	}) {
		t.Run(tc.record, func(t *testing.T) {
			dir := disturbedRecord(t, tc.record)
			inMemory := summariseDir(t, dir, nil)
			var burst [2]float64
			if all := inMemory.Disturbances; len(all) > 0 {
				burst = [2]float64{all[0].Span[0], all[len(all)-1].Span[1]}
			}
			assert.InDelta(t, tc.burst[0], burst[0], 0.1, "%v; want them to span %v", inMemory.Disturbances, tc.burst)
			assert.InDelta(t, tc.burst[1], burst[1], 0.1, "%v; want them to span %v", inMemory.Disturbances, tc.burst)
			// Gates set starved runs aside, which would hide the regressions among these.
			warned := slices.Contains(inMemory.Findings.WarningKinds, results.WarnDisturbed)
			want := tc.burst[1] > 0
			assert.Equal(t, want, warned,
				"%q; want disturbed: %v, and not starved", inMemory.Findings.WarningKinds, want)
			assert.False(t, inMemory.Findings.Starved(),
				"got the warnings %q, want disturbed: %v, and not starved", inMemory.Findings.WarningKinds, want)
			r, checks, err := stream(dir, partSize)
			require.NoError(t, err)
			streamed, _ := r.summarise(r.withRecordChecks(checks), nil)
			for threshold, want := range tc.want {
				for way, s := range map[string]results.Summary{"in memory": inMemory, "streamed": streamed} {
					s = heldTo(dir, s, threshold)
					assert.Equal(t, want, status(s), "%s, %s: %q", threshold, way, s.Answer)
					assert.Equal(t, want == "INCONCLUSIVE", s.TooBusy, "%s, %s: %q", threshold, way, s.Answer)
				}
			}
		})
	}
}

func TestTheHeadlineNamesTheMissThatNoBurstExcuses(t *testing.T) {
	const excusable, real = "stall < 5s", "part outage < 0.5s"
	dir := disturbedRecord(t, "first-run")
	stored := summariseDir(t, dir, nil)
	for _, thresholds := range [][]string{{excusable, real}, {real, excusable}} {
		s, _ := summary.OfRecord(&summary.Record{Dir: dir, Stored: stored}, nil, thresholdsOf(thresholds...))
		if want := "FAILED  Threshold " + real; !strings.HasPrefix(s.Answer, want) {
			t.Errorf("%q: got %q, want %s", thresholds, s.Answer, want)
		}
	}
}

// The outage lasts from 3 to 4.1 s, and has an election.
func TestABurstExcusesOnlyWhatItOverlaps(t *testing.T) {
	for _, tc := range []struct {
		name, noise, threshold string
		from, to               float64
		want                   string
	}{
		{"CPU, during the outage", starvedNoise, "outage < 500ms", 3, 5, "INCONCLUSIVE"},
		{"CPU, before it", starvedNoise, "outage < 500ms", 0.5, 2.5, "FAILED"},
		{"CPU, after it", starvedNoise, "outage < 500ms", 6, 8, "FAILED"},
		{"CPU, during its last part", starvedNoise, "outage < 500ms", 4.2, 6, "FAILED"},
		{"CPU, during the election", starvedNoise, "leader changes = 0", 3, 5, "INCONCLUSIVE"},
		{"CPU, after the election", starvedNoise, "leader changes = 0", 6, 8, "FAILED"},
		{"other writes that slow no fsync", otherWrites, "outage < 500ms", 3, 5, "FAILED"},
		{"other writes, after it", otherWrites, "outage < 500ms", 6, 8, "FAILED"},
		{"the store's writes", ownWrites, "outage < 500ms", 3, 5, "FAILED"},
		{"unknown writes", diskNoise, "outage < 500ms", 3, 5, "FAILED"},
	} {
		dir := copied(t, "testdata/recorded/isolate")
		replaceNoise(t, dir, tc.noise, tc.from, tc.to)
		if s := heldTo(dir, summariseDir(t, dir, nil), tc.threshold); status(s) != tc.want {
			t.Errorf("%s: got %q with %v, want %s", tc.name, s.Answer, s.Disturbances, tc.want)
		}
	}
}

// The real flood lasts from 5 to 9 s. Its record does not say who wrote, so the test supplies that.
func TestOtherWritesCountOnlyWhileFsyncsAreSlow(t *testing.T) {
	withoutMetrics := func(h *history.History) {
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Metrics })
	}
	for _, tc := range []struct {
		name     string
		from, to float64
		edit     func(*history.History)
		want     bool
	}{
		{"during the flood", 5.2, 9, nil, true},
		{"before it", 0.5, 3.5, nil, false},
		{"a store that reports no fsyncs", 0.5, 3.5, withoutMetrics, true},
	} {
		dir := disturbedRecord(t, "disk-direct4")
		replaceNoise(t, dir, otherWrites, tc.from, tc.to)
		got := summariseDir(t, dir, tc.edit).Disturbances
		if excuses := len(got) == 1 && got[0].Excuses; excuses != tc.want {
			t.Errorf("%s: got %v, want one that excuses: %t", tc.name, got, tc.want)
		}
	}
}

func TestAFloodBesideASteadyWriterStillExcuses(t *testing.T) {
	dir := disturbedRecord(t, "disk-direct4")
	replaceNoise(t, dir, otherWrites, -99, 99)
	s := heldTo(dir, summariseDir(t, dir, nil), "part outage < 2s")
	all := s.Disturbances
	assert.Equal(t, "INCONCLUSIVE", status(s), "%q; want INCONCLUSIVE, and disturbances only around 5 to 9 s", s.Answer)
	if assert.NotEmpty(t, all, "%q; want INCONCLUSIVE, and disturbances only around 5 to 9 s", s.Answer) {
		assert.GreaterOrEqual(t, all[0].Span[0], 3.5,
			"%q; want INCONCLUSIVE, and disturbances only around 5 to 9 s", s.Answer)
		assert.LessOrEqual(t, all[len(all)-1].Span[1], 11.0,
			"%q; want INCONCLUSIVE, and disturbances only around 5 to 9 s", s.Answer)
	}
}

// The slowest operations begin with the outage, at 3 s.
func TestSteadyWorkExcusesOnlyWhileItFillsTheCPUs(t *testing.T) {
	neighbour := map[string]float64{"busy_pct": 58, "psi_cpu_pct": 10, "other_cpu_pct": 50}
	ownBurst := map[string]float64{"busy_pct": 100, "psi_cpu_pct": 100, "other_cpu_pct": 45}
	full := map[string]float64{"busy_pct": 100, "psi_cpu_pct": 100, "other_cpu_pct": 90}
	quiet := map[string]float64{"busy_pct": 25, "psi_cpu_pct": 60, "other_cpu_pct": 0}
	for _, tc := range []struct {
		name           string
		usual, between map[string]float64
		from, to       float64
		want           string
	}{
		{"throughout", full, full, 0, 0, "INCONCLUSIVE"},
		{"quiet before the outage", full, quiet, 0, 2, "INCONCLUSIVE"},
		{"quiet during it", full, quiet, 2.5, 4.6, "FAILED"},
		{"the run's own burst", ownBurst, neighbour, -99, 1.5, "FAILED"},
	} {
		dir := recordedWith(t, steadyNoise)
		h, _, err := dir.Sparse()
		require.NoError(t, err)
		load, _ := h.PhaseStart("load")
		for i, e := range h.Events {
			if e.Kind != history.Noise {
				continue
			}
			values := tc.usual
			if at := (e.At - load).Seconds(); tc.from < at && at < tc.to {
				values = tc.between
			}
			h.Events[i] = history.NewNoise(values).When(e.At)
		}
		writeLines(t, dir.Path(results.EventsFile), h.Events)
		if s := heldTo(dir, summariseDir(t, dir, nil), "max < 900ms"); status(s) != tc.want {
			t.Errorf("%s: got %q, want %s", tc.name, s.Answer, tc.want)
		}
	}
}

func TestABurstExcusesNothingWithoutTheRecord(t *testing.T) {
	dir := disturbedRecord(t, "cpu60x4")
	s := summariseDir(t, dir, nil)
	require.NoError(t, dir.WriteSummary(s))
	require.NoError(t, os.Remove(dir.Path(results.OpsFile)))
	if s = heldTo(dir, s, "p99 < 250ms"); status(s) != "FAILED" {
		t.Errorf("got %q, want FAILED", s.Answer)
	}
}

// dropOut makes c2 drop out of the first verify that is called after that many seconds of the load.
func dropOut(state string, after float64) func(*history.History) {
	return func(h *history.History) {
		load, _ := h.PhaseStart("load")
		p := &h.Passes[slices.IndexFunc(h.Passes, func(p history.Pass) bool {
			return p.Command == "verify" && (p.Call-load).Seconds() > after
		})]
		p.Outcome = history.Failed
		p.Successful = []string{"c1"}
		p.Failing = []string{"c2"}
		p.Nodes[slices.IndexFunc(p.Nodes, func(n history.PassNode) bool { return n.Node == "c2" })].State = state
	}
}

// The burst lasts from 6.3 to 10.2 s.
func TestAWorkerThatDropsOutIsExcusedOnlyDuringABurst(t *testing.T) {
	dir := disturbedRecord(t, "cpu60x4")
	for _, tc := range []struct {
		name       string
		edits      []func(*history.History)
		want, says string
	}{
		{"a lost lease", edits(dropOut("lost", 6.3)), "INCONCLUSIVE", "worker c2 lost its lease in verify"},
		{"no result", edits(dropOut("not completed", 6.3)), "INCONCLUSIVE", "worker c2 gave no result in verify"},
		{"a lost lease before it", edits(dropOut("lost", 1)), "UNKNOWN", "worker c2 lost its lease in verify"},
		{"no result after it", edits(dropOut("not completed", 11)), "UNKNOWN", "worker c2 kept its lease, but gave no"},
		{"during and after it", edits(dropOut("lost", 6.3), dropOut("lost", 11)), "UNKNOWN", "worker c2 lost"},
		{"an unreadable tree too", edits(dropOut("lost", 6.3), dropOut("failed", 11)), "UNKNOWN", "worker c2 lost"},
	} {
		s := summariseDir(t, dir, func(h *history.History) {
			for _, edit := range tc.edits {
				edit(h)
			}
		})
		assert.Equal(t, tc.want, status(s), tc.name)
		assert.Contains(t, s.Answer, tc.says, tc.name)
		assert.Equal(t, tc.want == "INCONCLUSIVE", s.TooBusy, tc.name)
	}
}

func edits(all ...func(*history.History)) []func(*history.History) { return all }
