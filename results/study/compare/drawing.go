package compare

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// The code in drawing*.go draws a comparison: the distribution of times to recover of each cell, boxes of all cells,
// and a heat map of the differences where the cells lie on two axes.

// A drawing is a figure with the numbers that it shows.
type drawing struct {
	chart canvas.Chart
	head  []string
	rows  [][]string
}

// WriteFigures draws the comparison's figures into the directory, which must exist: each as SVG, PDF and PNG, with its numbers
// as CSV. It sets c.Figures and adds to c.Notes what could not be drawn, so c.Write is called after it.
func WriteFigures(c *Comparison, dir string) error {
	var errs []error
	for _, d := range drawings(c) {
		path := filepath.Join(dir, d.chart.Name)
		for _, kind := range []string{"svg", "pdf", "png"} {
			b, err := d.chart.Draw(kind)
			errs = append(errs, err, results.WriteFile(path+"."+kind, b))
		}
		errs = append(errs, WriteTable(path+".csv", d.head, d.rows))
		c.Figures = append(c.Figures, path+".svg")
		for _, w := range d.chart.Warnings() {
			if note := "figures: " + w; !slices.Contains(c.Notes, note) {
				c.Notes = append(c.Notes, note)
			}
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("draw comparison: %w", err)
	}
	return nil
}

// title returns what people call the measure of that name.
func title(name string) string { return measure.Measure{Name: name}.Title() }

// drawings returns the figures for which the comparison has values.
func drawings(c *Comparison) (all []drawing) {
	for i, cell := range c.Cells {
		if d, ok := ecdf(c, cell, i); ok {
			d.chart.Notes = notes([]*Cell{cell}, measure.TimeToRecover)
			all = append(all, d)
		}
	}
	for _, m := range []string{measure.TimeToRecover, measure.Outage} {
		all = append(all, boxes(c, m)...)
	}
	for _, m := range []string{measure.TimeToRecover, measure.Outage} {
		if d, ok := drawHeatMap(c, m); ok {
			d.chart.Notes = append(notes(c.Cells, m), c.runsNeededNotes(m)...)
			all = append(all, d)
		}
	}
	return all
}

// notes returns what a figure of the measure must say about the runs of the cells.
func notes(cells []*Cell, name string) []string {
	var runs []Run
	var pairs [][][]Run
	none := 0
	for _, cell := range cells {
		pairs = append(pairs, cell.Runs[:])
		runs = append(append(runs, cell.Runs[0]...), cell.Runs[1]...)
		if r := cell.Result(name); r != nil {
			none += r.None[0] + r.None[1]
		}
	}
	all := FigureNotes(runs)
	if warning := conditions.Caveat(pairs...); warning != "" {
		all = append(all, "Warning: "+warning+".")
	}
	if none > 0 {
		all = append(all, fmt.Sprintf("None in %d of %s: their longest gap is drawn.", none, human.CountOf(len(runs), "run")))
	}
	return all
}

// finite returns the finite ones of sorted values.
func finite(sorted []float64) []float64 {
	i := slices.IndexFunc(sorted, func(x float64) bool { return math.IsInf(x, 1) })
	if i < 0 {
		return sorted
	}
	return sorted[:i]
}

// fileName returns a name as part of a file's name, at most 60 bytes long. It need not be unique.
func fileName(s string) string {
	const most = 60
	s = s[:min(len(s), most)]
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '.' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, strings.ReplaceAll(s, ", ", "-"))
}

// timeAxis sets an axis of times: logarithmic where they span more than a decade.
func timeAxis(a *plot.Axis, lo, hi float64) {
	if lo > 0 && hi/lo > 10 {
		canvas.LogAxis(a, lo, hi)
		return
	}
	room := max((hi-lo)*0.08, hi*0.02, 1e-6)
	from := max(0, lo-room)
	if lo < hi/3 {
		from = 0
	}
	canvas.LinearAxis(a, from, hi+room, 5)
}

// keyOf returns the legend of a side.
func keyOf(side int, text string) canvas.Key {
	if side == 0 {
		return canvas.Key{Text: text, Color: canvas.ColorA}
	}
	return canvas.Key{Text: text, Color: canvas.ColorB, Dashed: true}
}

// style returns the line of a legend.
func style(k canvas.Key) draw.LineStyle {
	s := draw.LineStyle{Color: k.Color, Width: 1.2}
	if k.Dashed {
		s.Dashes = canvas.Dashes
	}
	return s
}

// legends returns what figures call the two sides.
func legends(c *Comparison) []string { return Legends([]string{c.A.Label, c.B.Label}) }

// fit shortens the label to a width in points. If it has peers, it keeps what tells it from them.
func fit(label string, width float64, peers ...string) string {
	if len(peers) == 0 {
		return canvas.Fit(label, vg.Length(width))
	}
	fits := func(s string) bool { return canvas.TextStyle(canvas.Dark).Width(s) <= vg.Length(width) }
	return human.Elide(label, peers, fits)
}

// cellName returns the name of one of the comparison's cells, within a width in points.
func cellName(c *Comparison, cell *Cell, width float64) string {
	var peers []string
	for _, other := range c.Cells {
		peers = append(peers, conditions.WithTypedTimelines(other.Name))
	}
	return fit(conditions.WithTypedTimelines(cell.Title()), width, peers...)
}
