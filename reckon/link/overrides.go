package link

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// The impairments that a single link may have in place of those of the flags.
const (
	PartJitter = "jitter"
	PartLoss   = "loss"
	PartRate   = "rate"
)

// ColumnPart returns PartJitter, PartLoss or PartRate for the name of a table's column, and "" for any other name. The
// name is in lower case, and has no unit.
func ColumnPart(name string) string {
	switch strings.NewReplacer(" ", "", "_", "", "-", "").Replace(name) {
	case "jitter":
		return PartJitter
	case "loss", "packetloss":
		return PartLoss
	case "rate", "bitrate", "bandwidth":
		return PartRate
	}
	return ""
}

// CheckBareRates returns an error if the highest of a column's rates without a unit gives an absurd link.
func CheckBareRates(highest float64) error {
	const absurdRate = 1000 // bit/s, at which a full packet takes 12 s
	if highest > absurdRate {
		return nil
	}
	return fmt.Errorf(`a bare rate is bits a second, so the link would carry at most %v bit/s: `+
		`write the unit, as in %[1]vmbit, or call the column "rate (mbit)"`, highest)
}

// Overrides are the jitter, loss and rate of one path, as far as they replace those of the flags. The zero value
// replaces nothing.
type Overrides struct {
	jitter             jitterValue
	loss               float64
	rate               rateValue
	hasJitter, hasLoss bool
}

// Set sets PartJitter, PartLoss or PartRate to a value as its flag accepts it.
func (o *Overrides) Set(part, value string) error {
	switch part {
	case PartJitter:
		o.hasJitter = true
		return o.jitter.Set(value)
	case PartLoss:
		o.hasLoss = true
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		flags.PercentVar(fs, &o.loss, part, 0, "")
		return fs.Lookup(part).Value.Set(value)
	}
	return o.rate.Set(value)
}

// Value returns the part as Set accepts it, or "" if it is not set.
func (o Overrides) Value(part string) string {
	switch {
	case part == PartJitter && o.hasJitter:
		return o.jitter.String()
	case part == PartLoss && o.hasLoss:
		return inPercent(o.loss) + "%"
	case part == PartRate:
		return o.rate.String()
	}
	return ""
}

// apply returns the shape with the overrides in place of its own impairments.
func (o Overrides) apply(s Shape) Shape {
	if o.hasJitter {
		s.Jitter = o.jitter.forLatency(s.Delay)
	}
	if o.hasLoss {
		s.Loss = o.loss
	}
	if o.rate > 0 {
		s.Rate = uint64(o.rate)
	}
	return s
}

// ShapeWith returns the shape of a path with that latency and these overrides. A distribution or a correlation applies
// only if the path has something to vary. An error begins with the name of the impairment.
func (f *Flags) ShapeWith(latency time.Duration, o Overrides) (Shape, error) {
	s := o.apply(f.assemble(latency))
	if s.Jitter == 0 {
		s.Distribution = Uniform
	}
	if s.Loss == 0 {
		s.Correlation.Loss = 0
	}
	if s.Loss == 1 {
		return s, errTotalLoss
	}
	return fitToLatency(s)
}
