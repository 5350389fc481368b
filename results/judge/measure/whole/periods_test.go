package whole

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// withLaterCuts returns the record with a further entry, which cuts a link between two followers at these seconds.
func withLaterCuts(r *record, seconds ...float64) *record {
	return &record{summarise: func(t *testing.T) results.Summary {
		h, info, _ := r.read(t)
		run := &missingRun{h: h, info: info, summary: summary.Of(h, info, nil)}
		return run.summariseWith(harmlessCuts{times: seconds})
	}}
}

func TestALimitDuringHoldsForEachFaultWithinItsSlice(t *testing.T) {
	isWriteOfC2 := func(o history.Op) bool { return o.Client == "c2" && o.Kind == history.Write }
	// The fault lasts from 10 to 20 s. Of the writes of c2, it loses 20 %, and the whole phase 10 %.
	run := withLaterCuts(failing(12, 14, isWriteOfC2), 29.5)
	expectFirst(t, run, map[string]check.Verdict{
		"unanswered{client=c2,kind=write} during < 15%":              missed,
		"unanswered{client=*,kind=*} during < 15%":                   missed,
		"good{client=*,kind=write} during > 85%":                     missed,
		"p90 all{client=c2,kind=write} during < 1s":                  missed,
		"p95{client=c2} during < 1s; unanswered{client=c1} = 0":      missed,
		"unanswered{client=c2,kind=write} during < 15% (value only)": met,
		"unanswered{client=c2,kind=write} during < 25%":              met,
		"unanswered{client=c2,kind=write} < 15%":                     met,
		"unanswered{client=c1} during = 0":                           met,
		"unanswered{kind=read} during = 0":                           met,
		"unanswered during < 15%":                                    met,
		"p95{client=c2} during < 1s; unanswered{client=c2} < 15%":    met,
	})
	got := applyAll(t, validSummary(t, run), "unanswered{client=*,kind=*} during < 15%")[0].Finding
	if want := "unanswered{client=c2,kind=write} under the fault at 10.0 s was "; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}

func validSummary(t *testing.T, r *record) results.Summary {
	s := r.summarise(t)
	s.Verdict = results.StatusValid
	s.Inconclusive = nil // a synthetic record has no links to verify
	return s
}

func TestALimitAfterHoldsInEachGap(t *testing.T) {
	slowRecovery := failing(21, 23, anyOp) // the heal is at 20 s
	expectFirst(t, withLaterCuts(slowRecovery, 25), map[string]check.Verdict{
		"unanswered after < 30%": missed, "good{client=c1} after > 70%": missed, "throughput after > 100": missed,
		"p99 after < 1s": missed, "mean after < 1s": missed, "downtime after < 1s": missed,
		"unanswered after < 45%": met, "p99 after < 1s; unanswered after < 45%": met, "downtime after < 3s": met,
		"downtime after < 1s (value only)": met, "unanswered before = 0": met,
	})
	expectFirst(t, withLaterCuts(slowRecovery, 22), map[string]check.Verdict{"downtime after < 1.5s": missed})
	expectFirst(t, withLaterCuts(electsAt(22), 25), map[string]check.Verdict{
		"leader changes after = 0": missed, "leader changes after < 2": met,
	})
	expectFirst(t, withLaterCuts(slowRecovery, 20.5, 25), map[string]check.Verdict{ // one entry
		"unanswered after = 0": met, "downtime after = 0": met,
	})
}

// The later fault catches the operations in flight, and its outage begins with them.
func TestALaterFaultIsNotBlamedOnTheGap(t *testing.T) {
	for _, flags := range []string{"", "balance=pinned", "arrival-process=poisson"} {
		run := runWithFaults("etcd wan duration=18s leader=n1 "+flags,
			"cut between=n2,n3 at=2s for=100ms; cut between=n2,n3 at=2.5s for=100ms; leader at=6s for=5s")
		s := validSummary(t, run)
		for i, k := range s.Injections {
			for name, v := range k.Worst.After[""] {
				isLoss := strings.HasPrefix(name, "errors") || strings.HasPrefix(name, "throughput")
				assert.NotNil(t, v, "%s: %s, %d; want none in a healthy gap", flags, name, i)
				assert.False(t, isLoss, "%s: %s, %d; want none in a healthy gap", flags, name, i)
			}
		}
		alone := mustFind(t, "downtime after").Read(measure.From(s)).Value
		if got := applyAll(t, s, fmt.Sprintf("downtime after < %.0fms", alone+1))[0]; got.Verdict != met {
			t.Errorf("%s: got %v (%s), want no downtime in the gaps", flags, got.Verdict, got.Detail)
		}
	}
}

func TestALimitDuringHoldsForTimesOfWritesAndPasses(t *testing.T) {
	slowDisk := runWithFaults("etcd simple duration=12s rate=20 leader=n1",
		"slow-disk at=1s for=3s disk-delay=100ms; cut between=n2,n3 at=11s for=100ms")
	expectFirst(t, slowDisk, map[string]check.Verdict{
		"excess during < 50ms": missed, "excess during < 50ms (value only)": met, "excess during < 1s": met,
	})
	slowLinks := runWithFaults("etcd simple duration=12s rate=20 leader=n1 link-latency=1ms",
		"shape between=clients,nodes latency=100ms at=1s for=3s; cut between=n2,n3 at=11s for=100ms")
	expectFirst(t, slowLinks, map[string]check.Verdict{
		"links alone during < 100ms": missed, "links alone{kind=read} during < 100ms": missed,
		"links alone during < 100ms (value only)": met, "links alone during < 1s": met,
	})
	slowUnderFault := workers(100*time.Millisecond, func(p *history.Pass) {
		if second(11) < p.Call && p.Call < second(19) {
			p.Return += time.Second
			p.Nodes[0].Completed += time.Second
		}
	})
	expectFirst(t, withLaterCuts(slowUnderFault, 27), map[string]check.Verdict{
		"pass time during < 500ms": missed, "pass time during < 500ms (value only)": met,
		"pass time during < 2s": met, "pass time after < 500ms": met,
	})
}

func TestWorstValuesAreRecounted(t *testing.T) {
	for _, faults := range []string{
		"leader at=2s for=3s; partial-partition at=10s for=3s",
		"isolate at=2s for=5s; pause at=4s for=2s; lossy at=12s for=2s",
	} {
		h, info, _ := runWithFaults("etcd wan duration=16s rate=20", faults).read(t)
		s := summary.Of(h, info, nil)
		if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 {
			t.Errorf("%s: got %q, want no difference", faults, wrong)
		}
		for i := range s.Injections {
			s.Injections[i].Worst = results.WorstValues{}
		}
		if len(resultstest.Recount(h, info, s)) == 0 {
			t.Errorf("%s: got no difference without the worst values, want some", faults)
		}
	}
}

func TestWorstValuesSurviveTheSummarysFile(t *testing.T) {
	s := validSummary(t, withLaterCuts(failing(12, 14, anyOp), 29.5))
	text, err := json.Marshal(s)
	require.NoError(t, err)
	var read results.Summary
	require.NoError(t, json.Unmarshal(text, &read))
	const limits = "unanswered{kind=read} during < 15%; p90 all during < 1s; unanswered during < 25%"
	if got, want := applyAll(t, read, limits), applyAll(t, s, limits); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnOlderSummaryDecidesNoNewLimitOnPeriods(t *testing.T) {
	s := validSummary(t, withLaterCuts(healthy, 25))
	s.Definitions = 18
	s.Thresholds = []check.Result{{Name: "unanswered during < 5%", Verdict: met}}
	for text, want := range map[string]check.Verdict{
		"unanswered during < 5%": met, "unanswered during < 6%": check.Unknown, "p50 after < 1s": check.Unknown,
		"unanswered < 6%": met, "downtime after < 1s": met, "unanswered during < 6% (value only)": met,
		"throughput during > 1000": missed, "p50 after < 1ns": missed,
	} {
		if got := applyAll(t, s, text)[0]; got.Verdict != want {
			t.Errorf("%s: got %v (%s), want %v", text, got.Verdict, got.Detail, want)
		}
	}
}

func TestFaultGaps(t *testing.T) {
	entry := func(n int, from, to float64) results.Injection {
		k := results.Injection{Entry: n, Acted: &from, InEffect: &from}
		if !math.IsInf(to, 1) {
			k.Healed = &to
		}
		return k
	}
	preparation := entry(2, 4, 5)
	preparation.Prepares = true
	type gaps = []measure.FaultGap
	for name, tc := range map[string]struct {
		injections []results.Injection
		want       gaps
	}{
		"two entries":   {[]results.Injection{entry(2, 6, 7), entry(1, 1, 3)}, gaps{{After: 1, From: 3, To: 6}}},
		"a repetition":  {[]results.Injection{entry(1, 1, 3), entry(1, 6, 7)}, nil},
		"in its pause":  {[]results.Injection{entry(1, 1, 2), entry(2, 3, 4), entry(1, 6, 7)}, nil},
		"adjacent":      {[]results.Injection{entry(1, 1, 3), entry(2, 3, 7)}, nil},
		"never healed":  {[]results.Injection{entry(1, 1, math.Inf(1)), entry(2, 6, 7)}, nil},
		"nested":        {[]results.Injection{entry(1, 1, 5), entry(2, 2, 3), entry(3, 6, 7)}, gaps{{From: 5, To: 6}}},
		"a preparation": {[]results.Injection{entry(1, 1, 3), preparation, entry(2, 6, 7)}, gaps{{From: 3, To: 6}}},
	} {
		if got := measure.FaultGaps(tc.injections); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
