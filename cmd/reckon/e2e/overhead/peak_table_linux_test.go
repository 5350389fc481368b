package overhead

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

func wallTime(s slice) time.Duration   { return s.took }
func storeTime(s slice) time.Duration  { return s.store }
func clientTime(s slice) time.Duration { return s.client + s.recorder }

// total returns the sum of the slices.
func total(all []slice) (sum slice) {
	for _, s := range all {
		sum.puts += s.puts
		sum.took += s.took
		sum.store += s.store
		sum.client += s.client
		sum.recorder += s.recorder
	}
	return sum
}

// A ratio has the 95 % interval from value-margin to value+margin.
type ratio struct{ value, margin float64 }

func (r ratio) String() string {
	return fmt.Sprintf("%.3f (%.3f–%.3f)", r.value, r.value-r.margin, r.value+r.margin)
}

// costRatio returns what a put costs in a, divided by what it costs in b. Slices of one index are from one round.
//
// It compares sums, because a median would leave out rare costs such as garbage collections. The interval is that of
// the delta method, with rounds as the units.
func costRatio(a, b []slice, cost func(slice) time.Duration) ratio {
	sumA := total(a)
	sumB := total(b)
	value := (cost(sumA).Seconds() / sumA.puts) / (cost(sumB).Seconds() / sumB.puts)
	influence := func(s, sum slice) float64 { return cost(s).Seconds()/cost(sum).Seconds() - s.puts/sum.puts }
	var byRound []float64
	for i := range a {
		byRound = append(byRound, influence(a[i], sumA)-influence(b[i], sumB))
	}
	n := float64(len(byRound))
	t := distuv.StudentsT{Sigma: 1, Nu: n - 1}.Quantile(0.975)
	return ratio{value, value * t * stat.StdDev(byRound, nil) * math.Sqrt(n)}
}

// peaks returns the table of each client's throughput and costs beside the first one's.
func peaks(clients []*peakClient) string {
	first := clients[0]
	var cells [][]string
	for _, c := range clients {
		sum := total(c.slices)
		perPut := func(d time.Duration) string { return fmt.Sprintf("%.1f", 1e6*d.Seconds()/sum.puts) }
		ratios := []string{"", "", ""}
		if c != first {
			ratios = []string{
				costRatio(first.slices, c.slices, wallTime).String(),
				costRatio(c.slices, first.slices, clientTime).String(),
				costRatio(c.slices, first.slices, storeTime).String(),
			}
		}
		cells = append(cells, []string{
			c.name, human.Count(int(math.Round(sum.puts / sum.took.Seconds()))), ratios[0],
			perPut(clientTime(sum)), ratios[1], perPut(sum.store), ratios[2],
		})
	}
	return table([]string{
		"client", "puts a second", "ratio", "client, µs a put", "ratio", "etcd, µs a put", "ratio",
	}, cells)
}

// The machine's speed varies by a factor of two between rounds, and by a tenth within one.
func TestCostRatioFindsAPlantedDifference(t *testing.T) {
	const trials, planted = 400, 1.03
	rng := rand.New(rand.NewPCG(1, 2))
	draw := func(speed float64) slice {
		return slice{puts: 1000 * speed * (1 + 0.1*rng.NormFloat64()), took: sliceTime}
	}
	covered := 0
	found := 0
	for range trials {
		var a, b []slice
		for range 300 {
			speed := 1 + rng.Float64()
			a = append(a, draw(speed/planted))
			b = append(b, draw(speed))
		}
		r := costRatio(a, b, wallTime)
		if math.Abs(r.value-planted) <= r.margin {
			covered++
		}
		if r.value-r.margin > 1 {
			found++
		}
	}
	share := float64(covered) / trials
	assert.GreaterOrEqual(t, share, 0.92, "intervals with the planted ratio")
	assert.LessOrEqual(t, share, 0.98, "intervals with the planted ratio")
	if share := float64(found) / trials; share < 0.9 {
		t.Errorf("intervals above 1: got %.2f, want at least 0.9", share)
	}
}

func TestEachClientHasEveryPlaceEquallyOften(t *testing.T) {
	clients := []int{0, 1, 2, 3}
	for place := range clients {
		var got []int
		for round := range 2 * len(clients) {
			got = append(got, turnOrder(clients, round)[place])
		}
		slices.Sort(got)
		if want := []int{0, 0, 1, 1, 2, 2, 3, 3}; !slices.Equal(got, want) {
			t.Errorf("place %d: got the clients %v, want %v", place, got, want)
		}
	}
}
