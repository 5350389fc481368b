package workloads

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// readRanks returns the sorted keys of all reads. With byAge, it returns how many writes ago each key was written.
func readRanks(u *Uniform, clients int, byAge bool) (ranks []int) {
	var ops []reckon.Op
	for c := range clients {
		ops = append(ops, until(u.Ops(setting(clients), c, seed.Stream(1, strconv.Itoa(c))), 10*time.Second)...)
	}
	slices.SortFunc(ops, func(a, b reckon.Op) int { return cmp.Compare(a.Due, b.Due) })
	writes := 0
	writtenAt := map[int]int{}
	for key := range u.maxKey + 1 { // the preload
		writes++
		writtenAt[key] = writes
	}
	for _, op := range ops {
		key, _ := strconv.Atoi(op.Key)
		switch {
		case op.Kind == history.Write:
			writes++
			writtenAt[key] = writes
		case byAge:
			ranks = append(ranks, writes-writtenAt[key])
		default:
			ranks = append(ranks, key)
		}
	}
	slices.Sort(ranks)
	return ranks
}

func TestKeyDistributionsMatchTheirFormulas(t *testing.T) {
	const keys = 10000
	harmonic := func(n, exponent float64) (sum float64) {
		for i := 1.0; i <= n; i++ {
			sum += math.Pow(i, -exponent)
		}
		return sum
	}
	zipfian := func(s float64) func(float64) float64 {
		return func(k float64) float64 { return harmonic(k, s) / harmonic(keys, s) }
	}
	// Each formula gives the share of reads that go to the first k ranks.
	for args, formula := range map[string]func(k float64) float64{
		"uniform": func(k float64) float64 { return k / keys },
		"hotspot": func(k float64) float64 { return 0.8*min(k, 2000)/2000 + 0.2*max(k-2000, 0)/8000 },
		"zipfian": zipfian(0.99),
		"latest":  zipfian(0.99),

		"zipfian --zipfian-constant=0.5":   zipfian(0.5),
		"latest --arrival-process=poisson": zipfian(0.99),
	} {
		for _, clients := range []int{1, 3} {
			u := newUniform(t, "--write-ratio=0.05 --max-key=9999 --rate=5000 --key-distribution="+args)
			ranks := readRanks(u, clients, u.keys.distribution == "latest")
			for _, k := range []int{1, 2, 10, 100, 2000, 6000} {
				below, _ := slices.BinarySearch(ranks, k)
				// YCSB's generator approximates the zipfian formula to about 0.012.
				if got, want := float64(below)/float64(len(ranks)), formula(float64(k)); math.Abs(got-want) > 0.02 {
					t.Errorf("%s, %d clients: the first %d ranks got %.3f, want %.3f", args, clients, k, got, want)
				}
			}
		}
	}
}

func TestLatestOfOldRecordsCountsArrivals(t *testing.T) {
	u := newUniform(t, "--key-distribution=latest")
	u.UseLoadVersion(0)
	for i, op := range until(u.Ops(setting(1), 0, seed.Stream(1, "old")), time.Second) {
		if op.Kind == history.Write && op.Key != strconv.Itoa(i) {
			t.Fatalf("arrival %d wrote key %s", i, op.Key)
		}
	}
}
