package compare

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// What became worse is a regression, whichever direction is the good one; what became better is none.
func TestRegressions(t *testing.T) {
	side := func(system string, ttr, rate, before float64) Side {
		rng := rand.New(rand.NewPCG(3, uint64(ttr)))
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 12, func(int) resultstest.ComparedRun {
			near := func(x float64) float64 { return x * (1 + 0.01*rng.NormFloat64()) }
			return resultstest.ComparedRun{System: system, TTR: []float64{near(ttr)}, Gap: 1000, P50: 40, Rate: near(rate), Edit: func(s *results.Summary) {
				s.Latency.Before.P50 = near(before)
			}}
		}))
	}
	ttr, err := measure.Find("ttr")
	require.NoError(t, err)
	for _, c := range []struct {
		name      string
		b         Side
		primary   []measure.Measure
		regressed string // measures
		all       bool
	}{
		{"slower to recover, but more throughput", side("b", 2000, 99, 40), nil, measure.TimeToRecover, true},
		{"less throughput", side("b", 1001, 50, 40), nil, "throughput", true},
		{"faster in all", side("b", 500, 99, 30), nil, "", false},
		{"slower before the fault, which is a control", side("b", 1001, 90, 60), nil, "p50 before", true},
		{"less throughput, but time to recover is what counts", side("b", 1001, 50, 40), []measure.Measure{ttr}, "throughput", false},
	} {
		x := side("a", 1000, 90, 40)
		result, err := Compare(x, c.b, false, c.primary...)
		require.NoError(t, err)
		var got []string
		for _, r := range result.Cells[0].Results {
			if r.Regression {
				got = append(got, r.Measure)
			}
		}
		assert.Equal(t, c.regressed, strings.Join(got, ", "), c.name)
		assert.Equal(t, c.all, result.Regression, c.name)
		if n := result.Families[Primary]; len(c.primary) > 0 && n != 1 {
			t.Errorf("%s: %d primary tests", c.name, n)
		}
		var table bytes.Buffer
		result.Table(&table)
		assert.Equal(t, c.regressed != "", strings.Contains(table.String(), "worse"), c.name)
		assert.Equal(t, 1, strings.Count(table.String(), "Medians;"), c.name)
	}
}

// A gate that is closed by a regression wants enough runs to see one: without them nothing is known.
func TestTooFewRunsAreBlind(t *testing.T) {
	ttr, err := measure.Find("ttr")
	require.NoError(t, err)
	side := func(n int, ms float64) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", n, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{TTR: []float64{ms + float64(i)}, Gap: ms + float64(i), P50: 40 + ms/1000 + 0.1*float64(i), Rate: 90 - ms/1000 - 0.1*float64(i), Changes: i}
		}))
	}
	for n := 1; n < 12; n++ {
		for _, named := range [][]measure.Measure{nil, {ttr}} {
			c, err := Compare(side(n, 1100), side(n, 5600), false, named...)
			require.NoError(t, err)
			regressed := slices.ContainsFunc(c.Cells[0].Results, func(r *Result) bool { return r.Family == Primary && r.Regression })
			if blind := c.ExplainTooFewRuns(named...); (blind == "") != regressed {
				t.Errorf("%d runs a side, %d measures named, five times as slow: regression %v, blind %q", n, len(named), regressed, blind)
			}
		}
	}
}

// Few runs can hide a regression, so the table states the smallest difference that would be detected.
func TestTheTableSaysWhatWouldBeFound(t *testing.T) {
	ttr, err := measure.Find("ttr")
	require.NoError(t, err)
	side := func(ms float64) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 6, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{TTR: []float64{ms + 400*float64(i)}, Gap: 1000, P50: 40, Rate: 90}
		}))
	}
	c, err := Compare(side(1000), side(1300), false, ttr)
	require.NoError(t, err)
	var table bytes.Buffer
	c.Table(&table)
	r := c.Cells[0].Result(measure.TimeToRecover)
	require.False(t, c.Regression)
	require.Empty(t, c.ExplainTooFewRuns(ttr))
	require.GreaterOrEqual(t, r.Detectable, Number(800))
	wantText(t, table.String(), "Differences that four of five such comparisons would find: time to recover "+human.In(r.Unit, float64(r.Detectable)))
}

// Runs in which service did not come back after the heal are the slowest, and not without a value.
func TestNeverBackAfterTheHealIsARegression(t *testing.T) {
	heal, err := measure.Find("after heal")
	require.NoError(t, err)
	side := func(back int) Side { // how many of 20 runs come back a second after the heal
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 20, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{TTR: []float64{2000}, Gap: 2000, Edit: func(s *results.Summary) {
				s.Unavailability.Recoveries = []results.Recovery{{Kind: results.RecoveredAfterHeal, AfterHeal: new(1000 + float64(i%10))}}
				if i >= back {
					s.Unavailability.TTR = []*float64{nil}
					s.Unavailability.Censored = []bool{true}
					s.Unavailability.Recoveries = []results.Recovery{{Kind: results.NotRecovered}}
				}
			}}
		}))
	}
	c, err := Compare(side(20), side(10), false, heal)
	require.NoError(t, err)
	r := c.Cells[0].Result(heal.Name)
	assert.True(t, c.Regression, "regression %v", c.Regression)
	assert.Equal(t, 10, r.B.Never, "regression %v", c.Regression)
	assert.Zero(t, r.B.Missing, "regression %v", c.Regression)
}

// A side that violates guarantees is worse, however fast it is; where the other does so too, only if it does so less.
func TestViolationsAreWorse(t *testing.T) {
	side := func(invalid int, left bool) Side { // of 20 runs; left: the harness misbehaved in them too
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 20, func(i int) resultstest.ComparedRun {
			r := resultstest.ComparedRun{TTR: []float64{1000 + float64(i)}, Gap: 1000, P50: 40, Rate: 90}
			if i < invalid {
				r.Verdict = results.StatusInvalid
				r.Edit = func(s *results.Summary) {
					if left {
						s.Inconclusive = []string{"the generator lagged"}
					}
				}
			}
			return r
		}))
	}
	for _, tc := range []struct {
		a, b  int
		left  bool
		worse string
	}{
		{0, 0, false, ""}, {20, 20, false, ""}, {20, 0, false, ""}, {5, 6, false, ""},
		{0, 1, false, "1 of 20 runs of B are invalid, and 0 of 20 of A"},
		{0, 20, false, "20 of 20 runs of B are invalid, and 0 of 20 of A"},
		{1, 20, false, "20 of 20 runs of B are invalid, and 1 of 20 of A"},
		{0, 2, true, "2 of the runs of B that were left out are invalid, and none of A"},
		{1, 2, true, ""},
	} {
		c, err := Compare(side(tc.a, tc.left), side(tc.b, tc.left), false)
		require.NoError(t, err)
		if got := strings.Join(c.Violations, "; "); got != tc.worse {
			t.Errorf("%d and %d invalid: %q, want %q", tc.a, tc.b, got, tc.worse)
		}
		var table bytes.Buffer
		c.Table(&table)
		if strings.Contains(table.String(), "\nworse: "+tc.worse) != (tc.worse != "") {
			t.Errorf("%d and %d invalid:\n%s", tc.a, tc.b, &table)
		}
	}
}

// Where no run of B can be measured, it is worse all the same if its runs are invalid and those of A are not.
func TestNothingButViolations(t *testing.T) {
	side := func(verdict results.Status, spoiled bool) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 3, func(int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Verdict: verdict, Edit: func(s *results.Summary) {
				if spoiled {
					s.Inconclusive = []string{"the generator lagged"}
				}
			}}
		}))
	}
	valid := side(results.StatusValid, false)
	invalid := side(results.StatusInvalid, false)
	lost := side(results.StatusInvalid, true)
	for _, c := range []struct {
		a, b Side
		want bool
	}{{valid, lost, true}, {invalid, lost, false}, {lost, valid, false}, {lost, lost, false}} {
		_, err := Compare(c.a, c.b, false)
		var none ErrNoResult
		assert.ErrorAs(t, err, &none)
		assert.Equal(t, c.want, none.Violates)
	}
}

// Runs that never recovered hide how small a difference could be shown, and not that one could: the same numbers of
// runs show a large one.
func TestUnboundedValuesAreNotTooFew(t *testing.T) {
	side := func(never int) Side { // of 20 runs
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 20, func(i int) resultstest.ComparedRun {
			r := resultstest.ComparedRun{TTR: []float64{1000 + float64(i)}, Gap: 1000, P50: 40, Rate: 90}
			if i < never {
				r.TTR = []float64{math.NaN()}
			}
			return r
		}))
	}
	for b, want := range map[int]string{9: "Many values are unbounded, so the smallest detectable difference is not known.", 20: "differs"} {
		c, err := Compare(side(8), side(b), false)
		require.NoError(t, err)
		if got := c.Cells[0].Result(measure.TimeToRecover).Sentence; !strings.Contains(got, want) {
			t.Errorf("8 and %d of 20 never recovered: %q, want %q", b, got, want)
		}
	}
}
