package judge

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// In this record, n2 keeps the keys of revoked leases after a snapshot. No write is lost, and n1 is healthy.
const splicedRecord = bugRecords + "diverges-while-compacting"

func checkNamed(t *testing.T, checks []check.Result, name string) *check.Result {
	t.Helper()
	i := slices.IndexFunc(checks, func(c check.Result) bool { return check.KindOf(c) == check.Kind(name) })
	if i < 0 {
		t.Fatalf("got no check %s in %v", name, checks)
	}
	return &checks[i]
}

func TestASplicedHistoryAccusesOnlyTheNodeThatDiffers(t *testing.T) {
	dir := copied(t, splicedRecord)
	inMemory := summariseDir(t, dir, nil)
	r, checks, err := stream(dir, partSize)
	streamed, err := r.store(checks, err)
	require.NoError(t, err)
	const want = "INVALID  Agreement of replicas violated: the data of n2 differs from that of n1 and n3"
	for way, s := range map[string]results.Summary{"in memory": inMemory, "streamed": streamed} {
		assert.True(t, strings.HasPrefix(s.Answer, want),
			"%s: got %q with the defects %q, want %s", way, s.Answer, s.Inconclusive, want)
		assert.Empty(t, s.Inconclusive, way)
		for _, c := range s.Checks {
			citesLog := strings.Contains(c.Detail, "n1's") || strings.Contains(c.Detail, "own account")
			if c.Verdict == check.Invalid {
				assert.False(t, citesLog, "%s: %v; want no finding that rests on the history", way, c)
				assert.Nil(t, c.Missing, "%s: %v; want no finding that rests on the history", way, c)
			}
		}
		if c := checkNamed(t, s.Checks, "revisions"); c.Verdict != check.Invalid {
			t.Errorf("%s: got %v, want the violation that the answers show", way, c)
		}
	}
}

func TestFinalReadsShowALossBesideASplicedHistory(t *testing.T) {
	dir := copied(t, splicedRecord)
	s := summariseDir(t, dir, func(h *history.History) {
		*h = *h.Unpacked()
		first := h.Ops[slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Key == "3" && o.Wrote() })]
		for i := range h.Ops {
			if o := &h.Ops[i]; o.Stage == history.Final && o.Key == "3" {
				o.Value = first.Value
				o.Revision = first.Revision
				o.Version = 1
			}
		}
	})
	c := checkNamed(t, s.Checks, "durable")
	if assert.NotNil(t, c.Missing, "want lost writes of key 3 alone") {
		assert.Equal(t, []string{"3"}, c.Missing.Keys, "want lost writes of key 3 alone")
	}
	// Streaming decides neither check, and an earlier release's loss may rest on the history.
	for definitions, durable := range map[int]check.Verdict{s.Definitions: check.Invalid, 15: check.Unknown} {
		s.Definitions = definitions
		require.NoError(t, dir.WriteSummary(s))
		_, checks, err := stream(dir, partSize)
		require.NoError(t, err)
		for name, want := range map[string]check.Verdict{"durable": durable, "linearizable": check.Invalid} {
			if c := checkNamed(t, checks, name); c.Verdict != want {
				t.Errorf("streamed after definitions %d: got %v, want %s", definitions, c, want)
			}
		}
	}
}

func TestAFalseChangeLogCountsOnlyIfTheNodesAgree(t *testing.T) {
	for agree, want := range map[bool]check.Verdict{true: check.Invalid, false: check.Unknown} {
		s := summariseDir(t, copied(t, splicedRecord), func(h *history.History) {
			if agree {
				h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool {
					return e.Kind == history.Hash && e.Subject == "n2"
				})
			}
			isWatched := func(c history.Change) bool { return strings.HasPrefix(c.Key, "lease/") }
			h.Changes[slices.IndexFunc(h.Changes, isWatched)].Value = "other"
		})
		if c := checkNamed(t, s.Checks, "watch"); c.Verdict != want {
			t.Errorf("nodes agree: %t: got %v, want %s", agree, c, want)
		}
	}
}

func TestACheckWithoutTimeKeepsItsStoredViolation(t *testing.T) {
	dir := copied(t, bugRecords+"reads-locally")
	require.NoError(t, dir.WriteSummary(summariseDir(t, dir, nil)))
	r, err := readRecord(dir)
	require.NoError(t, err)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	fresh := slices.Collect(planResults(ended, r.Plan, r.History))
	if c := checkNamed(t, fresh, "linearizable"); c.Verdict != check.Unknown {
		t.Fatalf("without time or a stored result: got %v, want unknown", c)
	}
	if c := checkNamed(t, slices.Collect(r.results(ended)), "linearizable"); c.Verdict != check.Invalid {
		t.Errorf("out of time: got %v, want the stored violation", c)
	}
	killed := checkerOutput{why: "killed"}
	for _, name := range []string{"linearizable", "revisions"} { // the second is optional
		if c := checkNamed(t, killed.verdicts(&r), name); c.Verdict != check.Invalid {
			t.Errorf("killed: got %v, want the stored violation", c)
		}
	}
}

func TestLeasesAreCheckedAlikeInMemoryAndStreamed(t *testing.T) {
	dir := copied(t, "testdata/kinds/lease")
	want := checkNamed(t, summariseDir(t, dir, nil).Checks, "lease")
	_, checks, err := stream(dir, partSize)
	got := checkNamed(t, checks, "lease")
	if assert.NoError(t, err, "streamed: %v", got) {
		assert.Equal(t, want.String(), got.String(), "streamed: %v", got)
		assert.Equal(t, check.Valid, got.Verdict, "streamed: %v", got)
	}
}

// A restore undoes revocations, which a streamed check of leases would blame on the store.
func TestAWorkloadsCheckIsNotStreamedAfterARebuild(t *testing.T) {
	c := reckon.Check{
		Name: "lease", RunStreamed: func(check.Recording) check.Result { return check.Result{Verdict: check.Invalid} },
	}
	for name, want := range map[string]check.Verdict{"none": check.Invalid, "restore": check.Unknown} {
		s, err := newSkimmer(copied(t, bugRecords+name))
		require.NoError(t, err)
		if got := s.streamedResult(c, check.Result{}, false, nil); got.Verdict != want {
			t.Errorf("%s: got %v, want %s", name, got, want)
		}
	}
}
