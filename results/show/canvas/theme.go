package canvas

import (
	"image/color"
	"math"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// LineStyle returns the style of the line that the entry explains.
func LineStyle(e Entry) draw.LineStyle {
	s := draw.LineStyle{Color: e.Color, Width: 1}
	switch e.Mark {
	case MarkDashes:
		s.Dashes = Dashes
	case MarkDots:
		s.Dashes = dots
	}
	return s
}

// The colours are those of Okabe and Ito ("Color Universal Design", 2008), which can be told apart with any common
// colour vision, but darker where theirs are hard to see on white. What must not be confused also differs in shape or dash.
var (
	Black     = color.RGBA{0, 0, 0, 255}
	Sky       = color.RGBA{0x2E, 0x8B, 0xC0, 255}
	Blue      = color.RGBA{0x00, 0x72, 0xB2, 255}
	Green     = color.RGBA{0x00, 0x92, 0x6A, 255}
	Orange    = color.RGBA{0xB8, 0x77, 0x00, 255}
	Vermilion = color.RGBA{0xD5, 0x5E, 0x00, 255}
	Purple    = color.RGBA{0xB8, 0x60, 0x9A, 255}
	Red       = color.RGBA{0xE0, 0x20, 0x28, 255} // only for damaged data
	shade     = color.NRGBA{0, 0, 0, 20}          // fault windows; where two overlap it is darker
	Faint     = color.RGBA{0xDD, 0xDD, 0xDD, 255}
	Grey      = color.RGBA{0x70, 0x70, 0x70, 255}
	Silver    = color.RGBA{0x86, 0x86, 0x86, 255} // areas whose text is OnPale
	OnPale    = color.RGBA{0x11, 0x11, 0x11, 255} // text on areas that are light enough for it on light and on dark pages
	Dark      = color.RGBA{0x33, 0x33, 0x33, 255}
	White     = color.RGBA{255, 255, 255, 255}

	Dashes = []vg.Length{4, 2}
	dots   = []vg.Length{1, 1.5}
)

// A format is the size in which a figure is drawn. Text has 8 pt in all of them, so papers can print figures unscaled.
type format struct {
	width   vg.Length
	stretch vg.Length // of the height of panels
	// from the edges to the data: the same in all figures, so that time axes align
	left, right vg.Length
}

var (
	// Column is a figure in one column of a paper, 3.4 inches wide.
	Column = format{width: 3.4 * vg.Inch, stretch: 1, left: 38, right: 9}
	// Page is a figure across both columns, or on a screen.
	Page = format{width: 7 * vg.Inch, stretch: 1.3, left: 46, right: 12}
)

const (
	TextSize  = 8
	SmallSize = 7
)

func face(size float64) font.Font {
	return font.From(setting.face, vg.Length(size))
}

// Text returns the style of all text but that of axes.
func Text(size float64, c color.Color) text.Style {
	return text.Style{
		Color: c, Font: face(size), XAlign: draw.XLeft, YAlign: draw.YCenter, Handler: textHandler,
	}
}

// NewPlot returns a plain plot: no title, thin axes, no space between axes and data.
func NewPlot() *plot.Plot {
	p := plot.New()
	p.BackgroundColor = nil
	for _, a := range []*plot.Axis{&p.X, &p.Y} {
		a.Label.TextStyle.Font = face(TextSize)
		a.Label.TextStyle.Handler, a.Tick.Label.Handler = textHandler, textHandler
		a.Label.Padding = 1
		a.Tick.Label.Font = face(TextSize)
		a.Tick.Length = 3
		a.Tick.Width = 0.5
		a.Width = 0.5
		a.Padding = 0
	}
	return p
}

// logTicks labels decades, with few of them also 2 and 5 times each, and with less than one all digits for which
// there is room.
type logTicks struct{}

func (logTicks) Ticks(lo, hi float64) []plot.Tick {
	var ticks []plot.Tick
	few := hi/lo < 150
	hardly := hi/lo < 6
	room := hi/lo < 2.5
	for e := math.Floor(math.Log10(lo)); e <= math.Ceil(math.Log10(hi)); e++ {
		for m := 1; m < 10; m++ {
			t := plot.Tick{Value: float64(m) * math.Pow(10, e)}
			if t.Value < lo*(1-1e-9) || t.Value > hi*(1+1e-9) {
				continue
			}
			if m == 1 || few && (m == 2 || m == 5) || hardly && (m < 6 || m == 7 || room) {
				t.Label = Number(t.Value)
			}
			ticks = append(ticks, t)
		}
	}
	return ticks
}

// LinearTicks marks about n round numbers.
type LinearTicks struct{ N int }

func (l LinearTicks) Ticks(lo, hi float64) []plot.Tick {
	step := Nice((hi - lo) / float64(l.N))
	var ticks []plot.Tick
	for i := math.Ceil(lo/step - 1e-9); i*step <= hi*(1+1e-9); i++ {
		ticks = append(ticks, plot.Tick{Value: i * step, Label: Number(i * step)})
	}
	return ticks
}

// Nice returns the smallest of 1, 2, 5, 10, 20, ... (and 0.5, 0.2, ...) that is at least x.
func Nice(x float64) float64 {
	if !(x > 0) {
		return 1
	}
	p := math.Pow(10, math.Floor(math.Log10(x)))
	for _, m := range []float64{1, 2, 5, 10} {
		if x <= m*p*(1+1e-9) {
			return m * p
		}
	}
	return 10 * p
}

// NiceBelow returns the largest of them that is at most x.
func NiceBelow(x float64) float64 { return 1 / Nice(1/x) }

// logRange returns a range for a log axis that holds lo and hi and has labels near both ends.
func logRange(lo, hi float64) (from, to float64) {
	from = NiceBelow(lo)
	to = Nice(hi)
	if from == to {
		to = Nice(2 * to)
	}
	return from, to
}

// Number prints a round number without rounding errors: 0.1, 5, 2000.
func Number(x float64) string {
	if math.Abs(x) < 1e-12 {
		return "0"
	}
	return strconv.FormatFloat(x, 'f', -1, 32)
}

// Grid returns lines that are faint enough not to distract from the data.
func Grid() *plotter.Grid {
	g := plotter.NewGrid()
	g.Horizontal = draw.LineStyle{Color: Faint, Width: 0.4}
	g.Vertical = g.Horizontal
	return g
}
