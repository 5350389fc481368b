package plot

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A sheet is the chart of one group of runs, with its numbers.
type sheet struct {
	*layout
	group       *group
	columns     []*group // named by their values
	chart       canvas.Chart
	tables      map[string][][]string // by the suffix of the file's name; the first row is the header
	medians     medianTable
	verified    report.VerificationTable
	ownTable    string   // the path of the LaTeX table, once it is written
	keptTable   string   // the path of a user's table that was not replaced
	missing     []string // what was asked for, and no run has
	warnings    []string
	isOverview  bool
	latencies   latencyPoints
	fewRuns     bool           // some point has too few runs for an interval
	emptyPanels int            // how many panels have no point within the limits of the axes
	commonSLO   float64        // in milliseconds; 0 if each run keeps its own
	replacesSLO bool           // some run has another SLO than commonSLO
	otherSLO    float64        // the figure's stricter SLO, if the runs cannot be judged by it; in milliseconds
	overruled   []float64      // the other SLOs that the user set, in milliseconds
	y           plotspec.YAxis // the settings of the panel that is added next

	explanations []string // sentences for the caption
	notes        []string // sentences for the caption that a reader must not miss, so the picture points to them

	omitsUnmarked bool // latencies leave out unanswered operations, and have no mark for that

	// With time on x:
	traces map[string]trace // by the run's directory
	window time.Duration
	xEnd   float64 // the end of the longest load, in seconds

	hasWindows  bool // a panel has a value for each window
	hasBands    bool // a panel shows the range of the runs as a band
	hasBars     bool // a panel shows passes in the colours of the series
	hasNodeKeys bool // a panel's legend names the nodes
}

// The heights of a panel's data, in points.
const (
	singleHeight  = 122
	stackedHeight = 84
	trafficHeight = 56
)

// newSheet lays out the group's chart. It has no panels where no run has what they show.
func (l *layout) newSheet(g *group) (*sheet, error) {
	s := &sheet{layout: l, group: g, tables: map[string][][]string{}}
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

// setRuns makes the runs those of the sheet, and divides them into its columns.
func (s *sheet) setRuns(runs []compare.Run) {
	s.group = &group{s.group.name, runs}
	s.columns = nil
	for _, v := range s.valuesOr(s.Columns) {
		if own := runsWith(runs, s.Columns, v); len(own) > 0 {
			s.columns = append(s.columns, &group{v, own})
		}
	}
}

// explain adds a sentence to the caption, once.
func (s *sheet) explain(sentence string) {
	if !slices.Contains(s.explanations, sentence) {
		s.explanations = append(s.explanations, sentence)
	}
}

// explainRuns says what a reader must know about the load, and about the roles of nodes.
func (s *sheet) explainRuns() {
	if slices.ContainsFunc(s.group.runs, isClosedLoop) {
		s.explain("A closed loop hides latency, because it sends next to nothing while the store is stalled.")
	}
	var injections []int
	for _, r := range s.group.runs {
		if n := len(r.Recoveries); n > 0 {
			injections = append(injections, n)
		}
	}
	isSlowest := func(m measure.Measure) bool {
		return m.Name == measure.TimeToRecover && m.Short != measure.EachRecovery
	}
	if len(injections) > 0 && slices.Max(injections) > 1 && slices.ContainsFunc(s.measures(), isSlowest) {
		s.explain("A run's time to recover is the slowest of " + rangeText(injections, human.Count) + " injections.")
	}
	if s.byRole() {
		s.explain("Nodes are named by their role, because the leader or the fault's target differs between repeats.")
	}
}

func isClosedLoop(r compare.Run) bool { return r.Conditions().ClosedLoop }

// noteConditions adds a warning if the figure's configurations differ in more than their arguments and flags.
func (s *sheet) noteConditions() {
	axes := slices.DeleteFunc(slices.Sorted(maps.Keys(s.varying)), plotspec.IsSliceAxis)
	var rows [][]compare.Run
	for _, g := range groups(compare.WholeRuns(s.group.runs), axes) {
		rows = append(rows, g.runs)
	}
	if warning := conditions.Caveat(rows); warning != "" {
		s.notes = append(s.notes, "Warning: "+warning+".")
	}
	s.noteMachines()
}

// noteUncertainValues warns if a value of the figure is unclear.
func (s *sheet) noteUncertainValues() {
	for _, m := range s.measures() {
		isUnclear := func(r compare.Run) bool { return r.Reading(m).State == measure.Unclear }
		if slices.ContainsFunc(s.group.runs, isUnclear) {
			s.notes = append(s.notes, "Warning: the record does not settle the "+m.Title()+" of some runs.")
			return
		}
	}
}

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

// newPlots returns an empty plot for each column.
func (s *sheet) newPlots() (all []*plot.Plot) {
	for range s.columns {
		p := canvas.NewPlot()
		p.Add(canvas.Grid())
		all = append(all, p)
	}
	return all
}

func (s *sheet) addPanel(plots []*plot.Plot, y string, keys []canvas.Key) {
	label, perUnit := shownLabel(y, s.y.Label, plots[0].Y.Max)
	for _, p := range plots {
		convertTicks(&p.Y, perUnit)
	}
	p := canvas.ChartPanel{Plot: plots[0], Beside: plots[1:], Y: label, Height: singleHeight}
	s.y.Label = "" // it is not that of the second panel of traffic
	if s.Has(plotspec.Traffic) {
		p.Height = trafficHeight
	} else if len(s.Panels) > 1 {
		p.Height = stackedHeight
	}
	if !s.NoLegend {
		p.Legend = keys
	}
	if s.Columns != "" && len(s.chart.Panels) < s.chart.Across {
		for _, c := range s.columns {
			p.Headings = append(p.Headings, s.seriesLabel(s.Columns, c.name))
		}
	}
	s.chart.Panels = append(s.chart.Panels, p)
}

// addRows adds rows to a table. The column's value follows their first n cells, because scripts may count on that.
func (s *sheet) addRows(suffix string, column *group, n int, head []string, rows ...[]string) {
	insert := func(row []string, cell string) []string {
		if s.Columns == "" {
			return row
		}
		return slices.Concat(row[:n], []string{cell}, row[n:])
	}
	if s.tables[suffix] == nil {
		s.tables[suffix] = [][]string{insert(head, s.Columns)}
	}
	for _, row := range rows {
		s.tables[suffix] = append(s.tables[suffix], insert(row, column.name))
	}
}
