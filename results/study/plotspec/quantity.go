package plotspec

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A Unit is one in which an axis shows a flag's values.
type Unit struct {
	Name string
	Size float64 // in seconds, bytes or bits a second
}

var (
	sizeUnits = []Unit{{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}}
	rateUnits = []Unit{{"bit/s", 1}, {"kbit/s", 1e3}, {"Mbit/s", 1e6}, {"Gbit/s", 1e9}}
)

// ParseQuantity returns the bytes of a size such as 1KiB, or the bits a second of a rate such as 2mbit. It also returns
// the units of that kind, from the smallest. They are nil for any other value, including a bare number.
func ParseQuantity(value string) (amount float64, units []Unit) {
	if strings.TrimRight(value, "0123456789.") != value {
		return 0, nil
	}
	var bytes int64
	var rate uint64
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.BytesVar(fs, &bytes, "size", 0, "")
	link.RateVar(fs, &rate, "rate", "")
	switch {
	case fs.Set("size", value) == nil:
		return float64(bytes), sizeUnits
	case fs.Set("rate", value) == nil:
		return float64(rate), rateUnits
	}
	return 0, nil
}
