package judge

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/foreign"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// recordings calls do with every recorded run that there is as test data.
func recordings(t *testing.T, do func(t *testing.T, dir *results.Dir, h *history.History)) {
	var all []string
	for _, pattern := range []string{"testdata/*/*/ops.jsonl", "../*/testdata/*/ops.jsonl"} {
		found, err := filepath.Glob(pattern)
		require.NoError(t, err)
		all = append(all, found...)
	}
	if len(all) < 5 {
		t.Fatalf("recorded runs: %q", all)
	}
	for _, path := range all {
		t.Run(filepath.Base(filepath.Dir(path)), func(t *testing.T) {
			dir, err := results.Open(filepath.Dir(path))
			require.NoError(t, err)
			h, _, err := dir.History()
			require.NoError(t, err)
			do(t, dir, h)
		})
	}
}

// TestJudgesAgree asks the check by revisions, the exact algorithm for registers and porcupine about
// every recorded run, as it is and with a read that answers what had been overwritten.
func TestJudgesAgree(t *testing.T) {
	recordings(t, func(t *testing.T, _ *results.Dir, h *history.History) {
		for _, want := range []check.Verdict{check.Valid, check.Invalid} {
			if want == check.Invalid && !stale(h) {
				t.Fatal("no read of the run could be stale")
			}
			decided := 0
			for judge, v := range map[string]check.Verdict{
				"revisions": check.Revisions(h).Verdict,
				"register":  check.Linearizable(t.Context(), h, check.Bounds{}).Verdict,
				"porcupine": porcupines(t, h),
			} {
				if v == want {
					decided++
				} else if v != check.Unknown || judge != "revisions" || stores(h) {
					t.Errorf("%s says %v, want %v", judge, v, want)
				}
			}
			if decided < 2 {
				t.Errorf("%d judges say %v", decided, want)
			}
		}
	})
}

// stores reports whether answers have the store's revision, which records of earlier releases lack.
func stores(h *history.History) bool {
	return slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Store != 0 })
}

// porcupines has porcupine search for an order of each register by itself, without its revisions.
func porcupines(t *testing.T, h *history.History) check.Verdict {
	t.Helper()
	var all foreign.History
	for _, o := range registerOps(h) {
		if o.Outcome == history.Failed || o.Kind == history.Read && o.Outcome != history.OK {
			continue
		}
		all = append(all, foreign.Op{
			Process: o.Process, Do: o.Kind.String(), Key: o.Key, Value: o.Value, Nil: o.Kind == history.Read && o.Version == 0,
			Unknown: o.Outcome == history.Unknown, Call: int64(o.Call), End: int64(o.Return),
		})
	}
	v, err := all.Judge(foreign.Promise{Model: "register"}, 30*time.Second)
	require.NoError(t, err)
	return v.Verdict
}

// stale has a read of a register answer what an earlier read of it did, although a write between the
// two had been acknowledged. The history is changed.
func stale(h *history.History) bool {
	registers := registerOps(h)
	for _, r := range slices.Backward(registers) {
		for _, old := range registers {
			if r.Kind != history.Read || r.Outcome != history.OK || r.Serializable || old.Kind != history.Read || old.Key != r.Key || old.Version == 0 {
				continue
			}
			if !slices.ContainsFunc(registers, func(w history.Op) bool {
				return w.Kind == history.Write && w.Key == r.Key && w.Outcome == history.OK && w.Call > old.Return && w.Return < r.Call
			}) {
				continue
			}
			i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Client == r.Client && o.Process == r.Process && o.Call == r.Call })
			o := &h.Ops[i]
			o.Value = old.Value
			o.Revision = old.Revision
			o.Version = old.Version
			o.Created = old.Created
			return true
		}
	}
	return false
}

// TestStreamed: a run that is read from its files as it is judged has the verdicts of one in memory,
// with the same evidence; as it is, and with lies about any of its operations.
func TestStreamed(t *testing.T) {
	recordings(t, func(t *testing.T, from *results.Dir, h *history.History) {
		dir := copied(t, from.Path())
		verdicts := map[check.Verdict]int{}
		seeds := 40
		least := 10
		if testing.Short() {
			seeds = 10
			least = 1
		}
		for seed := range uint64(seeds) {
			rng := rand.New(rand.NewPCG(seed, 16))
			told := *h
			told.Ops = slices.Clone(h.Ops)
			for range min(seed, 2) { // the first time nothing is changed
				disturb(told.Ops, rng)
			}
			var lines []byte
			for i := range told.Ops {
				lines = append(told.Ops[i].AppendJSON(lines), '\n')
			}
			require.NoError(t, dir.WriteFile(results.OpsFile, lines))
			rec, err := results.OpenRecording(dir)
			require.NoError(t, err)
			want := check.Revisions(&told)
			if got, _ := check.RevisionsOf(rec); !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d: streamed %v\nin memory %v", seed, got, want)
			}
			verdicts[want.Verdict]++
			if seed < 4 {
				sameChecks(t, dir, &told)
			}
		}
		if stores(h) && verdicts[check.Invalid] < least {
			t.Errorf("few lies were found: %v", verdicts)
		}
	})
}

// disturb exchanges what two operations of a kind answered, or moves one in time.
func disturb(ops []history.Op, rng *rand.Rand) {
	for range 1000 {
		a := &ops[rng.IntN(len(ops))]
		b := &ops[rng.IntN(len(ops))]
		if a.Kind != b.Kind || a.Outcome != history.OK || b.Outcome != history.OK || a.Txn != nil || b.Txn != nil || a.Key != b.Key || a.Revision == b.Revision {
			continue
		}
		switch rng.IntN(3) {
		case 0:
			a.Value, b.Value = b.Value, a.Value
		case 1:
			a.Revision, a.Store, a.Version, b.Revision, b.Store, b.Version = b.Revision, b.Store, b.Version, a.Revision, a.Store, a.Version
		default:
			a.Call, a.Return, b.Call, b.Return = b.Call, b.Return, a.Call, a.Return
		}
		return
	}
}

// sameChecks: what Stream decides is what the plan's checks do, given all of the record.
func sameChecks(t *testing.T, dir *results.Dir, h *history.History) {
	t.Helper()
	p, _, err := dir.Plan()
	require.NoError(t, err)
	_, streamed, err := stream(dir, 1<<17) // so that keys are judged in several parts
	require.NoError(t, err)
	decided := 0
	for _, c := range p.Checks() {
		i := slices.IndexFunc(streamed, func(r check.Result) bool { return r.Name == c.Name })
		switch got, want := streamed[i], c.Run(t.Context(), h); {
		case got.Verdict == check.Unknown:
		case got.Verdict != want.Verdict:
			t.Errorf("streamed %v\nin memory %v", got, want)
		default:
			decided++
		}
	}
	if _, whole := h.PhaseStart("done"); whole && decided == 0 {
		t.Errorf("nothing was decided: %v", streamed)
	}
}

// TestStreamedSummary: the summary of a recorded run is the same whether memory holds its record or not.
func TestStreamedSummary(t *testing.T) {
	testenv.Long(t)
	decided := 0
	recordings(t, func(t *testing.T, from *results.Dir, _ *history.History) {
		dir := copied(t, from.Path())
		want, err := testJudge.Conclude(dir)
		require.NoError(t, err)
		got, err := testJudge.Stream(dir)
		require.NoError(t, err)
		if same(t, want, got) {
			decided++
		}
	})
	if decided < 4 { // those of others have checks that need all of the record at once
		t.Errorf("all checks were decided of %d runs", decided)
	}
}

// TestStreamedLocks: waiting for another's lock is no outage in a record that memory does not hold either.
func TestStreamedLocks(t *testing.T) {
	const waits = 2 * time.Second
	dir := judgetest.Record(t, 5000)
	h, info, err := summary.Read(dir)
	require.NoError(t, err)
	var lines []byte
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Stage == history.Load {
			o.Lock = "lock/1"
			o.Waited = waits
			o.Return = o.Return + waits
		}
		lines = append(h.Ops[i].AppendJSON(lines), '\n')
	}
	require.NoError(t, dir.WriteFile(results.OpsFile, lines))
	s, err := testJudge.Stream(dir)
	require.NoError(t, err)
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
	gap := s.Unavailability.LongestGap
	assert.Positive(t, gap, "the longest gap is %v ms, and every operation took 5 ms once it had its lock", gap)
	assert.Less(t, gap, 100.0, "the longest gap is %v ms, and every operation took 5 ms once it had its lock", gap)
}

// TestStreamedByKey: of a store whose answers lack its revision, keys are judged in parts, as all at once; and a
// violation in any part counts.
func TestStreamedByKey(t *testing.T) {
	dir := judgetest.Record(t, 20_000)
	h, _, err := dir.History()
	require.NoError(t, err)
	for _, want := range []check.Verdict{check.Valid, check.Invalid} {
		if want == check.Invalid {
			if !stale(h) {
				t.Fatal("no read could be stale")
			}
			var lines []byte
			for _, o := range h.Ops {
				lines = append(o.AppendJSON(lines), '\n')
			}
			require.NoError(t, dir.WriteFile(results.OpsFile, lines))
		}
		for _, size := range []int64{partSize, 1 << 20} {
			_, all, err := stream(dir, size)
			require.NoError(t, err)
			i := slices.IndexFunc(all, func(r check.Result) bool { return r.Name == "linearizable" })
			r := all[i]
			assert.Equal(t, want, r.Verdict, "in parts of %d bytes, want %s", size, want)
			assert.Equal(t, size < partSize, strings.Contains(r.Detail, "parts"),
				"in parts of %d bytes, want %s", size, want)
			assert.Equal(t, want == check.Invalid, len(r.Evidence) > 0, "in parts of %d bytes, want %s", size, want)
			for _, r := range all {
				if want == check.Valid && r.Verdict != want {
					t.Errorf("in parts of %d bytes: %v", size, r)
				}
			}
		}
	}
}

// TestStreamedDefects: a defect of the harness that is in the events is found without the operations.
func TestStreamedDefects(t *testing.T) {
	testenv.Long(t)
	dir := copied(t, "testdata/kinds/etcd")
	honest, err := dir.Events()
	require.NoError(t, err)
	tried := 0
	for _, c := range planted {
		if !slices.Contains([]validity.Name{validity.Injections, validity.Observed, validity.Probes, validity.Traffic, validity.Leaders}, c.want) {
			continue
		}
		h := &history.History{Events: slices.Clone(honest)}
		for i := range h.Events {
			h.Events[i].Data = maps.Clone(h.Events[i].Data)
		}
		c.do(h)
		if reflect.DeepEqual(h.Events, honest) {
			continue // this run has nothing of the kind
		}
		var lines []byte
		for _, e := range h.Events {
			b, err := json.Marshal(e)
			require.NoError(t, err)
			lines = append(append(lines, b...), '\n')
		}
		require.NoError(t, dir.WriteFile(results.EventsFile, lines))
		s, err := testJudge.Stream(dir)
		assert.NoError(t, err, c.name)
		assert.NotEmpty(t, s.Inconclusive, c.name)
		require.NoError(t, os.Remove(dir.Path(results.SummaryFile))) // it would be kept for the next record
		tried++
	}
	if tried < 8 {
		t.Errorf("%d defects were planted", tried)
	}
	require.NoError(t, os.Remove(dir.Path(results.ChangesFile)))
	s, err := testJudge.Stream(dir)
	assert.NoError(t, err, "without the store's own account")
	assert.Contains(t, strings.Join(s.Inconclusive, "\n"), results.ChangesFile+" is not what was recorded: it holds 0 lines",
		"without the store's own account")
}

// TestFollow: a violation is found while the run is still being recorded.
func TestFollow(t *testing.T) {
	from, err := results.Open("testdata/kinds/etcd")
	require.NoError(t, err)
	h, _, err := from.History()
	require.NoError(t, err, "no read can be stale %v", err)
	require.True(t, stale(h), "no read can be stale %v", err)
	file, err := from.ReadPlan()
	require.NoError(t, err)
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	require.NoError(t, dir.WritePlan(file))
	found := make(chan check.Result, 1)
	go Follow(t.Context(), dir, func(r check.Result) { found <- r })
	shift := h.Ops[len(h.Ops)-1].Return
	for _, o := range h.Ops {
		require.NoError(t, dir.Op(o))
	}
	// The run goes on, and nobody closes its record.
	for n := 1; n <= 2; n++ {
		at := shift + time.Duration(n)*time.Minute
		require.NoError(t, dir.Op(history.Op{Client: "c1", Process: 1<<20 + n, Key: history.ServingKey, Stage: history.Probing, Call: at, Return: at, Outcome: history.OK, Store: 1<<20 + int64(n)}))
	}
	select {
	case r := <-found:
		assert.Equal(t, check.Invalid, r.Verdict)
		assert.NotEmpty(t, r.Evidence)
		assert.Contains(t, r.Detail, "revision")
	case <-time.After(5 * time.Minute): // it has the lowest priority
		t.Error("nothing was found")
	}
}

// registerOps returns the operations on the history's registers.
func registerOps(h *history.History) (ops []history.Op) {
	for _, at := range h.RegisterPlaces() {
		ops = append(ops, h.At(int(at)))
	}
	return ops
}
