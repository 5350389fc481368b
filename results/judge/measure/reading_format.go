package measure

import (
	"math"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// The marks of readings.
const (
	AtLeastMark = "≥"
	UnclearMark = "?"
)

// The sentences that explain the marks.
const (
	AtLeastLegend = AtLeastMark + " marks a lower bound, as service was still down when the load ended."
	UnclearLegend = UnclearMark + " marks a value that the record does not settle."
)

// Legends explains those marks of readings and latencies that occur in the text.
func Legends(text string) (sentences []string) {
	for _, legend := range []string{AtLeastLegend, UnclearLegend, OmissionLegend} {
		if mark, _, _ := strings.Cut(legend, " "); strings.Contains(text, mark) {
			sentences = append(sentences, legend)
		}
	}
	return sentences
}

// HasValue reports whether the run measured anything.
func (r Reading) HasValue() bool { return r.State != Missing && r.State != TooFew }

// IsMarked reports whether the reading has a value that is no plain number.
func (r Reading) IsMarked() bool { return r.HasValue() && r.State != Exact }

// Shown returns the number that people see: the lower bound of a reading of AtLeast. It is NaN if they see none.
func (r Reading) Shown() float64 {
	switch r.State {
	case Exact, Unclear:
		return r.Value
	case AtLeast:
		return r.Low
	}
	return math.NaN()
}

// Text formats the reading for people, with the unit of its measure: "1.20 s", "≥ 16.0 s", "0 ms?" or "no answer".
func (r Reading) Text(unit string) string {
	return r.Format(func(v float64) string { return human.In(unit, v) })
}

// Format is Text for a cell whose numbers have a format of their own.
func (r Reading) Format(number func(float64) string) string {
	switch {
	case !r.HasValue():
		return "-"
	case r.State == NoAnswer:
		return NoAnswer
	case math.IsNaN(r.Shown()):
		return human.Unbounded
	case r.State == AtLeast:
		return AtLeastMark + " " + number(r.Low)
	case r.State == Unclear:
		return number(r.Value) + UnclearMark
	}
	return number(r.Value)
}

// Number returns the reading for programs. It is finite only if it is exact: +Inf for AtLeast and NoAnswer, and NaN
// otherwise.
func (r Reading) Number() float64 {
	if r.State == Unclear {
		return math.NaN()
	}
	return r.Rank()
}

// CSV returns Number as a field of a CSV file: a number, "inf" or "".
func (r Reading) CSV() string {
	switch v := r.Number(); {
	case math.IsNaN(v):
		return ""
	case math.IsInf(v, 1):
		return "inf"
	default:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
}

// Numbers returns the readings as JSON files have them, by name: null for +Inf, and no entry for NaN.
func Numbers(readings map[string]Reading) map[string]*float64 {
	all := map[string]*float64{}
	for name, r := range readings {
		switch v := r.Number(); {
		case math.IsInf(v, 1):
			all[name] = nil
		case !math.IsNaN(v):
			all[name] = &v
		}
	}
	return all
}
