package plot

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A sheet is the chart of one group of runs, with its numbers. Its parts add their panels and notes to one frame.
type sheet struct {
	*frame
	runNotes
	measurePanels
	cdfPanels
	timePanels
	verificationPanels

	isOverview bool
	ownTable   string // the path of the LaTeX table, once it is written
	keptTable  string // the path of a user's table that was not replaced
}

func newEmptySheet(l *layout, g *group) *sheet {
	f := &frame{layout: l, group: g, tables: map[string][][]string{}}
	return &sheet{
		frame:              f,
		runNotes:           runNotes{f},
		measurePanels:      measurePanels{frame: f},
		cdfPanels:          cdfPanels{f},
		timePanels:         timePanels{frame: f},
		verificationPanels: verificationPanels{frame: f},
	}
}

// The heights of a panel's data, in points.
const (
	singleHeight  = 122
	stackedHeight = 84
	trafficHeight = 56
)

// newSheet lays out the group's chart. It has no panels where no run has what they show.
func (l *layout) newSheet(g *group) (*sheet, error) {
	s := newEmptySheet(l, g)
	if l.Has(plotspec.Traffic) {
		s.keepFirstRuns()
	}
	s.shareSLO()
	s.fillControls()
	s.setRuns(s.group.runs)
	s.chart = l.newChart()
	s.chart.Name = l.fileName(g)
	s.notes = compare.FigureNotes(s.group.runs)
	s.noteConditions()
	s.noteSLO()
	s.noteUncertainValues()
	s.explainRuns()
	s.noteOmissions()
	s.noteIdentical()
	selection := conditions.WithTypedTimelines(g.name)
	s.chart.Title = cmp.Or(l.Title, strings.TrimSuffix(l.Panels.String()+": "+selection, ": "))
	if s.OverTime() {
		if err := s.ReadTraces(); err != nil {
			return nil, err
		}
	}
	if err := s.addShownPanels(); err != nil {
		return nil, err
	}
	s.explainUnanswered()
	s.chart.Across = min(s.chart.Across, len(s.chart.Panels))
	if s.NoLegend {
		s.chart.Keys = nil
	}
	if line := s.noticeLine(); line != "" {
		s.chart.Notes = []string{line}
	}
	s.chart.Caption = strings.Join(
		slices.Concat([]string{s.chart.Title + s.byX() + "."}, s.explanations, s.notes), " ")
	return s, nil
}

func isClosedLoop(r compare.Run) bool { return r.Conditions().ClosedLoop }

// fileName returns the name of the group's files. Of figures with the same usual name, the last one keeps it, and the
// others get a hash.
func (l *layout) fileName(g *group) string {
	name := l.usualName(g)
	later := l.groups[slices.Index(l.groups, g)+1 : min(len(l.groups), mostFigures)]
	hasName := func(other *group) bool { return l.usualName(other) == name }
	if slices.ContainsFunc(later, hasName) || slices.Contains(l.TakenNames, name) {
		return fmt.Sprintf("%s-%.4x", name, sha256.Sum256([]byte(l.Name+"\n"+g.name)))
	}
	return name
}

// usualName returns a name such as "ttr-by-failure-timeout".
func (l *layout) usualName(g *group) string {
	name := fileSafe(strings.TrimSpace(cmp.Or(l.Name, l.Panels.String()+l.byX()) + " " + g.name))
	return name[:min(len(name), 120)]
}

// fileSafe returns the name with only letters, digits, dots and dashes.
func fileSafe(name string) string {
	name = strings.ReplaceAll(name, "=*", "=worst")
	return strings.Map(func(r rune) rune {
		if r == '.' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, strings.ReplaceAll(name, ", ", "-"))
}

func (s *sheet) caption() string {
	c := captioner{frame: s.frame, isOverview: s.isOverview, hasWindows: s.hasWindows, window: s.window}
	return c.text()
}
