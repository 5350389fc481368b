package plot

import (
	"fmt"
	"maps"
	"slices"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// addPanels adds the panels of the description, and the legend of their colours. Neighbours in a column share their x
// axis if it shows the same.
func (s *sheet) addPanels() error {
	s.noteHits()
	if s.Color != "" && len(s.legendMeasures()) > len(dashes) {
		s.warnings = append(s.warnings, fmt.Sprintf(
			"with colours for %s, only %d measures can be told apart in a figure; split it", s.Color, len(dashes)))
	}
	var onX []string // for each panel of the chart
	for i, p := range s.Panels {
		restore := s.narrowTo(p)
		err := s.addPanelsFor(i)
		for _, added := range s.chart.Panels[len(onX):] {
			onX = append(onX, s.setXAxes(added, p.Kind))
		}
		restore()
		if err != nil {
			return err
		}
	}
	for i, x := range onX {
		below := i + s.chart.Across
		s.chart.Panels[i].OwnX = below < len(onX) && onX[below] != x
	}
	if len(onX) > 0 && !s.NoLegend {
		first := &s.chart.Panels[0]
		first.Legend = append(s.colourKeys(), first.Legend...)
	}
	return nil
}

// addPanelsFor adds what the ith panel of the description shows. The lanes of faults and leaders follow the last panel
// over time.
func (s *sheet) addPanelsFor(i int) (err error) {
	p := s.Panels[i]
	s.y = s.Y.Of(i, len(s.Panels))
	switch {
	case len(s.group.runs) == 0:
		s.missing = append(s.missing, "operations")
	case p.Kind == plotspec.Measures && s.ShowsTime(p):
		s.addOverTime(p.Measures)
	case p.Kind == plotspec.Measures:
		s.addMeasures(p.Measures)
	case p.Kind == plotspec.Traffic:
		s.addTraffic()
	case p.Kind == plotspec.Verification:
		s.addVerification()
	case p.Kind == plotspec.CDF:
		err = s.addCDF(s.distributionOf(p))
	default:
		s.addNodeMetric(p.Kind)
	}
	s.y = plotspec.YAxis{}
	if s.ShowsTime(p) && !slices.ContainsFunc(s.Panels[i+1:], s.ShowsTime) && len(s.chart.Panels) > s.emptyPanels {
		s.addFaultLanes()
		s.addLeaders()
	}
	return err
}

// layoutOf returns the layout of one panel. The label and the limits of x belong to the axis that X names. In a figure
// over time, a panel with one value for each run has the colours on x.
func (l *layout) layoutOf(p plotspec.Panel) *layout {
	own := *l
	switch {
	case l.ShowsTime(p):
		own.LogX = false // it is meant for a CDF
		return &own
	case p.Kind == plotspec.CDF && !l.OnlyCDF():
	case l.OverTime() && l.Color != "":
		own.X = l.Color
	case l.OverTime():
		own.X = "system"
		if l.Columns == own.X {
			own.X = "fault"
		}
		if l.varying[own.X] == nil {
			own.varying = maps.Clone(l.varying)
			own.varying[own.X] = []string{valueOf(l.runs[0], own.X)}
		}
	default:
		return l
	}
	own.isBesideTime = l.OverTime()
	own.XLabel = ""
	own.XLimits = plotspec.Limits{}
	return &own
}

// setXAxes gives all columns of a panel the same x axis, and returns what it shows.
func (s *sheet) setXAxes(panel canvas.ChartPanel, kind plotspec.Kind) string {
	if kind == plotspec.CDF { // its axis depends on its values, and is set with them
		return string(kind)
	}
	x := s.xScale(s.group.runs)
	plots := append([]*plot.Plot{panel.Plot}, panel.Beside...)
	for _, p := range plots {
		switch {
		case s.X == plotspec.Time:
			s.setContinuousX(&p.X, 0, s.xEnd, "time (s)")
		case s.xMeasure != nil:
			low, high := s.measuredRange()
			s.setContinuousX(&p.X, low, 1.05*s.upToTimeout(*s.xMeasure, high), s.yLabel([]measure.Measure{*s.xMeasure}))
		default:
			s.setX(&p.X, x)
			if x.firstInvalid > 0 {
				p.Add(divider(float64(x.firstInvalid) - 0.5))
			}
		}
	}
	if s.xMeasure != nil {
		s.markTimeouts(plots, &plots[0].X, *s.xMeasure)
	}
	return s.X
}

// colourKeys returns the legend of the colours, which all panels share.
func (s *sheet) colourKeys() []canvas.Key {
	if s.OnlyCDF() {
		return s.curveKeys()
	}
	return s.keysOf(s.Color, s.seriesStyle)
}

// seriesStyle returns the style of the ith colour in the legend.
func (l *layout) seriesStyle(i int) style { return l.style(i, measure.Measure{}, lonePanel) }
