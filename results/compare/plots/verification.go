package plots

import (
	"fmt"
	"image/color"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/syntax/wording"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/compare"
)

// passOutcomes are the parts of a bar, from the bottom up. They have the colours of a run's figures.
var passOutcomes = [...]struct {
	name  string
	color color.Color
}{{"passed", canvas.Green}, {"failed", canvas.Orange}, {"damaged", canvas.Red}, {"incomplete", canvas.White}}

// drawOutcome draws a part of a bar.
func drawOutcome(c draw.Canvas, outcome int, left, bottom, right, top vg.Length) {
	fill := passOutcomes[outcome].color
	canvas.FillRect(c, fill, left, bottom, right, top)
	if fill == canvas.White {
		c.SetLineStyle(draw.LineStyle{Color: canvas.Dark, Width: 0.5})
		c.Stroke(vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: right, Y: top}}.Path())
	}
}

func outcomeKey(outcome int, text string) canvas.Key {
	return canvas.Key{Text: text, Swatch: swatch(func(c draw.Canvas, at vg.Point) {
		drawOutcome(c, outcome, at.X-4, at.Y-2.5, at.X+4, at.Y+2.5)
	})}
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

// unfinishedColumn is the place in the panel's table of the incomplete passes whose end was not observed.
const unfinishedColumn = 4

func countUnfinished(runs []compare.Run) (n int) {
	for _, r := range runs {
		if k := r.Kibishii; k != nil {
			n += k.Generate.Unknown + k.Verify.Unknown
		}
	}
	return n
}

// addVerification adds a panel with a stacked bar of passes for each value of x, unless no run had passes.
func (s *sheet) addVerification() {
	total := countPasses(s.group.runs)
	if total == (passCounts{}) {
		s.missing = append(s.missing, "verification passes")
		return
	}
	plots, x, most := s.newPlots(), s.xScale(s.group.runs), 0
	head := []string{s.X}
	var keys []canvas.Key
	for i, o := range passOutcomes {
		head = append(head, o.name)
		text := o.name + " (" + strconv.Itoa(total[i]) + ")"
		keys = append(keys, outcomeKey(i, text))
	}
	head = slices.Insert(head, unfinishedColumn, "unfinished")
	for i, column := range s.columns {
		all := make(bars, len(x.values))
		for _, v := range present(s.group.runs, s.X, s.varying[s.X]) {
			runs := runsWith(column.runs, s.X, v)
			counts := countPasses(runs)
			row := []string{v}
			for _, n := range counts {
				row = append(row, strconv.Itoa(n))
			}
			row = slices.Insert(row, unfinishedColumn, strconv.Itoa(countUnfinished(runs)))
			all[slices.Index(x.values, v)] = bar{counts, damageLabel(runs)}
			most = max(most, counts.total())
			s.addRows("-passes", column, len(head), slices.Concat(head, []string{"runs", "damaged_runs"}),
				append(row, strconv.Itoa(len(runs)), strconv.Itoa(countDamaged(runs))))
		}
		plots[i].Add(all)
	}
	headroom := 1.08
	if damageLabel(s.group.runs) != "" {
		headroom = 1.3
	}
	for _, p := range plots {
		canvas.LinearAxis(&p.Y, 0, float64(most)*headroom, 4)
	}
	s.addPanel(plots, "passes", keys)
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
	return fmt.Sprintf("in %d of\n%s", n, wording.Count(len(runs), "run"))
}

type bar struct {
	counts passCounts
	damage string // written above it
}

// bars draws a stacked bar at each of 0, 1, 2 and so on.
type bars []bar

func (b bars) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for i, one := range b {
		bottom := y(0)
		for k, n := range one.counts {
			if n > 0 {
				top := bottom + max(y(float64(n))-y(0), 0.8) // one pass among thousands stays visible
				drawOutcome(c, k, x(float64(i)-0.33), bottom, x(float64(i)+0.33), top)
				bottom = top
			}
		}
		font := canvas.TextStyle(canvas.Red)
		font.XAlign, font.YAlign = draw.XCenter, draw.YBottom
		c.FillText(font, vg.Point{X: x(float64(i)), Y: bottom + 1}, one.damage)
	}
}
