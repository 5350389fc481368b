package config

import (
	"strconv"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// FormerRedundancy returns what Calibrate returned in earlier releases that had another encoder for the codec.
// ok is false if there was none, or if it could not reach the ratio.
func (c Codec) FormerRedundancy(ratio float64) (redundancy stream.DrawRate, ok bool) {
	sizes := c.formerSizes()
	if sizes == nil || ratio <= 1 || ratio > sample/float64(sizes[steps-1]) {
		return 0, false
	}
	redundancy, err := bisect(ratio, sizes.ratio)
	return redundancy, err == nil
}

// sampleSizes holds the sample's compressed size in bytes, at a redundancy of one step, two steps and so on.
type sampleSizes [steps]int32

// ratio is Codec.Measure for a redundancy that is a multiple of step.
func (s *sampleSizes) ratio(r stream.DrawRate) (float64, error) {
	return sample / float64(s[r/step-1]), nil
}

// formerSizes returns the measurements of that other encoder, or nil.
func (c Codec) formerSizes() *sampleSizes {
	switch level := c.Level; {
	case c.Name == "gzip":
		return measuredSizes()["former-gzip-"+strconv.Itoa(level)]
	case c.Name != "zstd":
		return nil
	case level < 3:
		return measuredSizes()["former-zstd-fastest"]
	case level < 6:
		return measuredSizes()["former-zstd-default"]
	case level < 10:
		return measuredSizes()["former-zstd-better"]
	}
	return measuredSizes()["former-zstd-best"]
}
