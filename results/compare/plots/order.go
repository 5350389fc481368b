package plots

import (
	"cmp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/compare"
)

// compareValues orders the values of an axis: rates such as 2mbit by size, and others as compare.Natural does.
func compareValues(a, b string) int {
	return cmp.Or(cmp.Compare(bitRate(a), bitRate(b)), compare.Natural(a, b))
}

// bitRate returns the bits a second of a rate with a unit, and 0 for any other value.
func bitRate(value string) (rate uint64) {
	if strings.HasSuffix(value, "bit") {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		link.RateVar(fs, &rate, "rate", "")
		_ = fs.Set("rate", value) // it stays 0 for a value that is no rate
	}
	return rate
}
