package plotspec

import (
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/results/measure"
)

// Time is the value of X for a figure over the time of the load.
const Time = "time"

// The measures other than latencies that can be drawn over time.
const (
	Goodput    = "goodput"
	Throughput = "throughput"
	Errors     = "errors"
)

var quantiles = map[string]float64{"p50": 0.5, "p90": 0.9, "p95": 0.95, "p99": 0.99, "p99.9": 0.999, "max": 1}

// Quantile returns which quantile of the latencies of all phases the measure is, or 0 if it is something else.
func Quantile(m measure.Measure) float64 { return quantiles[m.Whole().Called()] }

// OverTime reports whether the figure has time on x.
func (s Spec) OverTime() bool { return s.X == Time || s.Has(Traffic) }

const minWindow = 10 * time.Millisecond

func (s Spec) checkOverTime() error {
	switch {
	case !s.OverTime() && s.Window != 0:
		return errors.New("window only applies with time on x")
	case !s.OverTime():
		return nil
	case s.Window != 0 && s.Window < minWindow:
		return fmt.Errorf("window %v: want at least %v", s.Window, minWindow)
	case s.X != "" && s.X != Time:
		return fmt.Errorf("a traffic panel has time on x, not %s", s.X)
	case s.LogX || s.Has(CDF) || s.Has(Verification):
		return errors.New("a figure with time on x cannot have log-x, a cdf or a verification panel")
	case s.Color != "" && s.Has(Traffic):
		return errors.New("a traffic panel uses colours for hosts: use columns instead of colour")
	}
	for _, p := range s.Panels {
		for _, m := range p.Measures {
			if m.Selector().IsWorst() {
				return fmt.Errorf("%s: with time on x, name one slice, or use colours for them", m.Called())
			}
			if name := m.Whole().Name; Quantile(m) == 0 && name != Goodput && name != Throughput && name != Errors {
				return fmt.Errorf("%s has one value for a whole run; with time on x, want goodput, throughput, "+
					"unanswered, p50, p90, p95, p99, p99.9, max or traffic", m.Called())
			}
		}
	}
	return nil
}
