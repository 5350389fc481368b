package config

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// checkPinned compares compute with each line of a file that a release made: a codec, an input and the result.
func checkPinned(t *testing.T, file string, compute func(c Codec, input float64) (uint64, error)) {
	text, err := os.ReadFile(filepath.Join("testdata", file))
	require.NoError(t, err)
	_, rows, _ := strings.Cut(strings.TrimSpace(string(text)), "\n") // the first line is a comment
	for line := range strings.SplitSeq(rows, "\n") {
		var name string
		var input float64
		var want uint64
		_, err := fmt.Sscan(line, &name, &input, &want)
		require.NoError(t, err, "%q", line)
		c, err := parseCodec(name)
		require.NoError(t, err)
		got, err := compute(c, input)
		assert.Equal(t, want, got, "%s: %v, %v", file, c, input)
		assert.NoError(t, err, "%s: %v, %v", file, c, input)
	}
}

// If an update of a compressor fails this test, the same flags would give other trees. Do not change the expected
// values. Keep the old version, or store its measurements in sizes.json and calibrate with those.
func TestEncodersAreUnchanged(t *testing.T) {
	const size = 1 << 20
	checkPinned(t, "sizes.txt", func(c Codec, redundancy float64) (uint64, error) {
		b, err := sampleBytes(stream.DrawRateOf(redundancy))
		if err != nil {
			return 0, err
		}
		ratio, err := c.Ratio(b[:size])
		return uint64(math.Round(size / ratio)), err
	})
	if testenv.Exhaustive() { // calibrating every encoder takes over a minute
		checkPinned(t, "redundancies.txt", func(c Codec, ratio float64) (uint64, error) {
			redundancy, err := c.Calibrate(ratio)
			return uint64(redundancy), err
		})
	}
}

// The stored sizes must give the release's redundancies, and still fit today's encoder.
func TestStoredSizesCalibrateLZ4(t *testing.T) {
	got, err := (Codec{"lz4", 1}).Calibrate(2)
	assert.Equal(t, stream.DrawRate(1284179687), got, "level 1, which has no stored sizes")
	assert.NoError(t, err, "level 1, which has no stored sizes")
	for level := 2; level <= 9; level++ {
		c := Codec{"lz4", level}
		for ratio, want := range map[float64]stream.DrawRate{2: 1184570312, 10: 1881835937} {
			got, err := c.Calibrate(ratio)
			assert.Equal(t, want, got, "%v at %v", c, ratio)
			assert.NoError(t, err, "%v at %v", c, ratio)
			reached, err := c.Measure(got)
			assert.InDelta(t, 1.0, reached/ratio, 0.02, "%v", c)
			assert.NoError(t, err, "%v", c)
		}
	}
}

// The stored sizes must give the release's redundancies. At these ratios, today's encoder is within 7 %.
func TestStoredSizesCalibrateGzip(t *testing.T) {
	checkPinned(t, "gzip.txt", func(c Codec, ratio float64) (uint64, error) {
		redundancy, err := c.Calibrate(ratio)
		if reached, err := c.Measure(redundancy); math.Abs(reached/ratio-1) > 0.07 || err != nil {
			t.Errorf("%v: got the ratio %v, %v; want %v within 7 %%", c, reached, err, ratio)
		}
		return uint64(redundancy), err
	})
}

func TestFormerRedundanciesAreThoseOfTheRelease(t *testing.T) {
	for _, file := range []string{"former.txt", "former_gzip.txt"} {
		checkPinned(t, file, func(c Codec, ratio float64) (uint64, error) {
			redundancy, _ := c.FormerRedundancy(ratio)
			return uint64(redundancy), nil
		})
	}
	for _, c := range []Codec{{"lz4", 1}, entropy} {
		if got, ok := c.FormerRedundancy(2); ok {
			t.Errorf("%v: got the former redundancy %d, want none", c, got)
		}
	}
}
