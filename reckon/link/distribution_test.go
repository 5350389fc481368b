package link_test

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// Deviates have mean 0 and standard deviation 1, up to what 8192 steps and 1,000,000 draws allow.
func TestDistributionMoments(t *testing.T) {
	const n = 1_000_000
	for _, tt := range []struct {
		d           link.Distribution
		sd          float64
		least, most float64 // that may come
		median      float64
	}{
		{link.Uniform, 1 / math.Sqrt(3), -1, 1, 0},
		{link.Normal, 1, -4, 4, 0},
		{link.Pareto, 1, -1, 4, -0.362}, // most are early, a few very late
	} {
		t.Run(tt.d.String(), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, 2))
			xs := make([]float64, n)
			for i := range xs {
				xs[i] = tt.d.Draw(rng)
			}
			mean, sd := meanSD(xs)
			slices.Sort(xs)
			assert.LessOrEqual(t, math.Abs(mean), 0.005)
			assert.InDelta(t, tt.sd, sd, 0.01)
			assert.InDelta(t, tt.median, xs[n/2], 0.01)
			assert.GreaterOrEqual(t, xs[0], tt.least, "want from %v to %v", tt.least, tt.most)
			assert.LessOrEqual(t, xs[n-1], tt.most, "want from %v to %v", tt.least, tt.most)
			assert.GreaterOrEqual(t, xs[n-1], 0.9*tt.most, "want from %v to %v", tt.least, tt.most)
		})
	}
}

func meanSD(xs []float64) (mean, sd float64) {
	for _, x := range xs {
		mean += x / float64(len(xs))
	}
	for _, x := range xs {
		sd += (x - mean) * (x - mean) / float64(len(xs))
	}
	return mean, math.Sqrt(sd)
}

// Nothing of a table is cut off: netem would draw the rest from a lopsided distribution.
func TestTables(t *testing.T) {
	for _, d := range []link.Distribution{link.Normal, link.Pareto} {
		table := d.Table()
		sum := 0
		for _, v := range table {
			sum += int(v)
		}
		if mean := float64(sum) / float64(len(table)) / link.Scale; math.Abs(mean) > 1e-4 {
			t.Errorf("%v: mean %v", d, mean)
		}
		last := table[len(table)-1]
		assert.NotEqual(t, int16(math.MaxInt16), last, "%v", d)
		assert.True(t, slices.IsSorted(table), "%v: ends at %d", d, last)
	}
	assert.Nil(t, link.Uniform.Table())
	assert.Nil(t, link.Distribution("nonsense").Table())
}

func TestReadTrace(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		mean, sd   time.Duration // of the delays in the text
	}{
		{"two values, with units and remarks", "# measured\n10\n\n 20ms # late\n", 15 * ms, 5 * ms},
		{"one in a hundred is very late and shares a part with others", strings.Repeat("10\n", 99) + "1s\n", 19900 * time.Microsecond, 98503 * time.Microsecond},
		{"many", many(1000), 49950 * time.Microsecond, 28866 * time.Microsecond},
	} {
		t.Run(tt.name, func(t *testing.T) {
			d, mean, jitter, err := readParts(strings.NewReader(tt.text))
			require.NoError(t, err)
			shape := link.Shape{Delay: mean, Jitter: jitter, Distribution: d}
			err = shape.Validate()
			assert.NoError(t, err, "%v", shape)
			assert.Equal(t, "trace", d.String(), "%v", shape)
			var delays []float64
			for _, v := range d.Table() {
				delays = append(delays, float64(mean)+float64(jitter)*float64(v)/link.Scale)
			}
			m, sd := meanSD(delays)
			assert.InDelta(t, float64(tt.mean), m, 1e-3*float64(tt.mean))
			assert.InDelta(t, float64(tt.sd), sd, 0.09*float64(tt.sd))
		})
	}
}

// many are n delays from 0 to 100 ms.
func many(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintln(&b, float64((i*37)%n)/float64(n)*100)
	}
	return b.String()
}

func TestReadTraceRefuses(t *testing.T) {
	for _, text := range []string{
		"", "# nothing\n", "percentile,rtt\n50,3\n99,20\n",
		"ten\n", "-1\n5\n", "NaN\n", "2h\n1\n", "1,10\n2,12\n3,11\n",
	} {
		if d, _, _, err := readParts(strings.NewReader(text)); err == nil {
			t.Errorf("%q is the trace %q", text, d)
		} else {
			t.Log(err)
		}
	}
}

// The first line may say that the delays are round trips.
func TestReadTraceOfRoundTrips(t *testing.T) {
	one, mean, jitter, err := readParts(strings.NewReader("10\n20\n"))
	require.NoError(t, err)
	for _, text := range []string{"one-way\n10\n20\n", "# measured by ping\nrtt\n20ms\n40\n", "\uFEFFrtt\r\n20\r\n40\r\n",
		"Round trips in seconds\n0.02\n0.04\n", "Delays in seconds\nrtt (s)\n0.02\n0.04\n",
		"time (s),rtt\n0,20\n1,40\n",
		"host,rtt\na,20\nb,40\nTotal,60\n",
		"# delays in ms\n10\n20\n", "rtt_ns\n2e7\n4e7\n",
	} {
		d, m, j, err := readParts(strings.NewReader(text))
		assert.NoError(t, err, "%q", text)
		assert.Equal(t, one, d, "%q", text)
		assert.Equal(t, mean, m, "%q", text)
		assert.Equal(t, jitter, j, "%q", text)
	}
}

// What was read from a file is said, and that it looks like something else.
func TestNotesOfATrace(t *testing.T) {
	f := link.NewFlags(0)
	path := filepath.Join(t.TempDir(), "delays")
	var b strings.Builder
	b.WriteString("rtt\n")
	for i := range 100 {
		fmt.Fprintln(&b, 100+i)
	}
	require.NoError(t, os.WriteFile(path, []byte(b.String()), 0o666))
	require.NoError(t, f.Set.Set("distribution", path))
	want := []string{
		"distribution: 100 delays were read as rtt: one way from 50ms to 99.5ms, with a median of 74.5ms",
		"distribution: the delays stand in ascending order: are they the times at which something was measured?",
	}
	if got := f.Notes(); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// readParts returns the fields of the trace that most tests look at.
func readParts(r io.Reader) (d link.Distribution, mean, jitter time.Duration, err error) {
	t, err := link.ReadTrace(r)
	return t.Distribution, t.Mean, t.Jitter, err
}
