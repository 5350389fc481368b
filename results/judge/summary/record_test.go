package summary

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Records of runs, below the testdata of package judge.
const (
	failoverRecord   = "simulated/leader" // a load of 4 s, with an outage from 1.4 to 2.7 s
	noElectionRecord = "bugs/etcd/elects-nobody"
)

var (
	passed   = []check.Result{{Name: "durable", Verdict: check.Valid}}
	violated = []check.Result{{Name: "durable", Verdict: check.Invalid}}
)

// readRecord reads a copy of the record.
func readRecord(t *testing.T, name string) *Record {
	t.Helper()
	path := filepath.Join(t.TempDir(), "run")
	require.NoError(t, os.CopyFS(path, os.DirFS(filepath.Join("../testdata", name))))
	dir, err := results.Open(path)
	require.NoError(t, err)
	r, err := ReadRecord(dir)
	require.NoError(t, err)
	return &r
}

func thresholdsOf(thresholds ...string) ThresholdFunc {
	return func(s results.Summary) (held []check.Result) {
		for _, text := range thresholds {
			held = append(held, measure.ApplyText(text, s, time.Second))
		}
		return held
	}
}

func verdictsOf(all []check.Result) string {
	var texts []string
	for _, c := range all {
		texts = append(texts, c.Name+" "+c.Verdict.String())
	}
	return strings.Join(texts, ", ")
}

func TestTheVerdictOfARecord(t *testing.T) {
	intact := func(*Record) {}
	lateHeal := func(r *Record) {
		i := slices.IndexFunc(r.History.Events, func(e history.Event) bool { return e.Kind == history.Healed })
		r.History.Events[i].At += time.Minute
	}
	lostLine := func(r *Record) { r.Streamed = map[string]int{results.OpsFile: r.History.Len() - 1} }
	lostAnswers := func(r *Record) {
		done := r.History.Events[len(r.History.Events)-1]
		done.Data["answers"] = 3
		r.Lines[answers.File] = 2
	}
	for _, tc := range []struct {
		name       string
		edit       func(*Record)
		checks     []check.Result
		want       results.Status
		hasDefects bool
	}{
		{"passed", intact, passed, results.StatusValid, false},
		{"only in memory", func(r *Record) { r.Dir = nil }, passed, results.StatusValid, false},
		{"violated", intact, violated, results.StatusInvalid, false},
		{"undecided", intact, []check.Result{{Name: "durable"}}, results.StatusUnknown, false},
		{"unchecked", intact, nil, results.StatusUnknown, false},
		{"a late heal", lateHeal, passed, results.StatusInconclusive, true},
		{"a late heal hides no violation", lateHeal, violated, results.StatusInvalid, true},
		{"lost answers of workers", lostAnswers, passed, results.StatusInconclusive, false},
		{"a lost operation may explain a violation", lostLine, violated, results.StatusInconclusive, false},
	} {
		r := readRecord(t, failoverRecord)
		tc.edit(r)
		s, _ := OfRecord(r, slices.Clone(tc.checks), nil)
		assert.Equal(t, tc.want, s.Verdict, tc.name)
		assert.Equal(t, tc.hasDefects, len(s.Defects) > 0, tc.name)
	}
}

func TestStoredThresholdsApplyUnlessOthersAreGiven(t *testing.T) {
	const missed, met = "outage < 1s", "outage < 2s"
	r := readRecord(t, failoverRecord)
	for i, step := range []struct {
		thresholds   ThresholdFunc
		status, held string
	}{
		{thresholdsOf(missed), "FAILED", missed + " invalid"},
		{nil, "FAILED", missed + " invalid"},
		{thresholdsOf(met), "VALID", met + " valid"},
		{thresholdsOf(missed, met), "FAILED", missed + " invalid, " + met + " valid"},
	} {
		r.Stored, _ = OfRecord(r, passed, step.thresholds)
		status, _, _ := strings.Cut(r.Stored.Answer, " ")
		got := []string{status, verdictsOf(r.Stored.Thresholds)}
		if want := []string{step.status, step.held}; !slices.Equal(got, want) {
			t.Fatalf("step %d: got %q, want %q", i, got, want)
		}
	}
}

func TestARunWithoutItsRecordIsHeldToItsStoredNumbers(t *testing.T) {
	r := readRecord(t, failoverRecord)
	r.Stored, _ = OfRecord(r, passed, nil)
	r.History = nil
	s, _ := OfRecord(r, nil, thresholdsOf("outage < 1s"))
	if !strings.HasPrefix(s.Answer, "FAILED") || s.Ops != r.Stored.Ops {
		t.Errorf("got %q with %+v, want FAILED with %+v", s.Answer, s.Ops, r.Stored.Ops)
	}
}

func TestAgainRecomputesNumbersOnlyFromAWholeRecord(t *testing.T) {
	r := readRecord(t, failoverRecord)
	want, _ := OfRecord(r, violated, nil)
	stale := want
	stale.Ops.OK = 1
	require.NoError(t, r.Dir.WriteSummary(stale))
	got, err := Again(r.Dir)
	diff := cmp.Diff(want.Ops, got.Ops)
	assert.Empty(t, diff)
	assert.NoError(t, err)
	assert.Equal(t, results.StatusInvalid, got.Verdict)

	require.NoError(t, r.Dir.WriteFile(results.OpsFile, nil))
	got, err = Again(r.Dir)
	assert.Error(t, err, "without operations: want the stored numbers and an error")
	assert.Equal(t, stale.Ops, got.Ops, "without operations: want the stored numbers and an error")
	if _, _, err := Read(r.Dir); err == nil {
		t.Error("Read accepts a record that has lost its operations")
	}
}

func TestAgainKeepsOnlyAStarvedRunStarved(t *testing.T) {
	for _, warnings := range [][]results.WarningKind{nil, {results.WarnStarved}} {
		r := readRecord(t, failoverRecord)
		stored, _ := OfRecord(r, violated, nil)
		stored.Findings.WarningKinds = warnings
		require.NoError(t, r.Dir.WriteSummary(stored))
		got, err := Again(r.Dir)
		assert.NoError(t, err, "stored with %v: %v; want the same starvation", warnings, got.Findings.WarningKinds)
		assert.Equal(t, warnings != nil, got.Findings.Starved(),
			"stored with %v: %v; want the same starvation", warnings, got.Findings.WarningKinds)
	}
}

func TestOnlyOurOwnRaftClusterIsExpectedToElect(t *testing.T) {
	for _, tc := range []struct {
		name, record string
		edit         func(*Info)
		want         bool
	}{
		{"no election for seven timeouts", noElectionRecord, func(*Info) {}, true},
		{"for four timeouts", noElectionRecord, func(in *Info) { in.ElectionTimeout = 1750 * time.Millisecond }, false},
		{"another protocol", noElectionRecord, func(in *Info) { in.Raft = false }, false},
		{"an observed cluster", noElectionRecord, func(in *Info) { in.Elsewhere = true }, false},
		{"a failover", failoverRecord, func(*Info) {}, false},
	} {
		h, in, err := Read(readRecord(t, tc.record).Dir)
		require.NoError(t, err)
		tc.edit(&in)
		warnings := Of(h, in, passed).Findings.WarningKinds
		if got := slices.Contains(warnings, results.WarnNoElection); got != tc.want {
			t.Errorf("%s: got the warnings %v, want %s: %t", tc.name, warnings, results.WarnNoElection, tc.want)
		}
	}
}

func TestOnlyASimulatedRunHasTheSimulatorsWarnings(t *testing.T) {
	for _, tc := range []struct {
		name, record string
		edit         func(*Info)
		want         []results.WarningKind
	}{
		{"within its limits", failoverRecord, func(*Info) {}, nil},
		{
			"another congestion control", failoverRecord, func(in *Info) { in.OtherCongestionControl = true },
			[]results.WarningKind{results.WarnSimulatedCongestionControl},
		},
		{"a real run", noElectionRecord, func(in *Info) { in.OtherCongestionControl = true }, nil},
	} {
		h, in, err := Read(readRecord(t, tc.record).Dir)
		require.NoError(t, err)
		tc.edit(&in)
		if got := Of(h, in, passed).Findings.SimulatorWarnings(); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestThePeakOfAClosedLoopIsThatOfAHealthyCluster(t *testing.T) {
	h, in, err := Read(readRecord(t, failoverRecord).Dir)
	require.NoError(t, err)
	if peak := Of(h, in, passed).Throughput.Peak; peak != nil {
		t.Errorf("an open loop: got a peak of %v, want none", *peak)
	}
	in.InFlight = 4
	got := Of(h, in, passed).Throughput
	if assert.NotNil(t, got.Peak, "with a fault: want the throughput before it") {
		assert.Equal(t, *got.Before, *got.Peak, "with a fault: want the throughput before it")
		assert.Greater(t, *got.Peak, got.OK, "with a fault: want the throughput before it")
	}
	h, in, err = Read(readRecord(t, "bugs/etcd/none").Dir)
	require.NoError(t, err)
	in.InFlight = 4
	got = Of(h, in, passed).Throughput
	if assert.NotNil(t, got.Peak, "without a fault: want the throughput of the whole load") {
		assert.Equal(t, got.OK, *got.Peak, "without a fault: want the throughput of the whole load")
	}
}
