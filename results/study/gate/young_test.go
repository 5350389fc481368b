package gate

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// outageOfTarget returns the night's change of the outage under the fault leader.
func outageOfTarget(x *index.Index) (found index.Change) {
	for _, c := range x.Baseline.Changes {
		if c.MeasureName == measure.Outage && strings.HasSuffix(c.Configuration, " leader") {
			found = c
		}
	}
	return found
}

func TestAFarWorseNightNeverJoinsAYoungBaseline(t *testing.T) {
	t.Parallel()
	// Each list has the outages of a night's runs, in seconds. No rank test can tell w or m from g.
	outages := map[rune][]float64{
		'g': {1.1, 1.2, 1.3, 1.4, 3}, 'w': {1.25, 2.4, 2.5, 2.6, 2.7}, 'n': {1.15, 1.25, 1.6, 1.7, 2.8},
		'm': {1.15, 1.25, 2.4, 2.5, 2.6},
	}
	for _, tc := range []struct {
		name, nights string
		isOneSeed    bool
		want         int // runs in the last night's baseline
	}{
		{"good nights join", "ggg", false, 10},
		{"after one good night", "gwww", false, 5},
		{"after two", "ggww", false, 10},
		{"nor after a repair", "gwgg", false, 10},
		{"nor does a luckier night after it", "gwnw", false, 5},
		{"nights with one seed count once", "ggggwwgw", true, 5},
		{"a mature baseline takes it in after a good night", "gggmgg", false, 25},
	} {
		w := &nightly{TB: t, seed: 1}
		var x *index.Index
		for _, letter := range tc.nights {
			x = w.next(func(night int, s *settings) {
				s.rates = "200"
				s.repeats = 5
				s.simulated = tc.isOneSeed
				if tc.isOneSeed {
					s.seed = 1
				}
				s.run = func(repeat int, r *archive.Record) {
					setOutage(r, 1000*outages[letter][repeat-1]+float64(s.seed))
				}
			})
		}
		if got := outageOfTarget(x); got.Runs[0] != tc.want {
			t.Errorf("%s: got %d runs in the baseline, want %d: %s", tc.name, got.Runs[0], tc.want, got.Summary())
		}
	}
}

// firstWeekRates gives each history that many good nights, and then five good or five doubled ones.
func firstWeekRates(t testing.TB, seeds, good, repeats int) (healthy, doubled rate) {
	for seed := range uint64(seeds) {
		next := func(w *nightly, timeout float64) *index.Index {
			return w.next(func(_ int, s *settings) {
				s.rates = "200"
				s.repeats = repeats
				s.draw = drawElection
				s.timeout = timeout
				noisyMedian(w, s)
			})
		}
		w := &nightly{TB: t, seed: rand.New(rand.NewPCG(seed, uint64(good))).Uint64()}
		for range good {
			next(w, 1)
		}
		worse := *w
		worse.kept = slices.Clone(w.kept)
		for range 5 {
			healthy.count(next(w, 1).Baseline.Status().Exit() != 0)
			doubled.count(outageOfTarget(next(&worse, 2)).Regression)
		}
	}
	return healthy, doubled
}

func BenchmarkNightlyGateInTheFirstWeek(b *testing.B) {
	for repeats, limit := range map[int]float64{5: 1.5, 3: 3} {
		for good := 1; good <= 3; good++ {
			healthy, doubled := firstWeekRates(b, benchHistories(), good, repeats)
			b.Logf("%d repeats, after %d good nights: %.1f %% of good nights fail, and %.1f %% of doubled ones",
				repeats, good, healthy.percent(), doubled.percent())
			if healthy.percent() > limit && !testing.Short() { // one history cannot tell
				b.Errorf("want at most %g %% of good nights", limit)
			}
		}
	}
}

func TestARemovedConfigurationIsNamed(t *testing.T) {
	t.Parallel()
	w := &nightly{TB: t, seed: 1}
	for _, tc := range []struct {
		rates   string
		timeout float64
		want    string
	}{
		{"100, 200", 1, ""}, {"100, 200, 400", 1, ""}, {"100, 200, 400", 1, ""},
		{"100, 200", 3, "No longer in the matrix: none rate=400, and 3 more."},
		{"100, 400", 1, "No longer in the matrix, after a regression in the last night: " + shortTarget + "."},
		{"100, 400", 1, ""},
	} {
		x := w.next(func(_ int, s *settings) {
			s.rates = tc.rates
			s.timeout = tc.timeout
			s.repeats = 5
		})
		says := strings.Join(x.Baseline.Notes, "\n")
		if strings.Contains(says, "No longer") != (tc.want != "") || !strings.Contains(says, tc.want) {
			t.Errorf("night %d: got the notes\n%s\nwant %q", w.count, says, tc.want)
		}
	}
}

func TestAShardIsNotTheLastNight(t *testing.T) {
	t.Parallel()
	w := &nightly{TB: t, seed: 1}
	w.next(func(_ int, s *settings) { s.rates = "100, 200, 400" })
	fewerRates := func(_ int, s *settings) { s.rates = "100, 200" }
	w.next(fewerRates).Shard = matrix.Shard{Index: 1, Of: 2}
	if says := describe(w.next(fewerRates)); !strings.Contains(says, "No longer in the matrix") {
		t.Errorf("got\n%s\nwant a note on the configurations of the last whole night", says)
	}
}
