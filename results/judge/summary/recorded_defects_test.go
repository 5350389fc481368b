package summary

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// keptDefects returns the defects of a run that has the summary, and whose validity checks cannot be repeated.
func keptDefects(t *testing.T, s results.Summary) []validity.Defect {
	t.Helper()
	r := Record{File: results.PlanFile{Others: []string{results.OtherHosts}}}
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	if err == nil {
		err = dir.WriteSummary(s)
	}
	if err == nil {
		r.Stored, err = dir.ReadSummary()
	}
	require.NoError(t, err)
	all, _ := r.Defects()
	return all
}

func TestStoredDefectsDoNotDependOnText(t *testing.T) {
	for _, want := range [][]validity.Defect{
		nil,
		{{Check: validity.Final, Why: "key 3 was not read"}},
		{{Check: validity.Answers, Why: "too early: by 1 s", Finding: "n1: an impossible answer"}},
		{{Check: validity.Clients, Why: "c2 sent nothing"}, {Check: validity.Injections, Why: "late"}},
	} {
		s := results.Summary{Defects: encodeDefects(want), Inconclusive: []string{"probes: text for people"}}
		if diff := cmp.Diff(want, keptDefects(t, s)); diff != "" {
			t.Errorf("(-stored, +read):\n%s", diff)
		}
	}
}

// An unfinished copy of a run is inconclusive. That must not excuse a violation which the whole record shows.
func TestStoredDamageOverridesOnlyAViolationThatItOverrodeBefore(t *testing.T) {
	damage := validity.Defect{Check: validity.Clients, Why: "c1 sent nothing", Record: true}
	for stored, want := range map[check.Verdict]bool{check.Invalid: true, check.Unknown: false, check.Valid: false} {
		got := keptDefects(t, results.Summary{
			Verdict: results.StatusInconclusive, Defects: encodeDefects([]validity.Defect{damage}),
			Checks: []check.Result{{Name: "durable", Verdict: stored}},
		})
		if assert.Len(t, got, 1, "beside a check that was %s", stored) {
			assert.Equal(t, want, got[0].Record, "beside a check that was %s", stored)
		}
	}
}

func TestOlderSummariesKeepTheirDefects(t *testing.T) {
	const late, finding = "strikes: fault 1 was late: by 6 s", "leaders: two nodes led in term 3: n1 and n2"
	violated := []check.Result{{Name: "durable", Verdict: check.Invalid}}
	for _, tc := range []struct {
		name    string
		summary results.Summary
		want    []validity.Defect
	}{
		{"none", results.Summary{Inconclusive: []string{"the load generator lagged: by 1 s"}}, nil},
		{
			"beside a violation",
			results.Summary{Verdict: results.StatusInvalid, Checks: violated, Inconclusive: []string{late}},
			[]validity.Defect{{Check: validity.Injections, Why: "fault 1 was late: by 6 s"}},
		},
		{
			"one that overrode a violation",
			results.Summary{
				Verdict: results.StatusInconclusive, Checks: violated, Inconclusive: []string{"final: key 3"},
			},
			[]validity.Defect{{Check: validity.Final, Why: "key 3", Record: true}},
		},
		{
			"a finding",
			results.Summary{Inconclusive: []string{finding}, StoreFindings: []string{finding}},
			[]validity.Defect{{Check: validity.Leaders, Finding: "two nodes led in term 3", Why: "n1 and n2"}},
		},
	} {
		if diff := cmp.Diff(tc.want, keptDefects(t, tc.summary)); diff != "" {
			t.Errorf("%s (-want, +got):\n%s", tc.name, diff)
		}
	}
}

func TestAStoredDefectReplacesOnlyTodaysOfItsName(t *testing.T) {
	dir, err := results.Open("../testdata/simulated/leader")
	require.NoError(t, err)
	r, err := ReadRecord(dir)
	require.NoError(t, err)
	r.Streamed = map[string]int{}
	isHeal := func(e history.Event) bool { return e.Kind == history.Healed }
	r.History.Events[slices.IndexFunc(r.History.Events, isHeal)].At += time.Minute
	today, _ := r.Defects()
	if len(today) == 0 {
		t.Fatal("a late heal is no defect")
	}
	stored := validity.Defect{Check: today[0].Check, Why: "stored"}
	r.Stored.Defects = encodeDefects([]validity.Defect{stored})
	others := slices.DeleteFunc(today, func(d validity.Defect) bool { return d.Check == stored.Check })
	got, _ := r.Defects()
	if diff := cmp.Diff(append([]validity.Defect{stored}, others...), got); diff != "" {
		t.Errorf("(-want, +got):\n%s", diff)
	}
}
