package gate

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A story is a few nights of the target alone, with five repeats.
type story struct {
	name   string
	always func(*settings)
	// nights has a letter for each night. Those in letters change it, and any other leaves it as it is.
	nights  string
	letters map[rune]func(*settings)
	want    string // the exit statuses
	says    string
}

type letters = map[rune]func(*settings)

func (st story) check(w *nightly) {
	w.Helper()
	var got, said string
	for _, letter := range st.nights {
		x := w.next(func(_ int, s *settings) {
			s.targetOnly = true
			s.repeats = 5
			for _, change := range []func(*settings){st.always, st.letters[letter]} {
				if change != nil {
					change(s)
				}
			}
		})
		got += fmt.Sprint(x.Worst().Exit())
		said += strings.Join(append([]string{x.Reason}, x.Baseline.Notes...), "\n  ") + "\n"
		for _, c := range x.Baseline.Changes {
			said += "  " + c.Summary() + "\n"
		}
	}
	if got != st.want || !strings.Contains(said, st.says) {
		w.Errorf("%s: got the statuses %s, want %s, and %q in\n%s", st.name, got, st.want, st.says, said)
	}
}

func limits(list string) func(*settings) { return func(s *settings) { s.limits = list } }

// inRuns adds a change of every run to those that the night has.
func inRuns(change func(*archive.Record)) func(*settings) {
	return func(s *settings) {
		earlier := s.run
		s.run = func(repeat int, r *archive.Record) {
			if earlier != nil {
				earlier(repeat, r)
			}
			change(r)
		}
	}
}

// clientStaysDown cuts one client off for ten seconds, as the death of its only node does.
func clientStaysDown(balance string) func(*settings) {
	return inRuns(func(r *archive.Record) {
		gap := results.Gap{Length: 1e4, Usual: new(500.0), Outages: [][2]float64{{10, 20}}}
		r.Summary.Setup.Balance = balance
		r.Summary.Outages.Clients = []results.Part{{Name: "c1", Gap: gap}}
		down := results.Downtime{Scope: results.OfClient, Of: "c1", From: 10, Length: gap.Length}
		r.Summary.Findings.Outages = slices.Insert(r.Summary.Findings.Outages, 0, down)
	})
}

// stalls adds workers, whose longest stall is about that long.
func stalls(ms float64) func(*settings) {
	return inRuns(func(r *archive.Record) {
		r.Summary.Kibishii = new(results.Kibishii)
		r.Summary.Kibishii.Standstill.All = new(ms + float64(r.Plan.Seed%97))
	})
}

var dropLoad = inRuns(func(r *archive.Record) {
	r.Summary = archive.Summary{Verdict: r.Summary.Verdict, Definitions: r.Summary.Definitions}
})

func gapsOf(ms float64) func(*settings) { return func(s *settings) { s.timeout = ms / 1000 } }

func TestWhatIsGatedByDefault(t *testing.T) {
	t.Parallel()
	worse := func(change ...func(*settings)) letters { return letters{'w': together(change...)} }
	slower := worse(func(s *settings) { s.change = func(v *numbers) { v.p99 *= 2 } })
	workers := together(dropLoad, stalls(200))
	for _, st := range []story{
		{
			"a limit on something else", limits("lost writes = 0"), "gggw", worse(tripleTimeout), "0001",
			" s, in etcd simple uniform leader.",
		},
		{"errors beside it", limits("lost writes = 0"), "gggw", worse(errorsAt(9)), "0001", "Worse: unanswered "},
		{"--measure replaces them", gating("p99"), "gggw", worse(tripleTimeout), "0000", ""},
		{"p99 is reported", nil, "gggw", slower, "0000", "Worse, but not gated: p99."},
		{"or has a limit", limits("p99 < 5s"), "gggw", slower, "0001", "Worse: p99 "},
		{"stray errors", together(limits("errors < 9%"), errorsAt(0.1)), "gggw", worse(errorsAt(0.5)), "0000", "below"},
		{
			"pinned clients", clientStaysDown("pinned"), "gggw", worse(tripleTimeout), "0001",
			"Worse: outage of all clients ",
		},
		{
			"also with --measure", together(clientStaysDown("pinned"), gating("outage")), "gggw", worse(tripleTimeout),
			"0001", "Worse: outage of all clients ",
		},
		{"on something else", together(clientStaysDown("pinned"), gating("p99")), "gggw", worse(tripleTimeout), "0000", ""},
		{"other clients", clientStaysDown("sticky"), "gggw", worse(tripleTimeout), "0000", ""},
		{"workers alone", workers, "gggw", worse(stalls(3000)), "0001", "Worse: longest stall "},
		{"they stall a little", workers, "gggw", worse(stalls(1500)), "0000", "below the minimum change"},
		{"with a limit", together(workers, limits("stall < 9s")), "gggw", worse(stalls(1500)), "0000", "below the"},
		{"with --measure", together(workers, gating("stall")), "gggw", worse(stalls(1500)), "0001", ""},
		{"workers beside a load", stalls(200), "gggw", worse(stalls(3000)), "0000", ""},
		{"a longer gap", gapsOf(200), "gggw", worse(gapsOf(380)), "0001", "Worse: longest gap "},
		{"a gap becomes an outage", gapsOf(200), "gggw", worse(tripleTimeout), "0001", "outage none (gap "},
		{
			"the worst comes first", nil, "gggw", worse(errorsAt(4), func(s *settings) { s.timeout = 9 }), "0001",
			"Worse: outage ",
		},
	} {
		st.check(&nightly{TB: t, seed: 1})
	}
}

func TestAddedThresholdsNeverWeakenTheGate(t *testing.T) {
	t.Parallel()
	pool := []string{
		"lost writes = 0", "stale reads = 0", "p99 < 60s", "p50 < 60s", "outage < 60s", "outage of all clients < 60s",
		"errors < 50%", "throughput after > 1", "member outage < 60s", "leader changes < 9", "ttr < 60s",
	}
	// conclusion returns the test of the target's outage, which triples after three nights of three repeats.
	conclusion := func(seed uint64, list []string) string {
		w := &nightly{TB: t, seed: seed}
		var x *index.Index
		for range 4 {
			x = w.next(func(n int, s *settings) {
				s.rates = "200"
				s.limits = strings.Join(list, ", ")
				if n == 4 {
					tripleTimeout(s)
				}
			})
		}
		for _, c := range x.Baseline.Changes {
			if c.Regression && c.MeasureName == measure.Outage && strings.HasSuffix(c.Configuration, " leader") {
				return c.Conclusion
			}
		}
		t.Errorf("seed %d: with the thresholds %q, the regression passes:\n%s", seed, list, x.Reason)
		return ""
	}
	for seed := range uint64(12) {
		rng := rand.New(rand.NewPCG(seed, 0))
		rng.Shuffle(len(pool), func(i, j int) { pool[i], pool[j] = pool[j], pool[i] })
		list := pool[:2+rng.IntN(len(pool)-1)]
		if got, want := conclusion(seed, list), conclusion(seed, list[:1]); got != want {
			t.Errorf("seed %d: with the thresholds %q, got %q, want %q", seed, list, got, want)
		}
	}
}

// ungated stores a night as the releases did in which a threshold replaced the default measures.
func ungated(s *settings) {
	s.storedBaseline = func(b *index.Baseline) {
		isOutage := func(c index.Change) bool { return c.MeasureName == measure.Outage }
		b.Changes = slices.DeleteFunc(b.Changes, isOutage)
		for i := range b.Changes {
			b.Changes[i].Advisory = true
			b.Changes[i].Regression = false
		}
		b.Regressions = 0
	}
}

func TestANewDefaultBeginsItsBaselineAtTheLastNight(t *testing.T) {
	t.Parallel()
	nights := letters{
		'o': ungated, 'O': together(ungated, tripleTimeout), 'E': together(ungated, errorsAt(9)),
		'w': tripleTimeout, 'e': errorsAt(9), 'W': func(s *settings) { s.timeout = 9 },
		'm': gating("p99"), 'M': together(gating("p99"), tripleTimeout),
		'F': together(ungated, tripleTimeout, missThreshold),
	}
	for _, st := range []story{
		{name: "an old change", nights: "ooooOOwwwW", want: "0000000001"},
		{name: "an old change that was reported", nights: "ooooEEeee", want: "000000000"},
		{name: "a change with the upgrade", nights: "oooowww", want: "0000111"},
		{name: "errors rise with it", nights: "ooooeee", want: "0000111"},
		{name: "the last night missed a threshold", nights: "ooooFw", want: "000011"},
		{name: "--measure is given up", nights: "mmmmmmMw", want: "00000001"},
	} {
		st.always, st.letters = limits("lost writes = 0"), nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

// storedAs stores the night's outage under the name of another measure, as b2770565 did.
func storedAs(name string) func(*settings) {
	return func(s *settings) {
		s.stored = func(c *index.Change) {
			if c.MeasureName == measure.Outage {
				c.MeasureName = name
			}
		}
	}
}

func TestOutageContinuesTheHistoryOfItsPredecessors(t *testing.T) {
	t.Parallel()
	for name, always := range map[string]func(*settings){measure.PartOutage: nil, measure.Unavailability: gating("outage")} {
		old := storedAs(name)
		nights := letters{
			'o': old, 'O': together(old, tripleTimeout), 'A': together(old, tripleTimeout, accept), 'w': tripleTimeout,
		}
		for _, st := range []story{
			{name: "worse with the upgrade", nights: "oooow", want: "00001"},
			{name: "worse since before it", nights: "ooooOOww", want: "00001111", says: "since the night c5"},
			{name: "accepted before it", nights: "ooooOAww", want: "00001000"},
		} {
			st.name, st.always, st.letters = name+": "+st.name, always, nights
			w := &nightly{TB: t, seed: 1}
			st.check(w)
			if got := outageOfTarget(w.kept[len(w.kept)-1].Index); got.Runs[0] < 15 {
				t.Errorf("%s: got %+v, want a baseline of at least three nights", st.name, got)
			}
		}
	}
}

func TestANightWithARegressionBeginsNoBaseline(t *testing.T) {
	onlyReportsErrors := func(s *settings) {
		s.stored = func(c *index.Change) {
			if c.MeasureName == measure.Errors {
				c.Advisory = true
				c.Regression = false
			}
		}
	}
	nights := letters{'o': onlyReportsErrors, 'O': together(onlyReportsErrors, slowDisk), 'e': errorsAt(7.4)}
	story{"only p99 is repaired", limits("p99 < 9s"), "ooooOe", nights, "000011", ""}.check(&nightly{TB: t, seed: 1})
	story{"a green night follows", limits("p99 < 9s"), "ooooOge", nights, "0000101", ""}.check(&nightly{TB: t, seed: 1})
}

func TestARegressionThatAReleaseGatedOutlastsTheNextUpgrade(t *testing.T) {
	w := &nightly{TB: t, seed: 1}
	nights := letters{'e': errorsAt(9)}
	story{name: "before", nights: "ggggee", letters: nights, want: "000011"}.check(w)
	for _, n := range w.kept[:5] { // a release still earlier only reported the errors
		for i := range n.Baseline.Changes {
			n.Baseline.Changes[i].Advisory = true
		}
		n.assignChanges()
	}
	story{name: "after", nights: "ee", letters: nights, want: "11"}.check(w)
}

func TestARunnerThatIsAlwaysBusyDoesNotPass(t *testing.T) {
	t.Parallel()
	nights := letters{
		's': starve, 'h': func(s *settings) { s.starvedRuns = 4 }, 'n': together(starve, func(s *settings) {
			s.request.Gate = false
		}),
		'a': accept, 'A': together(starve, accept), 'c': together(starve, withTCP("host", "reno")),
	}
	for _, st := range []story{
		{name: "always", nights: "ssss", want: "0333", says: "all earlier runs of 1 configuration were disturbed"},
		{name: "one quiet night", nights: "ssgss", want: "03300"},
		{name: "one quiet run", nights: "shs", want: "030"},
		{name: "a quiet night is accepted", nights: "sag", want: "000"},
		{name: "a starved one cannot be", nights: "sA", want: "03"},
		{name: "without a gate", nights: "nnn", want: "000"},
		{
			name: "under new conditions", nights: "ggccc", want: "00033",
			always: together(withTCP("host", "bbr"), func(s *settings) { s.lossy = true }),
		},
	} {
		st.letters = nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

// missesOwnSLO gives each run an SLO of its own, or that of the file. There are no operations to judge it again.
func missesOwnSLO(percent float64) func(*settings) {
	return func(s *settings) {
		inRuns(func(r *archive.Record) {
			d := &results.Degradation{Limit: 1000 + float64(r.Plan.Seed%9973)/100}
			if s.flags != "" {
				d.Limit = 2000
			}
			d.WithinSLO.All = &results.Share{Ratio: 1 - percent/100}
			r.Summary.Degradation = d
		})(s)
	}
}

func TestSummariesWithTheirOwnSLODoNotPass(t *testing.T) {
	t.Parallel()
	setSLO := func(s *settings) { s.flags = "slo: 2s" }
	nights := letters{
		'g': missesOwnSLO(4), 's': together(setSLO, missesOwnSLO(4)), 'w': together(setSLO, missesOwnSLO(24)),
	}
	for _, st := range []story{
		{"--measure", gating("missed SLO"), "ggg", nights, "044", "each run had its own SLO for missed SLO"},
		{"a threshold", limits("good > 1%"), "ggg", nights, "044", "set slo in the file"},
		{"slo is set", gating("missed SLO"), "gggssw", nights, "044001", "New baseline, as the file now sets slo"},
		{"no gated measure needs it", nil, "gggs", nights, "0000", ""},
		{"the SLO itself", gating("slo"), "ggg", nights, "000", ""},
	} {
		st.check(&nightly{TB: t, seed: 1})
	}
}

func TestRunsWithOperationsKeepTheirHistoryWhenSLOIsSet(t *testing.T) {
	w := &nightly{TB: t, root: t.TempDir()}
	story{name: "two nights", always: missesOwnSLO(4), nights: "gg", want: "00"}.check(w)
	earlier := w.kept[0].resultNamed(w.kept[0].Groups()[0].Name, w.kept[0].Cells[0].Args)
	now := w.kept[1].resultNamed(earlier.Name, earlier.Cells[0].Args)
	if earlier.canBeJudgedLike(now) {
		t.Error("summaries with another SLO can be judged again")
	}
	for _, run := range earlier.runs {
		w.must(os.WriteFile(filepath.Join(run.Dir, results.OpsFile), nil, 0o666))
	}
	if !earlier.canBeJudgedLike(now) {
		t.Error("runs with operations cannot be judged again")
	}
}

func TestAKilledNightStaysOut(t *testing.T) {
	t.Parallel()
	nights := letters{
		'w': tripleTimeout, 'k': together(tripleTimeout, func(s *settings) { s.killed = true }),
		'u': func(s *settings) { s.storedBaseline = func(b *index.Baseline) { b.Needed = nil } },
	}
	for _, st := range []story{
		{name: "killed", nights: "ggkkww", want: "000011", says: "--resume finishes them: c4"},
		{name: "the only night", nights: "kg", want: "04", says: "no earlier result can be used"},
		{name: "a release without baseline.needed", nights: "uuw", want: "001"},
	} {
		st.letters = nights
		st.check(&nightly{TB: t, seed: 1, root: t.TempDir()})
	}
}

func TestAnEditThatBeganAHistoryFailsNoLaterNight(t *testing.T) {
	t.Parallel()
	edit := together(tripleTimeout, func(s *settings) { s.flags = "failure-timeout: 3s" })
	asFirstNight := func(newBaselines int) func(*settings) {
		return func(s *settings) {
			s.storedBaseline = func(b *index.Baseline) {
				b.Changes = nil
				b.Regressions = 0
				b.WithoutHistory = newBaselines
			}
		}
	}
	nights := letters{
		'e': edit, 'E': together(edit, asFirstNight(0)), 'C': together(edit, asFirstNight(1)),
		'w': tripleTimeout, 'W': together(tripleTimeout, asFirstNight(0)),
	}
	for _, st := range []story{
		{name: "by 11a30fc6", nights: "ggggggEee", want: "000000000"},
		{name: "an edit that was tested", nights: "ggggggee", want: "00000011"},
		{name: "other conditions for a night", nights: "ggggggCe", want: "00000001"},
		{name: "no edit", nights: "ggggggWw", want: "00000001"},
	} {
		st.letters = nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

// leaveStoreDown ends the load of that many runs without a majority. Their watches are as fast as ever.
func leaveStoreDown(runs int) func(*settings) {
	return func(s *settings) {
		s.run = func(repeat int, r *archive.Record) {
			r.Summary.Watch = &results.Watching{Streams: 1}
			r.Summary.Watch.Late.All = &results.Quantiles{N: 1000, P99: r.Summary.Latency.All.P99}
			if repeat <= runs {
				r.Summary.Outages.NoMajority = [][2]float64{{10, 31}}
			}
		}
	}
}

func TestAStoreThatStaysDownPassesNoGate(t *testing.T) {
	t.Parallel()
	starveRuns := func(n int) func(*settings) { return func(s *settings) { s.starvedRuns = n } }
	nights := letters{
		'g': leaveStoreDown(0), 'f': leaveStoreDown(2), 'd': leaveStoreDown(5),
		'a': together(leaveStoreDown(5), accept),
		's': together(leaveStoreDown(5), starveRuns(1)), 'S': together(leaveStoreDown(3), starveRuns(3)),
	}
	for _, st := range []story{
		{name: "it dies", nights: "gggddg", want: "000440", says: "undecided: service was still down"},
		{name: "that is accepted", nights: "gggdadd", want: "0004000"},
		{name: "it dies every night", nights: "dddd", want: "0000"},
		{name: "in a few runs", nights: "gggf", want: "0000"},
		{name: "also in runs that are not starved", nights: "gggs", want: "0004"},
		{name: "only in starved runs", nights: "gggS", want: "0003"},
	} {
		st.always, st.letters = gating("watch p99"), nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

func TestUnknownChangesComeBeforeAdvisoryOnes(t *testing.T) {
	w := &nightly{TB: t, seed: 1}
	always := together(gating("watch p99"), leaveStoreDown(0))
	story{name: "good nights", always: always, nights: "ggg", want: "000"}.check(w)
	x := w.next(func(_ int, s *settings) {
		s.targetOnly = true
		s.repeats = 5
		together(always, leaveStoreDown(5), errorsAt(2.9))(s)
	})
	changes := x.Baseline.Changes
	assert.True(t, changes[0].Unknown, "want the unknown change, and then one that is worse")
	assert.True(t, slices.ContainsFunc(changes, index.Change.IsWorse),
		"got %+v, want the unknown change, and then one that is worse", changes)
}
