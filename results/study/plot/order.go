package plot

import (
	"cmp"
	"strings"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// compareValues orders the values of an axis: rates such as 2mbit by size, and others as compare.Natural does. This
// is the order of the rows of CSV files, so it must not change.
func compareValues(a, b string) int {
	return cmp.Or(cmp.Compare(bitRate(a), bitRate(b)), compare.Natural(a, b))
}

// bitRate returns the bits a second of a rate with a unit, and 0 for any other value.
func bitRate(value string) (rate float64) {
	if strings.HasSuffix(value, "bit") {
		rate, _ = plotspec.ParseQuantity(value)
	}
	return rate
}
