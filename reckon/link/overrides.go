package link

import (
	"cmp"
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

// Overrides are the jitter, loss and rate of one path, as far as they replace those of the flags. The zero value
// replaces nothing.
type Overrides struct {
	jitter                      jitterValue
	loss                        float64
	rate                        rateValue
	hasJitter, hasLoss, hasRate bool
}

// Set sets PartJitter, PartLoss or PartRate to a value of [Column.Value]. A rate of 0 is no limit.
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
	o.rate = 0
	o.hasRate = true
	if value == ZeroRate || value == UnlimitedRate {
		return nil
	}
	return o.rate.Set(value)
}

// CapJitter lowers a jitter above the latency to the latency.
func (o *Overrides) CapJitter(latency time.Duration) { o.jitter.time = min(o.jitter.time, latency) }

// Value returns the part as Set accepts it, or "" if it is not set.
func (o Overrides) Value(part string) string {
	switch {
	case part == PartJitter && o.hasJitter:
		return o.jitter.String()
	case part == PartLoss && o.hasLoss:
		return inPercent(o.loss) + "%"
	case part == PartRate && o.hasRate:
		return cmp.Or(o.rate.String(), UnlimitedRate)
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
	if o.hasRate {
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
	if err := f.checkLossOfFile(o); err != nil {
		return s, err
	}
	return fitToLatency(s)
}
