package config

import "github.com/reckon-bench/reckon/workloads/data/stream"

// FormerRedundancy returns what Calibrate returned in the releases up to 9c745110, which had other zstd encoders.
// ok is false if the result did not depend on those, or if they could not reach the ratio.
func (c Codec) FormerRedundancy(ratio float64) (redundancy stream.DrawRate, ok bool) {
	if c.Name != "zstd" {
		return 0, false
	}
	sizes := formerSizes(c.Level)
	if ratio <= 1 || ratio > sample/float64(sizes[steps-1]) {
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

// formerSizes returns the measurements of the encoder that those releases used for a level of zstd.
func formerSizes(level int) *sampleSizes {
	switch {
	case level < 3:
		return &formerFastest
	case level < 6:
		return &formerDefault
	case level < 10:
		return &formerBetter
	}
	return &formerBest
}
