package plot

import (
	"fmt"
	"image/color"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// passOutcomes are the parts of a bar, from the bottom up. They have the colours of a run's figures.
var passOutcomes = [...]struct {
	name  string
	color color.Color
}{{"passed", canvas.Green}, {"failed", canvas.Orange}, {"damaged", canvas.Red}, {"incomplete", canvas.Dark}}

// drawOutcome draws a part of a bar, so that the outcomes differ in grey too: pale, hatched, dark and hollow. series is
// the colour of the bar's series, or nil. Damage is always red.
func drawOutcome(c draw.Canvas, outcome int, series color.Color, polygon []vg.Point) {
	ink := passOutcomes[outcome].color
	if series != nil && outcome != damaged {
		ink = series
	}
	switch outcome {
	case passed:
		c.FillPolygon(canvas.Mix(ink, 0.4), polygon)
	case failed:
		c.FillPolygon(canvas.White, polygon)
		canvas.Hatch(c, ink, 45, polygon)
		canvas.Hatch(c, ink, 135, polygon)
	case damaged:
		c.FillPolygon(ink, polygon)
	case incomplete:
		c.FillPolygon(canvas.White, polygon)
	}
	strokeOutline(c, draw.LineStyle{Color: ink, Width: 0.4}, polygon)
}

func outcomeSwatch(outcome int, series color.Color) swatch {
	return func(c draw.Canvas, at vg.Point) {
		drawOutcome(c, outcome, series, rectangle(at.X-4, at.Y-2.5, at.X+4, at.Y+2.5))
	}
}

// passCounts counts passes in the order of passOutcomes.
type passCounts [len(passOutcomes)]int

// The places in passOutcomes.
const (
	passed = iota
	failed
	damaged
	incomplete
)

func newPassCounts(o results.PassOutcomes) passCounts {
	return passCounts{o.Passed, o.Failed, o.Damaged, o.Incomplete}
}

func (n passCounts) total() int { return n[passed] + n[failed] + n[damaged] + n[incomplete] }

// countPasses adds up the generate and verify passes of the runs.
func countPasses(runs []compare.Run) (n passCounts) {
	for _, r := range runs {
		k := r.Kibishii
		if k == nil {
			continue
		}
		for i, count := range newPassCounts(k.ByOutcome()) {
			n[i] += count
		}
	}
	return n
}

// withAllPasses adds the inconclusive runs that have passes, if the figure shows those. Failed passes can make a run
// inconclusive, so the figure would otherwise hide the worst ones.
func withAllPasses(runs []compare.Run, s plotspec.Spec) []compare.Run {
	if !s.Has(plotspec.Verification) {
		return runs
	}
	var dirs []string
	for _, c := range absentCells(s.Cells, runs) {
		dirs = append(dirs, c.Dir)
	}
	return slices.Concat(runs, compare.LoadPasses(dirs))
}

// conclusiveRuns returns the runs without those that withAllPasses added.
func conclusiveRuns(runs []compare.Run) []compare.Run {
	return slices.DeleteFunc(slices.Clone(runs), func(r compare.Run) bool { return r.Verdict == results.StatusHarness })
}

// countUnfinished counts the incomplete passes whose end was not observed.
func countUnfinished(runs []compare.Run) (n int) {
	for _, r := range runs {
		if k := r.Kibishii; k != nil {
			n += k.Generate.Unknown + k.Verify.Unknown
		}
	}
	return n
}

// addVerification adds a panel with a stacked bar of passes for each value of x and each colour, unless no run had
// passes.
func (s *sheet) addVerification() {
	total := countPasses(s.group.runs)
	if total == (passCounts{}) {
		s.missing = append(s.missing, "verification passes")
		return
	}
	plots, x, most := s.newPlots(), s.xScale(s.group.runs), 0
	for i, column := range s.columns {
		for place, v := range x.values {
			g := s.newBarGroup(column, v)
			g.place = float64(place)
			for _, b := range g.bars {
				most = max(most, b.counts.total())
			}
			plots[i].Add(g)
		}
	}
	headroom := 1.08
	if damageLabel(s.group.runs) != "" {
		headroom += 0.22
	}
	if s.hasBarPerColour() {
		headroom += 0.1
		s.explain("At each value of x, the series stand in the order of the legend.")
	}
	for _, p := range plots {
		canvas.LinearAxis(&p.Y, 0, float64(most)*headroom, 4)
	}
	var keyColor color.Color
	if s.Color != "" {
		keyColor = canvas.Dark
	}
	var keys []canvas.Key
	for i, o := range passOutcomes {
		text := o.name + " (" + strconv.Itoa(total[i]) + ")"
		keys = append(keys, canvas.Key{Text: text, Swatch: outcomeSwatch(i, keyColor)})
	}
	s.addPanel(plots, "passes", keys)
	if s.isBesideTime {
		s.chart.Panels[len(s.chart.Panels)-1].Height = lowBarsHeight
	}
}

// lowBarsHeight is the height of the panel in a figure over time, in points. Its few bars need less than the lines.
const lowBarsHeight = 48

// hasBarPerColour reports whether the colours divide each value of x.
func (l *layout) hasBarPerColour() bool { return l.Color != "" && l.Color != l.X }

// newBarGroup returns the bars of a column at one value of x, and adds them to the table.
func (s *sheet) newBarGroup(column *group, x string) barGroup {
	all := runsWith(column.runs, s.X, x)
	g := barGroup{damage: damageLabel(all), hasSymbols: s.hasBarPerColour()}
	for i, colour := range s.valuesOr(s.Color) {
		if s.Color == s.X && colour != x {
			continue
		}
		runs := runsWith(all, s.Color, colour)
		b := bar{counts: countPasses(runs)}
		if s.Color != "" {
			b.style = s.seriesStyle(i)
		}
		g.bars = append(g.bars, b)
		head := []string{s.X, "passed", "failed", "damaged", "unfinished", "incomplete"}
		beforeColumn := len(head)
		head = append(head, "runs", "damaged_runs")
		row := []string{x}
		for _, n := range []int{
			b.counts[passed], b.counts[failed], b.counts[damaged], countUnfinished(runs), b.counts[incomplete],
			len(runs), countDamaged(runs),
		} {
			row = append(row, strconv.Itoa(n))
		}
		if s.hasBarPerColour() {
			head = append(head, s.Color)
			row = append(row, colour)
		}
		s.addRows("-passes", column, beforeColumn, head, row)
	}
	return g
}

// countDamaged returns in how many of the runs a pass found damage.
func countDamaged(runs []compare.Run) (n int) {
	for _, r := range runs {
		if r.Kibishii != nil && r.Kibishii.ByOutcome().Damaged > 0 {
			n++
		}
	}
	return n
}

// damageLabel says in how many of the runs a pass found damage. It is empty if none did.
func damageLabel(runs []compare.Run) string {
	n := countDamaged(runs)
	switch {
	case n == 0:
		return ""
	case len(runs) == 1:
		return "in 1 run"
	}
	return fmt.Sprintf("in %d of\n%s", n, human.CountOf(len(runs), "run"))
}

type bar struct {
	counts passCounts
	style  style // zero in a figure without colours
}

// A barGroup draws the stacked bars of one value of x side by side.
type barGroup struct {
	place      float64
	bars       []bar
	hasSymbols bool   // each bar has the symbol of its series above it
	damage     string // written above them
}

func (g barGroup) Plot(c draw.Canvas, p *plot.Plot) {
	const groupWidth = 0.66
	x, y := p.Transforms(&c)
	width := groupWidth / float64(len(g.bars))
	highest := y(0)
	for i, b := range g.bars {
		from := g.place - groupWidth/2 + width*float64(i)
		left, right, bottom := x(from), x(from+width), y(0)
		for k, n := range b.counts {
			if n > 0 {
				top := bottom + max(y(float64(n))-y(0), 0.8) // one pass among thousands stays visible
				drawOutcome(c, k, b.style.color, rectangle(left, bottom, right, top))
				bottom = top
			}
		}
		if g.hasSymbols && b.counts.total() > 0 {
			b.style.mark(c, vg.Point{X: (left + right) / 2, Y: bottom + 3.5}, false)
			bottom += 6
		}
		highest = max(highest, bottom)
	}
	font := canvas.TextStyle(canvas.Red)
	font.XAlign, font.YAlign = draw.XCenter, draw.YBottom
	c.FillText(font, vg.Point{X: x(g.place), Y: highest + 1}, g.damage)
}
