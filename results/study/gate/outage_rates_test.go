package gate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// The benchmarks of this file measure the error rates of docs/reference/gate.md. Configurations affect each other only
// through the correction of their tests, so a history plays just one of them.

// compareAmong compares the night. If family is not 0, it tests only the gated series, each as one of that many.
func compareAmong(c *comparer, cells []*matrix.Cell, family int) error {
	if family == 0 {
		return c.compare(cells)
	}
	all, err := c.seriesOf(cells)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(s *series) bool { return s.advisory })
	var own, unchanged []*compare.Cell
	for _, s := range all {
		s.cell = s.newCell()
		own = append(own, s.cell)
		for range family - 1 {
			other := s.newCell()
			other.Runs = [2][]compare.Run{s.now.runs[:1], s.now.runs[:1]}
			unchanged = append(unchanged, other)
		}
	}
	comparison := compare.CompareCells(slices.Concat(own, unchanged))
	comparison.Cells = own
	c.decide(all, comparison)
	return nil
}

// An outageHistory is the outage of one configuration of a matrix.
type outageHistory struct {
	nightly
	configurations, repeats int
	draw                    func(*rand.Rand, float64) numbers
}

// newOutageHistory returns a history of random elections with that many good nights.
func newOutageHistory(t testing.TB, seed uint64, configurations, repeats, good int) *outageHistory {
	h := &outageHistory{nightly{TB: t, seed: seed}, configurations, repeats, drawElection}
	h.play(good, 1)
	return h
}

// play returns the exit statuses of some more nights, in which the outage is that many times as long as usual.
func (h *outageHistory) play(nights int, factor float64) (statuses string) {
	for range nights {
		x := h.next(func(_ int, s *settings) {
			s.targetOnly = true
			s.family = h.configurations
			s.repeats = h.repeats
			s.draw = h.draw
			s.timeout = factor
			s.request.Measures = []string{measure.Outage}
		})
		statuses += fmt.Sprint(x.Baseline.Status().Exit())
	}
	return statuses
}

// try is like play, but leaves the history as it is.
func (h *outageHistory) try(nights int, factor float64) string { return h.fork().play(nights, factor) }

func (h *outageHistory) fork() *outageHistory {
	fork := *h
	fork.kept = slices.Clone(h.kept)
	return &fork
}

func (r *rate) countRed(statuses string) {
	for _, status := range statuses {
		r.count(status != '0')
	}
}

// percentOfAny returns how often any of that many independent configurations fails.
func (r rate) percentOfAny(configurations int) float64 {
	return 100 * (1 - math.Pow(1-r.percent()/100, float64(configurations)))
}

// Two nights of five runs that do not overlap have a P of 0.008.
func TestOneConfigurationIsCorrectedForItsFamily(t *testing.T) {
	t.Parallel()
	for configurations, want := range map[int]string{6: "1", 7: "4"} {
		if got := newOutageHistory(t, 1, configurations, 5, 1).play(1, 10); got != want {
			t.Errorf("%d configurations: got the status %s, want %s", configurations, got, want)
		}
	}
}

// BenchmarkOutageRatesBySize counts the thirty nights after ten good ones. It tries a doubled outage after every tenth.
func BenchmarkOutageRatesBySize(b *testing.B) {
	for _, size := range testenv.Few(1, []struct{ configurations, repeats, histories int }{
		{20, 5, 500}, {20, 3, 200}, {20, 1, 200},
	}) {
		b.Run(fmt.Sprintf("%dx%d", size.configurations, size.repeats), func(b *testing.B) {
			var good, worse, red rate
			for seed := range uint64(testenv.Sized(size.histories, 1)) {
				h := newOutageHistory(b, seed, size.configurations, size.repeats, goodNights)
				for range 3 {
					doubled := h.try(1, 2)
					worse.count(doubled == "1")
					red.countRed(doubled)
					good.countRed(h.play(10, 1))
				}
			}
			b.Logf("%.2f %% of good nights do not pass (%+v of one configuration); "+
				"%.1f %% of doubled outages are worse at once, and %.1f %% red",
				good.percentOfAny(size.configurations), good, worse.percent(), red.percent())
		})
	}
}

// BenchmarkOutageRatesOfADoubling counts the first night of a doubled outage, and with one repeat the first five.
func BenchmarkOutageRatesOfADoubling(b *testing.B) {
	for _, good := range []int{1, 3, goodNights} {
		var atOnce, ofOneRepeat rate
		for seed := range uint64(testenv.Sized(400, 1)) {
			atOnce.countRed(newOutageHistory(b, seed, 20, 5, good).play(1, 2))
		}
		for seed := range uint64(testenv.Sized(100, 1)) {
			ofOneRepeat.countRed(newOutageHistory(b, seed, 20, 1, good).play(5, 2))
		}
		b.Logf("%d good nights: %.1f %% are red at once; with one repeat, %.0f %% of the first five are red",
			good, atOnce.percent(), ofOneRepeat.percent())
	}
}

// BenchmarkOutageRatesOfASmallRegression plays twenty longer outages, which end green if the last ten pass.
func BenchmarkOutageRatesOfASmallRegression(b *testing.B) {
	for _, factor := range []float64{1.5, 1.3} {
		for _, good := range []int{1, 3, goodNights} {
			b.Run(fmt.Sprintf("%g-fold-after-%d", factor, good), func(b *testing.B) {
				var endsGreen, afterRepair rate
				for seed := range uint64(testenv.Sized(100, 1)) {
					h := newOutageHistory(b, seed, 20, 5, good)
					endsGreen.count(strings.HasSuffix(h.play(20, factor), "0000000000"))
					afterRepair.countRed(h.play(1, 1))
				}
				b.Logf("%.0f %% end green, and %.0f %% are red on the night of the repair",
					endsGreen.percent(), afterRepair.percent())
			})
		}
	}
}

// BenchmarkOutageRatesOfADrift counts the last ten of 61 nights, over which the timeout grows from 1 to 1.6 s.
func BenchmarkOutageRatesOfADrift(b *testing.B) {
	var drifted rate
	for seed := range uint64(testenv.Sized(30, 1)) {
		h := newOutageHistory(b, seed, 20, 5, 0)
		var statuses string
		for night := range 61 {
			statuses += h.play(1, 1+float64(night)/100)
		}
		drifted.countRed(statuses[51:])
	}
	b.Logf("%.1f %% of the last ten nights are red", drifted.percent())
}

// BenchmarkOutageRatesWithNoise counts the thirty nights after ten good ones, whose runs vary by 40 %.
func BenchmarkOutageRatesWithNoise(b *testing.B) {
	var good rate
	for seed := range uint64(testenv.Sized(100, 1)) {
		h := newOutageHistory(b, seed, 20, 5, 0)
		h.draw = func(rng *rand.Rand, _ float64) numbers {
			return numbers{outage: 3000 * math.Exp(0.4*rng.NormFloat64())}
		}
		h.play(goodNights, 1)
		good.countRed(h.play(30, 1))
	}
	b.Logf("%.0f %% of good nights do not pass (%+v of one configuration)", good.percentOfAny(20), good)
}
