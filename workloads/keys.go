package workloads

import (
	"fmt"
	"math"
	"math/rand/v2"
	"sync"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// keyChooser draws keys according to --key-distribution and its parameters, which are those of YCSB (Cooper et al.,
// Benchmarking Cloud Serving Systems with YCSB, 2010).
type keyChooser struct {
	distribution string
	zipfian      float64 // exponent
	hotKeys      float64 // share of keys that are hot
	hotOps       float64 // share of operations that go to them

	countsArrivals bool // latest behaves as in load version 0

	once sync.Once
	zipf *zipf
}

func (k *keyChooser) bind(fs *pflag.FlagSet) {
	distributions := []string{"uniform", "zipfian", "latest", "hotspot"}
	flags.ChoiceVar(fs, &k.distribution, "key-distribution", "uniform", distributions,
		"which keys are popular: none (uniform), the lowest (zipfian), the last written (latest) or a few "+
			"(hotspot). Add --help-all to see the parameters of a distribution")
	k.zipfian = 0.99
	k.hotKeys = 0.2
	k.hotOps = 0.8
	with := func(of ...string) flagCondition { return flagCondition{"key-distribution", &k.distribution, of} }
	parameterVar(fs, &k.zipfian, with("zipfian", "latest"), "zipfian-constant",
		"exponent of zipfian and latest, above 0 and below 1 (default 0.99)")
	parameterVar(fs, &k.hotKeys, with("hotspot"), "hotspot-data-fraction", "share of keys that are hot (default 0.2)")
	parameterVar(fs, &k.hotOps, with("hotspot"), "hotspot-operation-fraction",
		"share of operations that go to hot keys (default 0.8)")
}

func (k *keyChooser) validate() error {
	switch {
	case !(k.zipfian > 0 && k.zipfian < 1):
		return fmt.Errorf("--zipfian-constant %v: must be above 0 and below 1", k.zipfian)
	case !(k.hotKeys > 0 && k.hotKeys <= 1):
		return fmt.Errorf("--hotspot-data-fraction %v: must be above 0 and at most 1", k.hotKeys)
	case !(k.hotOps >= 0 && k.hotOps <= 1):
		return fmt.Errorf("--hotspot-operation-fraction %v: must be from 0 to 1", k.hotOps)
	}
	return nil
}

// draw returns a key in [0, n). With latest, the result is instead how many keys ago the key was written.
func (k *keyChooser) draw(rng *rand.Rand, n int) int {
	switch k.distribution {
	case "zipfian", "latest":
		k.once.Do(func() { k.zipf = newZipf(n, k.zipfian) })
		return k.zipf.draw(rng)
	case "hotspot":
		hot := min(n, max(1, int(k.hotKeys*float64(n))))
		if hot == n || rng.Float64() < k.hotOps {
			return rng.IntN(hot)
		}
		return hot + rng.IntN(n-hot)
	}
	return rng.IntN(n)
}

// followsWrites reports whether a key depends on the earlier writes of all clients.
func (k *keyChooser) followsWrites() bool { return k.distribution == "latest" && !k.countsArrivals }

// key returns the key of an arrival, given the result of draw. With latest, writes go through the keys in turn, and
// reads go to recently written ones. newest is the number of the last write, counted from 0.
func (k *keyChooser) key(drawn, newest, n int, write bool) int {
	if k.distribution != "latest" {
		return drawn
	}
	if write {
		drawn = 0
	}
	return ((newest-drawn)%n + n) % n
}

// A zipf draws ranks from 0 up to n, rank r with a probability proportional to 1/(r+1)^s, s below 1
// (Gray et al., Quickly Generating Billion-Record Synthetic Databases, SIGMOD 1994; as in YCSB).
type zipf struct {
	n                   int
	s, alpha, zeta, eta float64
}

func newZipf(n int, s float64) *zipf {
	zeta := func(n int) (sum float64) {
		for i := 1; i <= n; i++ {
			sum += math.Pow(float64(i), -s)
		}
		return sum
	}
	z := &zipf{n: n, s: s, alpha: 1 / (1 - s), zeta: zeta(n)}
	z.eta = (1 - math.Pow(2/float64(n), 1-s)) / (1 - zeta(2)/z.zeta)
	return z
}

func (z *zipf) draw(rng *rand.Rand) int {
	u := rng.Float64()
	switch uz := u * z.zeta; {
	case uz < 1 || z.n == 1:
		return 0
	case uz < 1+math.Pow(0.5, z.s) || z.n == 2:
		return 1
	}
	return min(z.n-1, int(float64(z.n)*math.Pow(z.eta*u-z.eta+1, z.alpha)))
}
