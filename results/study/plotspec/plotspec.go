// Package plotspec describes a figure of many runs. The flags of reckon plot and the keys of a matrix file's figures
// are the same, so both are declared and checked here.
package plotspec

import (
	"errors"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A Spec describes one figure. Its zero values are the defaults.
type Spec struct {
	Name              string // of its files
	X, Color, Columns string // each an argument's kind or a flag; X may also be Time or a measure
	Where             Where
	Panels            Panels // in reading order
	PanelsPerRow      int    // 0 for 1
	Title, XLabel     string
	LogX, NoLegend    bool
	XLimits           Limits
	Window            time.Duration // of each value with time on x
	Y                 YAxes
	Width             Width
	Height            Height
	Labels            map[string]string // by VALUE or FLAG=VALUE

	// Cells are the runs that were planned. They have the names for NameAxis, and tell what a figure leaves out.
	Cells []Cell
	// OnlyCurves leaves out those of its figures that have a single value on x.
	OnlyCurves bool
	// PageSLO is that of the page which shows the figure, in milliseconds. A figure with another one says so.
	PageSLO float64
	// TakenNames are the file names of other figures, without extensions.
	TakenNames []string
}

// Bind declares a flag for every field but Labels and those after it.
func (s *Spec) Bind(fs *pflag.FlagSet) {
	fs.StringVar(&s.X, "x", "",
		"what is on x: an argument or flag such as rate, a measure, time, name, region, client or node "+
			"(default: the numbers that vary most)")
	fs.Var(&s.Where, "where",
		"draw only the runs with this argument or flag, such as fault=leader, or without it: 'fault!=none'; repeatable")
	fs.StringVar(&s.Color, "colour", "",
		"the argument or flag that colours stand for, or region, client or node (default: system, if it varies)")
	fs.StringVar(&s.Color, "color", "", "the same as --colour")
	fs.StringVar(&s.Columns, "columns", "", "the argument or flag whose values stand side by side, with shared axes")
	fs.Var(&s.Panels, "panel",
		"a panel: measures such as p50,p99, or cdf, traffic, cpu, memory, revision or verification; repeatable")
	fs.StringVar(&s.Name, "name", "", "the name of the figure's files (default: what it shows)")
	fs.StringVar(&s.Title, "title", "", "a title above the figure")
	fs.StringVar(&s.XLabel, "x-label", "", "the label of the x axis")
	fs.BoolVar(&s.LogX, "log-x", false, "make the x axis logarithmic, and that of a cdf")
	fs.Var(&s.XLimits, "x-limits",
		"the range of the x axis, such as 0:10: seconds for x time, and milliseconds for other times")
	flags.SecondsVar(fs, &s.Window, "window", 0,
		"with time on x: how long each value's window is, such as 500ms; 0 chooses it by the rate")
	s.Y.bind(fs)
	fs.Var(&s.Width, "width",
		"the figure's width, such as 7in, 84mm or 240pt (default 3.3in, a column of a paper, or what its columns need)")
	fs.Var(&s.Height, "height", "the figure's height, such as 2in (default: by its panels)")
	fs.IntVar(&s.PanelsPerRow, "panels-per-row", 1, "how many panels stand side by side")
	fs.BoolVar(&s.NoLegend, "no-legend", false, "leave out the legend; the line that points to warnings stays")
}

var fileName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,79}$`)

var errLogLimits = errors.New("the limits of a logarithmic axis must be above 0")

// Check returns an error for settings that do not go together, whatever the runs are.
func (s Spec) Check() error {
	if s.X == "" || s.X == Time { // else checkOverTime refuses the panels that the user named
		s = s.WithNodePanels()
	}
	switch {
	case s.Name != "" && !fileName.MatchString(s.Name):
		return fmt.Errorf("name %q: want at most 80 letters, digits, dots and dashes, such as latency", s.Name)
	case s.LogX && !s.OverTime() && s.XLimits.Given() && s.XLimits.Low <= 0:
		return errLogLimits
	case s.PanelsPerRow < 0 || s.PanelsPerRow > maxPanels:
		return fmt.Errorf("panels-per-row %d: want 1 to %d", s.PanelsPerRow, maxPanels)
	}
	if err := s.checkY(); err != nil {
		return err
	}
	if err := s.checkSliceAxis(); err != nil {
		return err
	}
	return s.checkOverTime()
}

// Overview is the name of the figure that every matrix draws. Its further parts add "_2" and so on, which the files of
// no other figure have.
const Overview = "overview"

// IsOverview reports whether the SVG file is a part of the overview.
func IsOverview(file string) bool {
	name, _, _ := strings.Cut(strings.TrimSuffix(path.Base(file), ".svg"), "_")
	return name == Overview
}

// FullWidth spans both columns of a paper.
const FullWidth = 7 * 72

// WithPanels returns a figure with the panels, which must be valid.
func WithPanels(panels ...string) (s Spec) {
	for _, text := range panels {
		if err := s.Panels.Set(text); err != nil {
			panic(err)
		}
	}
	return s
}

// FindMeasure is measure.Find for the figure. A CDF also takes "ttr each", which is ttr with that short name.
func (s Spec) FindMeasure(name string) (measure.Measure, error) {
	if !s.Has(CDF) || !strings.EqualFold(strings.Join(strings.Fields(name), " "), measure.EachRecovery) {
		return measure.Find(name)
	}
	m, err := measure.Find(measure.TimeToRecover)
	m.Short = measure.EachRecovery
	return m, err
}

// CDFOf returns the figure with the distribution of the measure over runs in its CDF.
func (s Spec) CDFOf(m measure.Measure) Spec {
	s.Panels = slices.Clone(s.Panels)
	for i, p := range s.Panels {
		if p.Kind == CDF {
			s.Panels[i].Measures = []measure.Measure{m}
		}
	}
	return s
}

// OnlyCDF reports whether the figure is a CDF and nothing else.
func (s Spec) OnlyCDF() bool { return len(s.Panels) == 1 && s.Has(CDF) }

// Has reports whether the figure has a panel of the kind.
func (s Spec) Has(k Kind) bool {
	for _, p := range s.Panels {
		if p.Kind == k {
			return true
		}
	}
	return false
}

// Kind is what a panel shows.
type Kind string

// The kinds of panels.
const (
	Measures     Kind = ""
	CDF          Kind = "cdf"
	Verification Kind = "verification"
	Traffic      Kind = "traffic"
)

// A Panel is one row of a figure.
type Panel struct {
	Kind     Kind
	Measures []measure.Measure // all of one unit; a CDF has one, or none for the latencies of operations
}

// Panels is a flag that adds a panel each time it is set.
type Panels []Panel

// The most panels of a figure, and measures of a panel, that stay legible.
const (
	maxPanels   = 6
	maxMeasures = 4
)

// namedKinds are the kinds that a panel's text names. Database is named by its measure.
var namedKinds = []Kind{CDF, Verification, Traffic, CPU, Memory, Revision}

// Set adds the panel that the text describes: measures such as "p50,p99", or one of namedKinds.
func (p *Panels) Set(text string) error {
	if len(*p) == maxPanels {
		return fmt.Errorf("a figure has at most %d panels", maxPanels)
	}
	if k := Kind(strings.ToLower(text)); slices.Contains(namedKinds, k) {
		if k == CDF && (Spec{Panels: *p}).Has(CDF) {
			return errors.New("a figure has at most one cdf")
		}
		*p = append(*p, Panel{Kind: k})
		return nil
	}
	var all []measure.Measure
	for _, name := range measure.JoinSelectors(strings.Split(text, ",")) {
		m, err := measure.Find(name)
		switch {
		case err != nil && slices.Contains(namedKinds, Kind(name)):
			return fmt.Errorf("%s needs a panel of its own", name)
		case err != nil:
			return err
		case len(all) == maxMeasures:
			return fmt.Errorf("a panel has at most %d measures", maxMeasures)
		case len(all) > 0 && all[0].Unit != m.Unit:
			return fmt.Errorf("%s and %s have different units: give each a panel", all[0].Called(), m.Called())
		}
		all = append(all, m)
	}
	*p = append(*p, Panel{Measures: all})
	return nil
}

// String returns the names of all that the panels show.
func (p *Panels) String() string {
	var names []string
	for _, panel := range *p {
		if panel.Kind != Measures {
			names = append(names, string(panel.Kind))
		}
		for _, m := range panel.Measures {
			names = append(names, m.Called())
		}
	}
	return strings.Join(names, " ")
}

// Type implements pflag.Value.
func (*Panels) Type() string { return "measures" }

// Limits is the range of an axis, in the unit of its values. A label may show them in another.
type Limits struct{ Low, High float64 }

// Given reports whether the limits were set.
func (l Limits) Given() bool { return l.Low < l.High }

// Overlap reports whether the limits include any value from low to high. Limits that were not set include all.
func (l Limits) Overlap(low, high float64) bool {
	return !l.Given() || (low <= l.High && high >= l.Low)
}

// Set reads LOW:HIGH.
func (l *Limits) Set(text string) error {
	from, to, _ := strings.Cut(text, ":")
	low, errLow := strconv.ParseFloat(from, 64)
	high, errHigh := strconv.ParseFloat(to, 64)
	if errLow != nil || errHigh != nil || !(high-low >= 1e-6) || math.Abs(low)+math.Abs(high) > 1e12 {
		return errors.New("want two numbers, the lower first, such as 0:500")
	}
	*l = Limits{low, high}
	return nil
}

func (l *Limits) String() string {
	if !l.Given() {
		return ""
	}
	return fmt.Sprintf("%g:%g", l.Low, l.High)
}

// Type implements pflag.Value.
func (*Limits) Type() string { return "low:high" }

// Width is a figure's width in points.
type Width float64

// Set reads a length with its unit.
func (w *Width) Set(text string) error { return setLength((*float64)(w), text, 2) }

// MaxLength is the largest width and height of a figure, in points.
const MaxLength = 20 * 72

// setLength reads a length of up to 20 inches, and stores it in points.
func setLength(to *float64, text string, leastInches float64) error {
	for unit, points := range map[string]float64{"in": 72, "cm": 72 / 2.54, "mm": 72 / 25.4, "pt": 1} {
		number, ok := strings.CutSuffix(text, unit)
		v, err := strconv.ParseFloat(number, 64)
		if ok && err == nil && v*points >= leastInches*72 && v*points <= MaxLength {
			*to = v * points
			return nil
		}
	}
	return fmt.Errorf("want %gin to 20in, in the unit in, cm, mm or pt", leastInches)
}

func (w *Width) String() string {
	if *w == 0 {
		return ""
	}
	return fmt.Sprintf("%gpt", float64(*w))
}

// Type implements pflag.Value.
func (*Width) Type() string { return "length" }

// Height is a figure's height in points.
type Height float64

// Set reads a length with its unit.
func (h *Height) Set(text string) error { return setLength((*float64)(h), text, 1) }

func (h *Height) String() string { return (*Width)(h).String() }

// Type implements pflag.Value.
func (*Height) Type() string { return "length" }
