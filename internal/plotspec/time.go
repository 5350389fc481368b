package plotspec

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/results/measure"
)

// Time is the value of X for a figure over the time of the load.
const Time = "time"

// The measures that can be drawn over time, besides measure.MissedSLO and quantiles of latency.
const (
	Goodput    = "goodput"
	Throughput = "throughput"
	Errors     = "errors"
	Mean       = "mean latency"
)

// hasWindows reports whether the measure has a value in each window of time.
func hasWindows(m measure.Measure) bool {
	others := []string{Goodput, Throughput, Errors, Mean, measure.MissedSLO}
	return Quantile(m) > 0 || slices.Contains(others, m.Whole().Name)
}

var quantiles = map[string]float64{"p50": 0.5, "p90": 0.9, "p95": 0.95, "p99": 0.99, "p99.9": 0.999, "max": 1}

// Quantile returns which quantile of the latencies of all phases the measure is, or 0 if it is something else.
func Quantile(m measure.Measure) float64 { return quantiles[m.Whole().Called()] }

// OverTime reports whether the figure has time on x.
func (s Spec) OverTime() bool { return s.X == Time || s.firstTimePanel() >= 0 }

// firstTimePanel returns the index of the first panel whose kind is always drawn over time, or -1.
func (s Spec) firstTimePanel() int {
	return slices.IndexFunc(s.Panels, func(p Panel) bool { return p.Kind == Traffic || p.Kind.OfNodes() })
}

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
		return errNeedsTime(s.Panels[s.firstTimePanel()].Kind, s.X)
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
			if isOfNodes(m) {
				return fmt.Errorf("%s: with time on x, it needs a panel of its own", m.Called())
			}
			if !hasWindows(m) {
				return fmt.Errorf("%s has one value for a whole run; with time on x, want goodput, throughput, "+
					"unanswered, missed SLO, mean, p50, p90, p95, p99, p99.9, max, traffic, cpu, memory, "+
					"database size or revision", m.Called())
			}
		}
	}
	return nil
}
