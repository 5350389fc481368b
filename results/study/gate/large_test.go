package gate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// outagesOf gives the runs these outages, in seconds. A fraction of a millisecond tells the nights apart.
func outagesOf(seconds ...float64) func(*settings) {
	return func(s *settings) {
		s.repeats = len(seconds)
		s.run = func(repeat int, r *archive.Record) { setOutage(r, 1000*seconds[repeat-1]+float64(s.seed)/100) }
	}
}

func TestALargeChangeIsUndecided(t *testing.T) {
	t.Parallel()
	one := outagesOf(1)
	three := outagesOf(0.9, 1, 1.1)
	five := outagesOf(0.9, 0.95, 1, 3, 3.1) // no rank test can tell the nights below from it
	burst := inRuns(func(r *archive.Record) { addBurst(r, 0) })
	minChange := func(s *settings) { s.request.MinChange = 0.6 }
	for _, tc := range []struct {
		name         string
		usual, worse func(*settings)
		want         string
	}{
		{"one run, over 4 times", one, outagesOf(4.1), "04"},
		{"one run, less", one, outagesOf(3.9), "00"},
		{"two runs, of which one is less", one, outagesOf(3.9, 9), "00"},
		{"three runs, over 1.5 times", three, outagesOf(1.55, 1.6, 1.7), "04"},
		{"three runs, of which one is less", three, outagesOf(1.45, 1.6, 1.7), "00"},
		{"five runs, over 1.3 times", five, outagesOf(1.35, 1.4, 1.6, 1.7, 1.8), "04"},
		{"five runs, of which one is less", five, outagesOf(1.25, 1.4, 1.6, 1.7, 1.8), "00"},
		{"five runs, whose median is less than 1.5 times", five, outagesOf(1.35, 1.4, 1.45, 1.7, 1.8), "00"},
		{"one run is within the minimum change", three, together(outagesOf(1.55, 2, 2), minChange), "00"},
		{"a gain", outagesOf(9), one, "00"},
		{"short gaps", outagesOf(0.05), outagesOf(0.45), "00"},
		{"a short outage", outagesOf(0.1), outagesOf(0.7), "04"},
		{"starved", one, together(outagesOf(7), starve), "03"},
		{"in a burst", one, together(outagesOf(7), burst), "03"},
		{"one of three in a burst", three, together(outagesOf(7, 7, 7), inFirstRuns(1, func(r *archive.Record) {
			addBurst(r, 0)
		})), "04"},
		{"accepted", one, together(outagesOf(7), accept), "00"},
		{"without a gate", one, together(outagesOf(7), func(s *settings) { s.request.Gate = false }), "00"},
	} {
		nights := letters{'g': tc.usual, 'w': tc.worse}
		story{tc.name, gating("outage"), "gw", nights, tc.want, ""}.check(&nightly{TB: t})
	}
}

func TestAMeasureStaysUndecidedUntilItRecovers(t *testing.T) {
	t.Parallel()
	nights := letters{'g': outagesOf(1), 'w': outagesOf(5), 'n': outagesOf(3.2), 'b': outagesOf(2.8)}
	for _, st := range []story{
		{name: "nearer to the red night", nights: "gwng", want: "0440", says: "it has not recovered since the night c2"},
		{name: "nearer to the baseline", nights: "gwb", want: "040"},
		{name: "no red night", nights: "gnn", want: "000"},
		{name: "after a good night", nights: "gwgn", want: "0400"},
	} {
		st.always, st.letters = gating("outage"), nights
		st.check(&nightly{TB: t})
	}
}

// Two long runs of five stop the gate, but leave the median as it was.
func TestARedNightWithAUsualMedianHasNoLevel(t *testing.T) {
	t.Parallel()
	nights := letters{
		'g': outagesOf(0.8, 0.9, 1, 1.2, 1.3), 'w': outagesOf(0.8, 0.9, 1.05, 5, 5.1),
		'n': outagesOf(0.8, 0.9, 1.2, 1.25, 1.3),
	}
	story{"two long runs", gating("outage"), "gggggwn", nights, "0000040", ""}.check(&nightly{TB: t})
}

// A follower's death costs 0.6 s here, and the leader's 3 s.
func TestALargeChangeNeedsEarlierRunsOfItsKind(t *testing.T) {
	t.Parallel()
	kill := func(victim int, seconds float64) func(*settings) {
		return together(outagesOf(seconds), inRuns(func(r *archive.Record) { setKill(r, 0, victim) }))
	}
	nights := letters{'f': kill(1, 0.6), 'l': kill(0, 3), 'L': kill(0, 13)}
	for _, st := range []story{
		{name: "the first hit on the leader", nights: "fffl", want: "0000"},
		{name: "later hits", nights: "lfffl", want: "00000"},
		{name: "a long one", nights: "lfffL", want: "00004"},
	} {
		st.always, st.letters = gating("outage"), nights
		st.check(&nightly{TB: t})
	}
}

func TestALargeChangeWithUnequalNodes(t *testing.T) {
	t.Parallel()
	under := func(leader string, outage, p99 float64) func(*settings) {
		return together(outagesOf(outage), inRuns(func(r *archive.Record) {
			r.Summary.Setup = &results.Setup{NodesDiffer: true, FirstLeader: leader}
			r.Summary.Latency.All.P99 = p99
		}))
	}
	nights := letters{
		'a': under("n1", 1, 40), 'b': under("n2", 1, 250), 'B': under("n2", 1, 1500), 'o': under("n2", 7, 250),
		's': under("n2", 2, 250),
	}
	for _, st := range []story{
		{name: "a distant leader", nights: "aab", want: "000"},
		{name: "which becomes slower", nights: "baaB", want: "0004"},
		{name: "an outage under a new leader", nights: "aao", want: "004"},
		{name: "its only earlier run had a split vote", nights: "saao", want: "0004"},
		{name: "its outages are always longer", nights: "sssaaaao", want: "00000000"},
	} {
		st.always, st.letters = limits("p99 < 5s"), nights
		st.check(&nightly{TB: t})
	}
}

func TestAHistoryThatCannotBeUsedIsUndecidedOnce(t *testing.T) {
	t.Parallel()
	redefined := together(func(s *settings) { s.definitions = 5 }, inRuns(func(r *archive.Record) {
		gap := results.Gap{Length: 1e4, Outages: [][2]float64{{10, 20}}}
		r.Summary.Outages.Members = []results.Part{{Name: "n1", Gap: gap}}
	}))
	nights := letters{
		'o': redefined, 't': missThreshold, 'a': accept, 'm': medianOf(30),
		'n': func(s *settings) { s.request.Gate = false },
	}
	for _, st := range []story{
		{name: "redefined", nights: "ogg", want: "040", says: "no earlier result can be used for outage"},
		{name: "only a part is redefined", nights: "gog", want: "000"},
		{name: "every night missed a threshold", nights: "tgg", want: "140"},
		{name: "accepted", nights: "oag", want: "000"},
		{name: "without a gate", nights: "on", want: "00"},
		{name: "a new measure", nights: "ggm", want: "000", says: "No earlier results have p50"},
	} {
		st.letters = nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

// On the first night, other jobs may have begun in the same directory.
func TestOnlyOwnUnfinishedNightsAreAHistory(t *testing.T) {
	t.Parallel()
	killed := func(s *settings) { s.killed = true }
	nights := letters{
		'k': killed,
		'f': together(killed, func(s *settings) { s.file = "weekly.yaml" }),
		's': together(killed, func(s *settings) { s.simulated = true }),
		'h': together(killed, func(s *settings) { s.shard = matrix.Shard{Index: 1, Of: 2} }),
	}
	for played, want := range map[string]string{"kgg": "040", "fg": "00", "sg": "00", "hg": "00"} {
		story{name: played, nights: played, letters: nights, want: want}.check(&nightly{TB: t, root: t.TempDir()})
	}
}

// A red night is still in the baselines of its other measures.
func TestTheHeadlineCountsNoRedNight(t *testing.T) {
	t.Parallel()
	nights := letters{'w': tripleTimeout, 'u': outagesOf(7), 't': missThreshold}
	w := &nightly{TB: t, seed: 1}
	story{nights: "gggwgugtg", letters: nights, want: "000104010"}.check(w)
	if got, want := w.kept[8].Reason, "Same as 5 earlier nights."; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyASignificantOrLastingGainIsBetter(t *testing.T) {
	t.Parallel()
	for repeats, want := range map[int]string{5: "BBBBB", 2: "----B"} {
		w := &nightly{TB: t, seed: 1}
		got := ""
		for night := range goodNights + index.LastingGain {
			x := w.next(func(_ int, s *settings) {
				s.repeats = repeats
				if night >= goodNights {
					halveTimeout(s)
				}
			})
			switch {
			case night < goodNights:
			case slices.ContainsFunc(x.Baseline.Changes, func(c index.Change) bool { return c.Better }):
				got += "B"
			default:
				got += "-"
			}
		}
		if got != want {
			t.Errorf("%d repeats: got the better nights %s, want %s", repeats, got, want)
		}
	}
}

func TestOneNoteSaysWhatTheGateCanFind(t *testing.T) {
	t.Parallel()
	for repeats, want := range map[int]string{1: "4 times as bad", 3: "1.5 times as bad", 9: ""} {
		w := &nightly{TB: t, seed: 1}
		night := func(_ int, s *settings) {
			s.rates = "200"
			s.repeats = repeats
		}
		w.next(night)
		notes := w.next(night).Baseline.Notes
		assert.Len(t, notes, min(1, len(want)), "%d repeats", repeats)
		assert.Contains(t, strings.Join(notes, ""), want, "%d repeats", repeats)
	}
}

// nightRates counts the twenty good nights after ten others. After every fifth of them, it also tries a night in which
// the target's outage is doubled, and one in which it is sevenfold.
type nightRates struct{ good, doubledWorse, doubledStopped, sevenfoldStopped rate }

// addHistory plays one history.
func (r *nightRates) addHistory(w *nightly, configurations, repeats int) {
	const faults = 4 // of matrixText
	var rates []string
	for i := range configurations / faults {
		rates = append(rates, fmt.Sprint(200+100*i))
	}
	next := func(w *nightly, timeout float64) *index.Index {
		return w.next(func(_ int, s *settings) {
			s.rates = strings.Join(rates, ", ")
			s.repeats = repeats
			s.draw = drawElection
			s.timeout = timeout
			noisyMedian(w, s)
		})
	}
	try := func(w nightly, timeout float64) (isWorse, stops bool) {
		w.kept = slices.Clone(w.kept)
		for _, c := range next(&w, timeout).Baseline.WorseOrUndecided() {
			if strings.HasSuffix(c.Configuration, " leader rate=200") || strings.HasSuffix(c.Configuration, " leader") {
				isWorse = isWorse || c.Regression
				stops = true
			}
		}
		return isWorse, stops
	}
	for range goodNights {
		next(w, 1)
	}
	for night := 1; night <= 20; night++ {
		r.good.count(next(w, 1).Baseline.Status().Exit() != 0)
		if night%5 == 0 {
			isWorse, stops := try(*w, 2)
			r.doubledWorse.count(isWorse)
			r.doubledStopped.count(stops)
			_, stops = try(*w, 7)
			r.sevenfoldStopped.count(stops)
		}
	}
}

// BenchmarkNightlyGateBySize plays a fifth of the histories with 60 configurations.
func BenchmarkNightlyGateBySize(b *testing.B) {
	for _, configurations := range testenv.Few(1, []int{4, 20, 60}) {
		for _, repeats := range []int{5, 3, 1} {
			b.Run(fmt.Sprintf("%dx%d", configurations, repeats), func(b *testing.B) {
				histories := benchHistories()
				if configurations == 60 {
					histories = max(1, histories/5)
				}
				var r nightRates
				for seed := range uint64(histories) {
					r.addHistory(&nightly{TB: b, seed: seed}, configurations, repeats)
				}
				b.Logf("%.1f %% of %d good nights are not green; of %d doubled outages, %.0f %% are worse and "+
					"%.0f %% stop the gate; %.0f %% of the sevenfold ones stop it",
					r.good.percent(), r.good.of, r.doubledWorse.of, r.doubledWorse.percent(),
					r.doubledStopped.percent(), r.sevenfoldStopped.percent())
				isPromised := repeats == 5 && configurations <= 20 && !testing.Short() // one history cannot tell
				if isPromised && r.good.percent() > 1.5 {
					b.Error("want at most 1.5 % of good nights")
				}
			})
		}
	}
}
