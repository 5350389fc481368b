package stats

import (
	"slices"
	"testing"

	"gonum.org/v1/gonum/stat/combin"
)

// Of all ways to choose the small sample, only one takes the largest values.
func TestASmallSampleIsExactAgainstALargeOne(t *testing.T) {
	for _, size := range [][2]int{{4, 120}, {10, 300}} {
		var all []float64
		for i := range size[0] + size[1] {
			all = append(all, float64(i))
		}
		ways := combin.GeneralizedBinomial(float64(len(all)), float64(size[0]))
		large := all[:size[1]]
		small := all[size[1]:]
		near(t, "P times the ways", MannWhitney(large, small).P*ways, 2, 1e-6)
		near(t, "the same with ties", MannWhitney(small, slices.Repeat([]float64{0}, size[1])).P*ways, 1, 1e-6)
	}
}
