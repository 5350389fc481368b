package gate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A history is a sequence of nights, and what the gate must make of it.
type history struct {
	name   string
	adjust []adjustment
	fails  [][2]int // the first and last night of each stretch that fails
	says   map[int][]string
}

// An adjustment changes the nights from one number to another.
type adjustment struct {
	from, to int
	do       func(*settings)
}

func tripleTimeout(s *settings) { s.timeout = 3 }
func accept(s *settings)        { s.request.Accept = true }
func halveTimeout(s *settings)  { s.timeout = 0.5 }
func fiveRepeats(s *settings)   { s.repeats = 5 }
func starve(s *settings)        { s.starvedRuns = s.repeats }

func missThreshold(s *settings) {
	s.outcome = func(o *index.Outcome) { o.Thresholds = index.ThresholdMissed }
}

// storeByTitle stores a night as the release before stable names did.
func storeByTitle(s *settings) {
	s.stored = func(c *index.Change) {
		c.MeasureName = ""
		c.Suspect = false
		c.BetterFor = 0
	}
}

// withoutState stores a night as the releases before --accept did.
func withoutState(s *settings) {
	s.stored = func(c *index.Change) {
		c.State = ""
		c.MeasureName = ""
	}
}

// missRegression stores a night as that release did once flagged nights had blinded it.
func missRegression(s *settings) {
	s.stored = func(c *index.Change) {
		*c = index.Change{Configuration: c.Configuration, Measure: c.Measure, State: index.ChangePassed}
	}
}

// on returns the adjustments that change single nights.
func on(do func(*settings), nights ...int) (all []adjustment) {
	for _, n := range nights {
		all = append(all, adjustment{n, n, do})
	}
	return all
}

func slowDisk(s *settings) {
	s.change = func(v *numbers) {
		v.p99 = 22 * v.p99
		v.errorPercent = v.errorPercent + 5.4
	}
}

func luckyFirstRun(s *settings) {
	factor := 0.2
	s.change = func(v *numbers) {
		v.outage = factor * v.outage
		factor = 1
	}
}

func gating(name string) func(*settings) {
	return func(s *settings) { s.request.Measures = []string{name} }
}

// outageRuns is what describe says if the baseline of the target's outage has that many nights.
func outageRuns(nights int) string {
	return fmt.Sprintf("%d runs: outage", 3*nights)
}

var histories = []history{
	{"unchanged", nil, nil, map[int][]string{
		1: {"Nothing was compared"}, 2: {"Same as 1 earlier night.", "With 3 runs and this history"},
		11: {outageRuns(10)},
		60: {"valid. Same as ", outageRuns(30), "tag: c59, now c60"},
	}},
	{"a regression that stays", []adjustment{{11, 60, tripleTimeout}}, [][2]int{{11, 60}}, map[int][]string{
		11: {"1 regressions", "in leader rate=200. Changed: --failure-timeout 1s, now 3s; tag", "since the night c11 of"},
		60: {outageRuns(10), "since the night c11 of 2027-01-11", "--failure-timeout: 1s, now 3s", "tag: c10, now c60"},
	}},
	{"one bad night", []adjustment{{11, 11, tripleTimeout}}, [][2]int{{11, 11}}, map[int][]string{
		12: {outageRuns(10)}, 13: {outageRuns(11)},
	}},
	{
		"a regression that is repaired, and returns", []adjustment{{11, 15, tripleTimeout}, {18, 50, tripleTimeout}},
		[][2]int{{11, 15}, {18, 50}}, map[int][]string{18: {outageRuns(12), "since the night c18"}, 60: {outageRuns(21)}},
	},
	{
		"an accepted regression, and another",
		[]adjustment{{11, 60, tripleTimeout}, {20, 20, accept}, {25, 60, func(s *settings) { s.timeout = 6 }}},
		[][2]int{{11, 19}, {25, 60}},
		map[int][]string{20: {"new normal: outage."}, 21: {"60 runs: p99"}, 60: {"3s, now 6s"}},
	},
	{
		"a partial repair is accepted",
		[]adjustment{{11, 60, tripleTimeout}, {11, 14, func(s *settings) { s.timeout = 9 }}, {15, 15, accept}},
		[][2]int{{11, 14}}, map[int][]string{16: {outageRuns(1), "as far as these runs show"}},
	},
	{
		"nights without a verdict do not end a regression",
		[]adjustment{
			{11, 60, tripleTimeout},
			{12, 12, func(s *settings) { s.missing = true }},
			{13, 13, func(s *settings) { s.notCompared = true }},
			{14, 14, func(s *settings) { s.repeats = 1 }},
			{50, 50, func(s *settings) { s.targetInconclusive = true }},
		},
		[][2]int{{11, 11}, {14, 49}, {51, 60}}, map[int][]string{60: {outageRuns(10), "since the night c11"}},
	},
	{
		"one lucky run does not end a regression",
		[]adjustment{{11, 60, tripleTimeout}, {14, 14, luckyFirstRun}}, [][2]int{{11, 60}},
		map[int][]string{14: {"tested with 3 earlier nights", "2 of 3 runs of this matrix were far"}, 15: {outageRuns(10)}},
	},
	{
		"nor does it end a smaller one",
		[]adjustment{{11, 20, func(s *settings) {
			s.timeout = 1.45
			s.noise = 0.01
		}}, {14, 14, luckyFirstRun}},
		[][2]int{{11, 20}},
		map[int][]string{14: {"since the night c11", "tested with 3 earlier nights"}, 15: {outageRuns(10)}},
	},
	{
		"a night is missing", []adjustment{{11, 11, func(s *settings) { s.missing = true }}},
		nil, map[int][]string{12: {"Same as 10 earlier", "tag: c10, now c12"}},
	},
	{
		"cells are added", []adjustment{{11, 60, func(s *settings) { s.rates = "800, 100, 200, 400" }}}, nil,
		map[int][]string{
			11: {"No history for 4 configurations.", "Configurations without earlier results: none rate=800"},
			12: {"With 3 runs and this history"},
		},
	},
	{"a slow disk", []adjustment{{11, 60, slowDisk}}, [][2]int{{11, 60}}, map[int][]string{60: {"2 regressions"}}},
	{
		"a slow disk that nothing gates", []adjustment{{1, 60, gating("outage")}, {11, 60, slowDisk}}, nil,
		map[int][]string{
			11: {"Same as 10 earlier nights. Worse, but not gated: p99, unanswered."},
			60: {"not gated: p99, unanswered."},
		},
	},
	{
		"a slow disk is repaired",
		[]adjustment{
			{1, 60, gating("throughput after")},
			{1, 10, func(s *settings) { s.change = func(v *numbers) { v.backlog = 80 } }},
			{50, 60, func(s *settings) { s.change = func(v *numbers) { v.backlog = -80 } }},
		},
		[][2]int{{50, 60}}, map[int][]string{11: {"all load served"}},
	},
	{
		"a tiny change, and then one above the minimum",
		[]adjustment{
			{1, 60, func(s *settings) {
				s.noise = 1e-5
				s.request.MinChange = 0.01
			}},
			{11, 60, func(s *settings) { s.speed = 20.05 / 20 }},
			{50, 60, func(s *settings) { s.speed = 1.02 }},
		},
		[][2]int{{50, 60}}, map[int][]string{11: {"below the minimum change"}},
	},
	{
		"simulations with one seed",
		[]adjustment{{1, 60, func(s *settings) {
			s.simulated = true
			s.seed = 1
		}}, {11, 60, tripleTimeout}},
		nil, map[int][]string{11: {"Undecided: outage", outageRuns(1), "its own --seed"}},
	},
	{
		"simulations with their own seeds",
		[]adjustment{{1, 60, func(s *settings) { s.simulated = true }}, {11, 60, tripleTimeout}}, [][2]int{{11, 60}}, nil,
	},
	{
		"nights of an older release are good",
		[]adjustment{{1, 11, withoutState}, {11, 11, tripleTimeout}},
		[][2]int{{11, 11}}, map[int][]string{12: {outageRuns(11)}},
	},
	{
		"another measure is gated during a regression",
		[]adjustment{{1, 20, gating("p99")}, {21, 60, gating("outage")}, {11, 60, tripleTimeout}, {11, 60, slowDisk}},
		[][2]int{{11, 60}}, map[int][]string{21: {outageRuns(10), "1s, now 3s"}, 60: {outageRuns(10)}},
	},
	{
		"a regression that comes and goes", on(tripleTimeout, 11, 13, 15, 17, 18),
		[][2]int{{11, 11}, {13, 13}, {15, 15}, {17, 18}}, map[int][]string{18: {outageRuns(13), "since the night c17"}},
	},
	{
		"a history that was blinded heals",
		slices.Concat(
			[]adjustment{{1, 18, storeByTitle}}, on(missRegression, 15, 17, 18),
			on(tripleTimeout, 11, 13, 15, 17, 18, 19, 46),
		),
		[][2]int{{11, 11}, {13, 13}, {15, 15}, {17, 19}, {46, 46}}, map[int][]string{19: {outageRuns(13)}},
	},
	{
		"the state of an older release is found by its title",
		[]adjustment{{1, 60, gating("outage of all clients")}, {1, 12, storeByTitle}, {11, 60, tripleTimeout}},
		[][2]int{{11, 60}}, map[int][]string{13: {"30 runs: outage of all clients", "since the night c11"}},
	},
	{
		"a title changes",
		[]adjustment{
			{1, 12, func(s *settings) { s.stored = func(c *index.Change) { c.Measure = "an old title" } }},
			{11, 60, tripleTimeout},
		},
		[][2]int{{11, 60}}, map[int][]string{13: {outageRuns(10), "since the night c11"}},
	},
	{
		"a regression on the second night", []adjustment{{1, 60, fiveRepeats}, {2, 60, tripleTimeout}},
		[][2]int{{3, 60}}, map[int][]string{2: {"undecided: a large change"}, 3: {"5 runs: outage", "since the night c2"}},
	},
	{
		"a result that missed a threshold is no baseline", []adjustment{{5, 10, missThreshold}}, nil,
		map[int][]string{11: {outageRuns(4), "missed a threshold: earlier results of " + shortTarget}},
	},
	{
		"nor is one that failed a check",
		on(func(s *settings) {
			s.outcome = func(o *index.Outcome) {
				o.Run = "invalid"
				o.Verdict = "invalid"
			}
		}, 10),
		nil, map[int][]string{11: {outageRuns(9)}},
	},
	{
		"unless that was expected",
		on(func(s *settings) { s.outcome = func(o *index.Outcome) { o.Run = "invalid" } }, 10),
		nil, map[int][]string{11: {outageRuns(10)}},
	},
	{"or accepted", slices.Concat(on(missThreshold, 10), on(accept, 10)), nil, map[int][]string{11: {outageRuns(10)}}},
	{
		"a gain of five nights is lost",
		[]adjustment{{1, 60, fiveRepeats}, {11, 15, halveTimeout}}, [][2]int{{16, 60}},
		map[int][]string{14: {"for 4 of the 5 nights"}, 15: {"A lasting gain is the new normal"}, 60: {"25 runs: outage", "c16"}},
	},
	{"a gain of four nights", []adjustment{{11, 14, halveTimeout}}, nil, map[int][]string{15: {outageRuns(10)}}},
	{
		"a gain on another kind of machine is lost",
		[]adjustment{{11, 17, func(s *settings) {
			s.timeout = 0.5
			s.processor = "faster"
		}}}, nil, nil,
	},
	{
		"a gain with more errors is lost",
		[]adjustment{
			{1, 60, gating("outage")}, {11, 17, halveTimeout},
			{11, 17, func(s *settings) { s.change = func(v *numbers) { v.errorPercent += 20 } }},
		},
		nil, nil,
	},
	{
		"starved nights are no baseline",
		[]adjustment{{1, 10, starve}, {1, 10, tripleTimeout}, {21, 60, tripleTimeout}}, [][2]int{{21, 60}},
		map[int][]string{21: {outageRuns(10), "disturbed: earlier runs of " + shortTarget}},
	},
	upgrade,
}

var upgrade = history{
	"the definitions change",
	[]adjustment{
		{1, 10, func(s *settings) { s.definitions = 5 }}, {1, 12, func(s *settings) { s.median = 30 }},
		{11, 60, tripleTimeout},
	},
	[][2]int{{11, 60}},
	map[int][]string{11: {"1 regressions", "have another definition of outage", "no earlier result can be used"}},
}

// describe returns what a night's pages say, with the rows of the target alone.
func describe(x *index.Index) string {
	b := x.Baseline
	lines := slices.Concat([]string{x.Reason, fmt.Sprint(b.Regressions, " regressions")}, b.Differences, b.Notes)
	for _, c := range b.Changes {
		if c.Configuration == target {
			lines = append(lines, fmt.Sprintf("%d runs: %s", c.Runs[0], c.Summary()))
		}
	}
	return strings.Join(lines, "\n")
}

// check continues the nightly up to the last night.
func (h history) check(w *nightly, last int) {
	for n := w.count + 1; n <= last; n++ {
		x := w.next(func(_ int, s *settings) {
			for _, a := range h.adjust {
				if a.from <= n && n <= a.to {
					a.do(s)
				}
			}
		})
		want := slices.ContainsFunc(h.fails, func(span [2]int) bool { return span[0] <= n && n <= span[1] })
		if x != nil && x.Baseline.Fails() != want {
			w.Fatalf("night %d fails: %v, want %v\n%s", n, !want, want, describe(x))
		}
		for _, text := range h.says[n] {
			if !strings.Contains(describe(x), text) {
				w.Errorf("night %d does not say %q:\n%s", n, text, describe(x))
			}
		}
	}
}

func TestHistories(t *testing.T) {
	for _, h := range testenv.Few(2, histories) {
		t.Run(h.name, func(t *testing.T) {
			t.Parallel()
			h.check(&nightly{TB: t, seed: 1}, nights)
		})
	}
}

func TestStarvedRunsAndTheGate(t *testing.T) {
	for _, tc := range testenv.Few(2, []struct {
		name   string
		adjust func(*settings)
		want   results.Status
	}{
		{"no worse", starve, results.StatusValid},
		{"worse", func(s *settings) {
			s.starvedRuns = 5
			s.timeout = 3
		}, results.StatusInconclusive},
		{"worse in one other run", func(s *settings) {
			s.starvedRuns = 4
			s.timeout = 3
		}, results.StatusInconclusive},
		{"worse in four other runs", func(s *settings) {
			s.starvedRuns = 1
			s.timeout = 3
		}, results.StatusInvalid},
		{"worse, with a burst in every run", func(s *settings) {
			s.disturbed = true
			s.timeout = 3
		}, results.StatusInvalid},
		{"worse and accepted", func(s *settings) { starve(s); tripleTimeout(s); accept(s) },
			results.StatusInconclusive},
		{
			"worse without a gate", func(s *settings) {
				s.starvedRuns = 5
				s.timeout = 3
				s.request.Gate = false
			},
			results.StatusValid,
		},
	}) {
		w := &nightly{TB: t, seed: 1}
		history{adjust: []adjustment{{1, goodNights, fiveRepeats}}}.check(w, goodNights)
		x := w.next(func(_ int, s *settings) { fiveRepeats(s); tc.adjust(s) })
		if got := x.Worst(); got != tc.want {
			t.Errorf("%s: got %s, want %s\n%s", tc.name, got, tc.want, describe(x))
		}
		next := describe(w.next(func(_ int, s *settings) { fiveRepeats(s) }))
		if want := "50 runs: outage"; !strings.Contains(next, want) {
			t.Errorf("%s: the next night does not say %q:\n%s", tc.name, want, next)
		}
	}
}

func TestAcceptingANightAfterLaterOnesWereFlagged(t *testing.T) {
	testenv.Long(t)
	for _, accepted := range []int{11, 12, 13} {
		t.Run(fmt.Sprint("night ", accepted), func(t *testing.T) {
			w := &nightly{TB: t, seed: 1}
			h := history{
				adjust: []adjustment{{11, 60, tripleTimeout}, {25, 60, func(s *settings) { s.timeout = 6 }}},
				fails:  [][2]int{{11, 13}, {25, 60}},
				says:   map[int][]string{14: {outageRuns(3)}, 60: {outageRuns(14), "since the night c25"}},
			}
			h.check(w, 13)
			n := w.kept[accepted-1]
			n.Baseline.Accept = true
			c := newComparer(n)
			c.earlier = w.kept[:accepted-1]
			w.must(c.compare(w.cells(settings{rates: "100, 200, 400", repeats: 3})))
			n.assignChanges()
			h.check(w, nights)
		})
	}
}

func TestStoredSummariesSurviveAnUpgrade(t *testing.T) {
	h := upgrade
	h.adjust = append(slices.Clone(h.adjust), adjustment{1, 10, func(s *settings) { s.notCompared = true }})
	h.check(&nightly{TB: t, root: t.TempDir()}, 12)
}

func TestRealAndSimulatedNightsAreNotCompared(t *testing.T) {
	history{
		adjust: []adjustment{{2, 3, func(s *settings) { s.simulated = true }}},
		says:   map[int][]string{2: {"Nothing was compared", "never compared"}, 3: {outageRuns(1)}, 4: {outageRuns(1)}},
	}.check(&nightly{TB: t, root: t.TempDir()}, 4)
}

func TestADamagedHistoryIsUndecided(t *testing.T) {
	for _, name := range []string{index.IndexFile, index.CellsDir} {
		w := &nightly{TB: t, root: t.TempDir()}
		h := history{says: map[int][]string{2: {"Undecided: no earlier result can be used"}, 3: {"Same as 1 earlier"}}}
		h.check(w, 1)
		w.must(os.RemoveAll(filepath.Join(w.root, "c1", name)))
		w.write(filepath.Join(w.root, "c1"), name, "damaged")
		h.check(w, 3)
		if got := w.kept[1].Worst(); got != results.StatusUnknown {
			t.Errorf("after damage to %s: got %s, want unknown", name, got)
		}
	}
}

// The shards of a flagged night were never compared, and must not bring its runs into the baseline.
func TestShardsBesideTheirMergedMatrixDoNotCount(t *testing.T) {
	w := &nightly{TB: t, root: t.TempDir()}
	h := history{
		adjust: []adjustment{{1, 3, func(s *settings) {
			s.repeats = 9
			s.rates = "100, 200"
		}}, {2, 3, tripleTimeout}},
		fails: [][2]int{{2, 3}}, says: map[int][]string{3: {outageRuns(3), "since the night c2"}},
	}
	h.check(w, 2)
	for _, n := range w.kept {
		dir := filepath.Join(w.root, "a shard of "+n.Tag)
		shard := *n.Index
		w.must(os.CopyFS(dir, os.DirFS(n.dir)))
		shard.Baseline = nil
		w.write(dir, index.IndexFile, shard)
	}
	h.check(w, 3)
}

func TestUnansweredIsStoredAsErrors(t *testing.T) {
	w := &nightly{TB: t, seed: 1}
	history{}.check(w, 1)
	changes := w.next(func(_ int, s *settings) { gating("outage")(s) }).Baseline.Changes
	isErrors := func(c index.Change) bool { return c.MeasureName == "errors" && c.Measure == "unanswered" }
	if !slices.ContainsFunc(changes, isErrors) {
		t.Errorf("got %+v, want the measure errors with the title unanswered", changes)
	}
}
