package plotspec

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/results/judge/measure"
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

// ofAllSuffix ends the name of a quantile that ranks unanswered operations above all others.
const ofAllSuffix = " all"

// Quantile returns which quantile of the latencies of all phases the measure is, or 0 if it is something else.
func Quantile(m measure.Measure) float64 {
	return quantiles[strings.TrimSuffix(m.Whole().Called(), ofAllSuffix)]
}

// OverTime reports whether the figure has time on x.
func (s Spec) OverTime() bool { return s.X == Time || s.firstTimePanel() >= 0 }

// ShowsTime reports whether the panel has time on x. In a figure over time, the other panels have axes of their own.
func (s Spec) ShowsTime(p Panel) bool { return s.OverTime() && p.CanShowTime() }

// CanShowTime reports whether the panel has time on x in a figure over time.
func (p Panel) CanShowTime() bool {
	return p.needsTime() || (p.Kind == Measures && slices.ContainsFunc(p.Measures, hasWindows))
}

func (p Panel) needsTime() bool { return p.Kind == Traffic || p.Kind.OfNodes() }

// firstTimePanel returns the index of the first panel whose kind is always drawn over time, or -1.
func (s Spec) firstTimePanel() int { return slices.IndexFunc(s.Panels, Panel.needsTime) }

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
	case s.LogX && !s.Has(CDF):
		return errors.New("time on x cannot be logarithmic; leave out log-x")
	case s.Color != "" && s.Has(Traffic):
		return errors.New("a traffic panel uses colours for hosts: use columns instead of colour")
	}
	for _, p := range s.Panels {
		if err := s.checkBesideTime(p); err != nil {
			return err
		}
	}
	return nil
}

// checkBesideTime returns an error if a figure over time cannot have the panel.
func (s Spec) checkBesideTime(p Panel) error {
	lacksTime := !slices.ContainsFunc(s.Panels, Panel.CanShowTime)
	if p.Kind != Measures {
		if lacksTime {
			return fmt.Errorf("a %s panel has no time on x; add a panel such as p99, or leave out x", p.Kind)
		}
		return nil
	}
	for _, m := range p.Measures {
		switch {
		case m.Selector().IsWorst() && hasWindows(m):
			return fmt.Errorf("%s: with time on x, name one slice, or use colours for them", m.Called())
		case isOfNodes(m):
			return fmt.Errorf("%s: with time on x, it needs a panel of its own", m.Called())
		case !hasWindows(m) && (lacksTime || p.CanShowTime()):
			return fmt.Errorf("%s has one value for a whole run; with time on x, give it a panel of its own beside "+
				"goodput, throughput, unanswered, missed SLO, mean, p50, p90, p95, p99, p99.9, max, traffic, cpu, "+
				"memory, database size or revision", m.Called())
		}
	}
	return nil
}
