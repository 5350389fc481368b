package config

import (
	"bytes"
	"fmt"
	"math"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// The ratio that was asked for is reached on bytes of another seed than it was calibrated on.
func TestCalibratedBytesReachTheRatio(t *testing.T) {
	for _, c := range testenv.Few(2, []struct {
		codec            Codec
		ratio, tolerance float64
	}{
		{Codec{"zstd", 3}, 2, 0.05}, {Codec{"zstd", 3}, 10, 0.05}, {entropy, 1.25, 0.05},
		{Codec{"gzip", 6}, 1.5, 0.05}, {Codec{"gzip", 9}, 4, 0.05},
		{Codec{"gzip", 1}, 4, 0.1}, // today's encoder is stronger at this level than that of sizes.json
	}) {
		redundancy, err := c.codec.Calibrate(c.ratio)
		require.NoError(t, err)
		content, err := stream.New(stream.Options{Seed: 99, Redundancy: redundancy})
		require.NoError(t, err)
		b := make([]byte, 6<<20)
		_, err = content.Stream(5, 6<<20).At(0).ReadAt(b, 0)
		require.NoError(t, err)
		got, err := c.codec.Ratio(b)
		if err != nil || math.Abs(got/c.ratio-1) > c.tolerance {
			t.Errorf("%v: ratio %.3f, want %v (redundancy %v), %v", c.codec, got, c.ratio, redundancy.Float(), err)
		}
		all := ""
		for _, r := range Reported {
			ratio, _ := r.Ratio(b)
			all += fmt.Sprintf(" %v %.2f", r, ratio)
		}
		t.Logf("%v %v:%s", c.codec, c.ratio, all)
	}
}

// Codecs must spread as they do on real data, which zero-filling does not: a
// stronger codec finds more.
func TestStrongerCodecsFindMore(t *testing.T) {
	b, err := sampleBytes(stream.DrawRateOf(0.7))
	require.NoError(t, err)
	last := 1.0
	for _, c := range Reported {
		r, err := c.Ratio(b)
		assert.NoError(t, err, "%v", c)
		assert.GreaterOrEqual(t, r, last*1.05, "%v", c)
		last = r
	}
}

// The libraries' ratio is that of the program users have, where there is one.
func TestGzipAgreesWithTheProgram(t *testing.T) {
	b, err := sampleBytes(stream.DrawRateOf(0.7))
	require.NoError(t, err)
	cmd := exec.Command("gzip", "-6")
	cmd.Stdin = bytes.NewReader(b)
	out, err := cmd.Output()
	if err != nil {
		testenv.Skip(t, "no gzip here: ", err)
	}
	ratio, err := Codec{"gzip", 6}.Ratio(b)
	require.NoError(t, err)
	if program := float64(len(b)) / float64(len(out)); math.Abs(ratio/program-1) > 0.02 {
		t.Errorf("ratio %v, gzip's is %v", ratio, program)
	}
}

func TestRatioOfKnownBytes(t *testing.T) {
	for _, c := range []struct {
		b    []byte
		want float64
	}{{bytes.Repeat([]byte{0, 1}, 1000), 8}, {bytes.Repeat([]byte{0, 1, 2, 3}, 1000), 4}, {[]byte{}, 1}} {
		got, err := entropy.Ratio(c.b)
		assert.NoError(t, err)
		assert.InDelta(t, c.want, got, 1e-9)
	}
	random, _ := sampleBytes(0)
	for _, c := range append(Reported, entropy) {
		got, err := c.Ratio(random)
		assert.NoError(t, err, "%v", c)
		assert.LessOrEqual(t, got, 1.001, "%v", c)
		assert.GreaterOrEqual(t, got, 0.99, "%v", c)
	}
}

func TestRefuses(t *testing.T) {
	for _, s := range []string{"rar", "zstd-99", "gzip-0", "zstd-x", "zstd-3x", ""} {
		if c, err := parseCodec(s); err == nil {
			t.Errorf("%q is %v", s, c)
		}
	}
	for s, want := range map[string]Codec{"zstd": {"zstd", 3}, "gzip-9": {"gzip", 9}, "entropy": entropy} {
		c, err := parseCodec(s)
		assert.NoError(t, err, "%q", s)
		assert.Equal(t, want, c, "%q", s)
	}
	for _, ratio := range []float64{0.5, math.NaN(), 1e6} {
		if _, err := (Codec{"zstd", 3}).Calibrate(ratio); err == nil {
			t.Errorf("ratio %v is accepted", ratio)
		}
	}
}
