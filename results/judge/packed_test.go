package judge

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// Errors in a long record are found as in a short one: its operations fill many blocks.
func TestPlantedInLongRecord(t *testing.T) {
	dir := judgetest.Record(t, 50_000)
	p, file, err := dir.Plan()
	require.NoError(t, err)
	honest, _, err := dir.History()
	require.NoError(t, err)
	s := subject{"long", p, file, honest}
	for what, c := range map[string]struct {
		plant func(h *history.History)
		want  results.Status
	}{
		"nothing": {func(*history.History) {}, results.StatusValid},
		"a stale read": {func(h *history.History) {
			if !stale(h) {
				t.Fatal("no read could be stale")
			}
		}, results.StatusInvalid},
		"an operation is missing": {func(h *history.History) { h.Ops = slices.Delete(h.Ops, 30_000, 30_001) }, results.StatusInconclusive},
		"a change is missing":     {func(h *history.History) { h.Changes = slices.Delete(h.Changes, 15_000, 15_001) }, results.StatusInconclusive},
	} {
		h := s.history(t)
		c.plant(h)
		if got, why, _ := s.verdict(t, h); got != c.want {
			t.Errorf("%s: %s, want %s: %s", what, got, c.want, why)
		}
	}
}

// TestPacked: with its operations in a Log, a history has the same verdicts, validity checks and numbers, as it was
// recorded and with lies about any of its operations.
func TestPacked(t *testing.T) {
	packable := 0
	recordings(t, func(t *testing.T, dir *results.Dir, h *history.History) {
		p, file, err := dir.Plan()
		require.NoError(t, err)
		for seed := range uint64(12) {
			rng := rand.New(rand.NewPCG(seed, 39))
			whole := *h
			whole.Ops = slices.Clone(h.Ops)
			for range min(seed, 3) { // the first time nothing is changed
				disturb(whole.Ops, rng)
			}
			packed := whole.Packed()
			var checks []check.Result
			for _, c := range p.Checks() {
				want := c.Run(t.Context(), &whole)
				checks = append(checks, want)
				if !c.Packed {
					continue
				}
				packable++
				if got := c.Run(t.Context(), packed); !reflect.DeepEqual(got, want) {
					t.Errorf("seed %d, %s: packed %v\nin memory %v", seed, c.Name, got, want)
				}
			}
			if got, want := validity.Violated(p, packed), validity.Violated(p, &whole); !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d: packed %v\nin memory %v", seed, got, want)
			}
			in := summary.InfoOfPlan(p, file, nil)
			if got, want := summary.Of(packed, in, checks), summary.Of(&whole, in, checks); !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d: packed %+v\nin memory %+v", seed, got, want)
			}
		}
	})
	if packable < 100 {
		t.Errorf("only %d checks read a packed history", packable)
	}
}

// What Conclude calls reads operations in a way that finds packed ones: in Ops there are none.
func TestNothingReadsOps(t *testing.T) {
	for _, dir := range []string{"judge/validity", "judge/numbers", "judge/summary", "show/figure", "show/report"} {
		files, err := filepath.Glob(filepath.Join("..", dir, "*.go"))
		require.NoError(t, err, dir)
		require.NotEmpty(t, files, dir)
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			if found := regexp.MustCompile(`\b[hH]\.Ops\b`).Find(text); found != nil && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s reads %s: history.History.Each, At and Len read packed operations as well", file, found)
			}
		}
	}
}
