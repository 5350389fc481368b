package plot

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// mostFigures is how many combinations of the other axes are drawn.
const mostFigures = 12

// intervalRuns is the fewest runs with which a median has a 95 % interval.
const intervalRuns = 6

// mostColours is how many values of an axis can be told apart.
const mostColours = 6

// ErrNothing reports that the runs do not vary, so there is nothing to draw them against.
var ErrNothing = errors.New("plot: all conclusive runs have the same plan: nothing varies that could be an axis")

// EachMeasure returns a figure like s for each measure. If s has a CDF, that shows the measure.
func EachMeasure(s plotspec.Spec, measures []measure.Measure) (all []plotspec.Spec) {
	for i, m := range measures {
		one := s
		one.Panels = plotspec.Panels{{Measures: []measure.Measure{m}}}
		one.Y = s.Y.ForMeasure(i, len(measures), len(s.Panels))
		if s.Has(plotspec.CDF) {
			one = s.CDFOf(m)
		}
		if s.Name != "" && len(measures) > 1 {
			one.Name += "-" + fileSafe(m.Called())
		}
		all = append(all, one)
	}
	return all
}

// Drawn is what DrawFigures did.
type Drawn struct {
	Paths    []string // of the SVG files
	Tables   []string // the paths of the LaTeX tables
	Undrawn  int      // how many combinations of the other axes were left out
	Missing  []string // what a figure was to show, and none of its runs has
	Excluded []string // the names of figures that were not drawn, because the limits of the axes exclude all points
	Warnings []string
}

// Report prints the warnings and what is missing, a line each.
func (d Drawn) Report(w io.Writer) {
	for _, text := range d.Warnings {
		fmt.Fprintln(w, "warning:", history.Printable(text))
	}
	if len(d.Excluded) > 0 {
		fmt.Fprintln(w, "warning: not drawn, as the limits exclude every point:", strings.Join(d.Excluded, ", "))
	}
	if len(d.Missing) > 0 {
		fmt.Fprintln(w, "warning: not drawn where no run measured it:", strings.Join(d.Missing, ", "))
	}
}

// DrawFigures is Draw for figures of any kind. A figure that fails does not prevent the others.
func DrawFigures(runs []compare.Run, specs []plotspec.Spec, out string) (Drawn, error) {
	return drawFigures(runs, specs, out, false)
}

// DrawSafeFigures is DrawFigures with an apostrophe before each CSV cell that a spreadsheet would take for a formula,
// even before values such as -5s and --fast.
func DrawSafeFigures(runs []compare.Run, specs []plotspec.Spec, out string) (Drawn, error) {
	return drawFigures(runs, specs, out, true)
}

func drawFigures(runs []compare.Run, specs []plotspec.Spec, out string, safeCells bool) (d Drawn, err error) {
	var later []string
	for _, s := range slices.Backward(specs) { // of figures with one file name, the last keeps it
		later = append(d.Paths, later...)
		d.Paths = nil
		for _, path := range later {
			if s.Name != "" { // otherwise equal names mean equal panels
				s.TakenNames = append(slices.Clip(s.TakenNames), strings.TrimSuffix(filepath.Base(path), ".svg"))
			}
		}
		if prefersNames(s) {
			s.X = plotspec.NameAxis
		}
		if failed := d.add(runs, s, out, safeCells); failed != nil {
			err = failed
		}
	}
	d.Paths = append(d.Paths, later...)
	slices.Sort(d.Tables)
	slices.Sort(d.Excluded)
	slices.Sort(d.Warnings)
	slices.Sort(d.Missing)
	d.Warnings = slices.Compact(d.Warnings)
	d.Missing = slices.Compact(d.Missing)
	return d, err
}

func (d *Drawn) add(runs []compare.Run, spec plotspec.Spec, out string, safeCells bool) error {
	runs = withAllPasses(runs, spec)
	axes := strings.Split(spec.X+","+spec.Color+","+spec.Columns, ",")
	l, err := newLayout(compare.NameFiles(runs, axes...), spec)
	if err != nil {
		return err
	}
	if err := results.MkdirAll(out); err != nil {
		return fmt.Errorf("plot: %w", err)
	}
	d.Warnings = slices.Concat(d.Warnings, spec.Warnings(), l.layoutWarnings, l.resolveLabels())
	d.Undrawn = max(d.Undrawn, len(l.groups)-mostFigures)
	for _, g := range l.groups[:min(len(l.groups), mostFigures)] {
		if spec.OnlyCurves && len(present(g.runs, l.X, l.varying[l.X])) == 1 {
			continue
		}
		s, err := l.newSheet(g)
		if err != nil {
			return err
		}
		d.Missing = append(d.Missing, s.missing...)
		d.Warnings = append(d.Warnings, s.warnings...)
		if len(s.chart.Panels) == 0 {
			continue
		}
		if s.emptyPanels == len(s.chart.Panels) {
			d.Excluded = append(d.Excluded, s.chart.Name)
			continue
		}
		if s.emptyPanels > 0 {
			d.Warnings = append(d.Warnings, "the limits exclude every point of a panel of "+s.chart.Name)
		}
		if s.fewRuns {
			d.Warnings = append(d.Warnings,
				fmt.Sprintf("a 95%% interval needs %d runs; points with fewer show their range", intervalRuns))
		}
		for _, w := range slices.Concat(s.warningNotes(), s.chart.Warnings()) {
			d.Warnings = append(d.Warnings, "figure "+s.chart.Name+": "+w)
		}
		path, err := s.write(out, safeCells)
		if err != nil {
			return err
		}
		d.addTableOf(s)
		d.Paths = append(d.Paths, path)
	}
	return nil
}

// addTableOf notes what became of the LaTeX table of a sheet that was written.
func (d *Drawn) addTableOf(s *sheet) {
	if s.ownTable != "" {
		d.Tables = append(d.Tables, s.ownTable)
	}
	if s.keptTable != "" {
		d.Warnings = append(d.Warnings, s.keptTable+" is not replaced, because its first line is not reckon's comment")
	}
}

// varying returns the axes on which the runs differ, with their values in order. The seed is none, and
// neither is the version if each system argument has only one.
func varying(runs []compare.Run) map[string][]string {
	all := map[string]map[string]bool{}
	version := map[string]string{}
	told := true
	for _, r := range runs {
		system := r.Axes["system"]
		v := r.Axes[compare.VersionAxis]
		if other, seen := version[system]; seen && other != v {
			told = false
		}
		version[system] = v
		for name, v := range r.Axes {
			name = strings.TrimPrefix(name, "--")
			if all[name] == nil {
				all[name] = map[string]bool{}
			}
			all[name][v] = true
		}
	}
	out := map[string][]string{}
	for name, values := range all {
		if len(values) > 1 {
			out[name] = slices.SortedFunc(maps.Keys(values), compareValues)
		}
	}
	if i := slices.Index(out["fault"], "none"); i > 0 { // the baseline comes first
		out["fault"] = slices.Insert(slices.Delete(out["fault"], i, i+1), 0, "none")
	}
	byRole := func(a, b string) int { return slices.Index(roles, a) - slices.Index(roles, b) }
	slices.SortStableFunc(out[nodeAxis], byRole)
	if told {
		delete(out, compare.VersionAxis)
	}
	return out
}

// allNumbers reports whether all values are numbers.
func allNumbers(values []string) bool {
	return !slices.ContainsFunc(values, func(v string) bool { _, ok := compare.Size(v); return !ok })
}

// A group is the runs that have the same values on the remaining axes.
type group struct {
	name string // those values
	runs []compare.Run
}

func groups(runs []compare.Run, axes []string) (all []*group) {
	by := map[string]*group{}
	for _, r := range runs {
		var parts []string
		for _, name := range axes {
			if v := valueOf(r, name); v != "" {
				if !isArgAxis(name) {
					v = name + " " + v
				}
				parts = append(parts, v)
			}
		}
		key := strings.Join(parts, ", ")
		if by[key] == nil {
			by[key] = &group{name: key}
			all = append(all, by[key])
		}
		by[key].runs = append(by[key].runs, r)
	}
	slices.SortFunc(all, func(a, b *group) int { return strings.Compare(a.name, b.name) })
	return all
}

func isArgAxis(axis string) bool {
	return slices.Contains([]string{"system", "topology", "workload", "fault", compare.VersionAxis}, axis) ||
		axis == plotspec.NameAxis
}

func valueOf(r compare.Run, axis string) string {
	value, _ := r.Axis(axis)
	return value
}

// runsWith returns the runs that have the value on the axis; all of them for the axis "".
func runsWith(runs []compare.Run, axis, value string) []compare.Run {
	var with []compare.Run
	for i := range runs {
		if valueOf(runs[i], axis) == value {
			with = append(with, runs[i])
		}
	}
	return with
}

// A point is the runs with one value on x, in one colour.
type point struct {
	x          string
	readings   []measure.Reading // of its runs, in order
	reading    measure.Reading   // their median
	values     []float64         // the ranks of readings, at which they are drawn
	median     float64           // the rank of reading
	low, high  float64           // of the median's interval; NaN where there are too few runs for one
	hasWarning bool              // the measurements of some run are
	invalid    bool              // some run is
	wholeRun   bool              // its runs had no fault, so their values are of the whole run
	omitted    float64           // of a latency: the largest share of a run's operations that it leaves out
	gaps       int               // how many runs had no such outage, so that their value is only a gap
	none       int               // how many of those its table lists as "none"
	others     []measure.Reading // the readings of the other runs

	// unanswered has the unanswered share of each run whose value is "no answer".
	unanswered []float64
}

// omits reports whether it is a latency that leaves out a notable share of some run's operations.
func (p point) omits() bool { return p.omitted > measure.NotableShare }

func (p point) hasInterval() bool { return !math.IsNaN(p.low) }

// isGap reports whether most runs had no outage, so that the median is a gap between answers.
func (p point) isGap() bool { return 2*p.gaps > len(p.values) }

// interval returns the ends of the median's interval. They are missing if there are too few runs for one.
func (p point) interval() (low, high measure.Reading) {
	if k := stats.MedianRank(len(p.readings)); k > 0 {
		return p.readings[k-1], p.readings[len(p.readings)-k]
	}
	return low, high
}

func newPoint(x string, readings []measure.Reading) point {
	slices.SortFunc(readings, measure.Reading.Compare)
	p := point{x: x, readings: readings, reading: measure.Median(readings), values: ranks(readings)}
	p.median = p.reading.Rank()
	low, high := p.interval()
	p.low = low.Rank()
	p.high = high.Rank()
	return p
}

func ranks(readings []measure.Reading) (all []float64) {
	for _, r := range readings {
		all = append(all, r.Rank())
	}
	return all
}
