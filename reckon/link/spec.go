package link

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// In its text form, a shape has the same parts and units as the flags of a topology. The latency is called delay there,
// as Shape.String prints it; both names are accepted.
const (
	flagLatency = "latency"
	wordLatency = "delay"
	wordCut     = "cut"
)

// ShapeParts returns the sorted names of the impairments that ParseShape accepts.
func ShapeParts() (names []string) {
	NewFlags(0).Set.VisitAll(func(f *pflag.Flag) {
		names = append(names, strings.ReplaceAll(f.Name, flagLatency, wordLatency))
	})
	slices.Sort(names)
	return names
}

// ParseShape parses arguments such as delay=50ms and loss=5, or the single argument cut. Impairments that are not named
// are zero.
func ParseShape(words []string) (Shape, error) {
	if len(words) == 1 && words[0] == wordCut {
		return Shape{Cut: true}, nil
	}
	parts := NewFlags(0)
	for _, w := range words {
		name, value, ok := strings.Cut(w, "=")
		if !ok {
			return Shape{}, fmt.Errorf("%q: want PART=VALUE; parts are %s", w, strings.Join(ShapeParts(), ", "))
		}
		part := parts.Set.Lookup(strings.ReplaceAll(name, wordLatency, flagLatency))
		if part == nil {
			return Shape{}, flags.Suggest("part", name, ShapeParts())
		}
		if err := part.Value.Set(value); err != nil {
			return Shape{}, fmt.Errorf("%s: %w", w, err)
		}
		part.Changed = true
	}
	if err := parts.Validate(); err != nil {
		return Shape{}, renameLatency(err)
	}
	shape, err := parts.Shape()
	if err != nil {
		return Shape{}, renameLatency(err)
	}
	return shape, nil
}

// renameLatency replaces "latency" with "delay" in an error, to match the names that ParseShape documents.
func renameLatency(err error) error {
	return errors.New(strings.ReplaceAll(err.Error(), flagLatency, wordLatency))
}

// Spec returns the shape as ParseShape reads it; "" for a perfect wire. A shared rate becomes the path's own.
func (s Shape) Spec() string {
	if s.Cut {
		return wordCut
	}
	f := NewFlags(0)
	f.latency = s.Delay
	f.jitter.time = s.Jitter
	f.spread.Distribution = s.Distribution
	if s.Distribution.String() == strings.TrimSuffix(tracePrefix, ":") { // such a table has its own latency and jitter
		f.spread.DelayTrace = DelayTrace{Distribution: s.Distribution, Mean: s.Delay, Jitter: s.Jitter, measured: true}
	}
	f.loss = s.Loss
	f.duplicate = s.Duplicate
	f.corrupt = s.Corrupt
	f.reorder = s.Reorder
	f.correlation = correlationValue(s.Correlation)
	f.burst = burstValue(s.Burst)
	f.rate = rateValue(s.TopRate())
	f.mtu = mtuValue(s.MTU)
	var words []string
	f.Set.VisitAll(func(part *pflag.Flag) {
		if value := part.Value.String(); value != part.DefValue {
			words = append(words, strings.ReplaceAll(part.Name, flagLatency, wordLatency)+"="+value)
		}
	})
	return strings.Join(words, " ")
}
