package plot

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestBandOfACDFCoversTheRunsAndNoMore(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		samples := make([]sample, 2+rng.IntN(4))
		for i := range samples {
			samples[i].unanswered = rng.IntN(50)
			for range 1 + rng.IntN(800) {
				samples[i].values = append(samples[i].values, float64(i)+5*rng.Float64())
			}
		}
		points := cdfPoints(poolSamples(samples), false)
		for i, step := range rangeOfSamples(samples, points) {
			var percents []float64
			for _, s := range samples {
				n := 0
				for _, v := range s.values {
					if v <= points[i].X {
						n++
					}
				}
				percents = append(percents, 100*float64(n)/float64(len(s.values)+s.unanswered))
			}
			require.Equal(t, slices.Min(percents), step.lowest, "seed %d", seed)
			require.Equal(t, slices.Max(percents), step.highest, "seed %d", seed)
			y := points[i].Y
			require.GreaterOrEqual(t, y, step.lowest-1e-9, "seed %d", seed)
			require.LessOrEqual(t, y, step.highest+1e-9, "seed %d", seed)
		}
	}
}

func TestBandIncludesTheCurveAtEqualValues(t *testing.T) {
	samples := []sample{{values: []float64{1, 1, 1}}, {values: []float64{1, 1, 2}}}
	points := cdfPoints(poolSamples(samples), false)
	for i, step := range rangeOfSamples(samples, points) {
		y := points[i].Y
		assert.GreaterOrEqual(t, y, step.lowest, "the curve is at %v, outside %+v", y, step)
		assert.LessOrEqual(t, y, step.highest, "the curve is at %v, outside %+v", y, step)
	}
}

func TestOnlyRepeatsGiveACDFABand(t *testing.T) {
	one := realRuns(t, recordedRelease)
	for n := 1; n <= 2; n++ {
		drawn := shapesOf(sheetOf(t, slices.Repeat(one, n), "cdf"))
		got := slices.ContainsFunc(drawn, func(s shape) bool { return s.color == bandTint(colours[0]) })
		if want := n > 1; got != want {
			t.Errorf("%d runs: has a band: got %t, want %t", n, got, want)
		}
	}
}

func TestCDFHasTheUsersColours(t *testing.T) {
	const one = "none,shape --fault-latency=10ms,shape --fault-latency=30ms"
	const two = one + ",lossy --fault-latency=10ms,lossy --fault-latency=30ms"
	const latencies = "fault latency 10ms, fault latency 30ms"
	for _, tc := range []struct{ runs, args, wantLegend, wantHead string }{
		{one, "--color=fault-latency", latencies + ", no fault", "fault fault-latency"},
		{one, "", latencies + ", no fault", "fault-latency fault"},
		{one, "--color=fault", "none, shape, " + latencies, "fault-latency fault"},
		{two, "--color=fault-latency", latencies + ", no fault, lossy, shape", "fault fault-latency"},
		{"none,a,none system=b,a system=b", "--x=fault --color=system", "b, etcd, none, a", "fault system"},
		{"none system=b,a,c system=b", "--x=fault --color=system", "b, etcd, none, a, c", "fault system"},
	} {
		spec := specOf(t, specFrom(t, strings.Fields(tc.args)...), "p99")
		spec.Panels[0].Kind = plotspec.CDF
		s := firstSheet(t, sweepRuns(strings.Split(tc.runs, ",")...), spec)
		var legend []string
		for _, k := range s.chart.Panels[0].Legend {
			legend = append(legend, k.Text)
		}
		head := strings.Join(s.tables[""][0][:2], " ")
		got := strings.Join(legend, ", ")
		assert.Equal(t, tc.wantLegend, got, "%+v", tc)
		assert.Equal(t, tc.wantHead, head, "%+v", tc)
	}
}

func TestTailHasTheShareOfSlowerOperations(t *testing.T) {
	const answered = 50_000
	for _, unanswered := range []int{0, 500} {
		operations := sample{unanswered: unanswered}
		for i := range answered {
			operations.values = append(operations.values, float64(i+1))
		}
		s := sheetOf(t, sweepRuns("a", "b"), "p99")
		s.Panels = plotspec.Panels{{Kind: plotspec.CDF}}
		s.tables = map[string][][]string{}
		s.y.Log = true
		s.setRuns(s.group.runs[:1])
		s.chart.Panels = nil
		err := s.addCDF(distribution{column: "ms", samples: func(runs []compare.Run) ([]sample, error) {
			return slices.Repeat([]sample{operations}, len(runs)), nil
		}})
		require.NoError(t, err)
		table := s.tables[""]
		total := float64(answered + unanswered)
		latencies := cells(table, "ms")
		shares := cells(table, "percent_above")
		for i := range latencies {
			ms, _ := strconv.ParseFloat(latencies[i], 64)
			got, _ := strconv.ParseFloat(shares[i], 64)
			if want := 100 * (total - ms) / total; math.Abs(got-want) > 1e-6 {
				t.Fatalf("%d unanswered: at %v ms got %v %%, want %v", unanswered, ms, got, want)
			}
		}
		last := latencies[len(latencies)-3:]
		want := []string{"49998", "49999", "50000"}
		assert.True(t, slices.Equal(last, want),
			"%d unanswered: got %d points that end with %v, want %v", unanswered, len(latencies), last, want)
		assert.LessOrEqual(t, len(latencies), 2000, "%d unanswered", unanswered)
		y := s.chart.Panels[0].Plot.Y
		floor := 100 * float64(max(1, unanswered)) / total
		assert.Less(t, y.Min, floor, "%d unanswered: want just below %v", unanswered, floor)
		assert.GreaterOrEqual(t, y.Min, floor/10, "%d unanswered: want just below %v", unanswered, floor)
	}
}
