package link

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// The parts of a shape in words are those that the flags of a topology set, in the same units. The
// latency is called delay there, as shapes print it so; both are understood.
const (
	flagLatency = "latency"
	wordLatency = "delay"
	wordCut     = "cut"
)

// ShapeParts returns the names of the parts of a shape in words.
func ShapeParts() (names []string) {
	NewFlags(0).Set.VisitAll(func(f *pflag.Flag) {
		names = append(names, strings.ReplaceAll(f.Name, flagLatency, wordLatency))
	})
	slices.Sort(names)
	return names
}

// ParseShape makes a shape of words such as delay=50ms and loss=5, or of cut alone. What they do not
// name is left alone.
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
		return Shape{}, inWords(err)
	}
	shape, err := parts.Shape()
	if err != nil {
		return Shape{}, inWords(err)
	}
	return shape, nil
}

// inWords words an error about a part as it is named in words.
func inWords(err error) error {
	return errors.New(strings.ReplaceAll(err.Error(), flagLatency, wordLatency))
}

// Words returns the shape as ParseShape reads it; "" for a perfect wire.
func (s Shape) Words() string {
	if s.Cut {
		return wordCut
	}
	f := NewFlags(0)
	f.latency, f.jitter.time, f.spread.Distribution = s.Delay, s.Jitter, s.Distribution
	if s.Distribution.String() == strings.TrimSuffix(trace, ":") { // such a table has its own latency and jitter
		f.spread.traced = traced{Distribution: s.Distribution, mean: s.Delay, jitter: s.Jitter}
	}
	f.loss, f.duplicate, f.corrupt, f.reorder = s.Loss, s.Duplicate, s.Corrupt, s.Reorder
	f.correlation = correlationValue(s.Correlation)
	f.burst, f.rate, f.mtu = burstValue(s.Burst), rateValue(s.Rate), mtuValue(s.MTU)
	var words []string
	f.Set.VisitAll(func(part *pflag.Flag) {
		if value := part.Value.String(); value != part.DefValue {
			words = append(words, strings.ReplaceAll(part.Name, flagLatency, wordLatency)+"="+value)
		}
	})
	return strings.Join(words, " ")
}
