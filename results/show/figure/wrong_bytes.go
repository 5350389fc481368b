package figure

import (
	"fmt"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A DamagedFile is a file that contains wrong bytes.
type DamagedFile struct {
	Name  string
	Size  int64 // that it should have
	Wrong []history.WrongBytes
}

// sources are drawn in this order; none looks like another without colour, since their number is shown.
var sources = [...]struct {
	source history.Source
	color  color.RGBA
	mark   canvas.Mark
}{
	{history.Stale, canvas.Blue, canvas.MarkBlock},
	{history.SameFile, canvas.Blue, canvas.MarkHollow},
	{history.AnotherFile, canvas.Orange, canvas.MarkBlock},
	{history.AnotherTree, canvas.Purple, canvas.MarkBlock},
	{history.ZeroBytes, canvas.Dark, canvas.MarkHollow},
	{history.ChangedBits, canvas.Vermilion, canvas.MarkCrossed},
	{history.NoSource, canvas.Dark, canvas.MarkBlock},
}

// maxDamagedFiles is how many files are drawn.
const maxDamagedFiles = 20

// wrongBytes draws the damage that verification found in the workers' files, as first seen in each file.
func (v *view) wrongBytes() *canvas.Figure {
	var files []DamagedFile
	for i := range v.H.Passes {
		for _, n := range v.H.Passes[i].Nodes {
			for _, d := range n.Damage {
				name := n.Node + ": " + d.Path
				if len(d.Wrong) > 0 && !slices.ContainsFunc(files, func(f DamagedFile) bool { return f.Name == name }) {
					files = append(files, DamagedFile{name, d.Size, d.Wrong})
				}
			}
		}
	}
	return WrongBytes(files)
}

// WrongBytes draws where in each file bytes are wrong, by where those come from; nil for no file.
func WrongBytes(files []DamagedFile) *canvas.Figure {
	if len(files) == 0 {
		return nil
	}
	omitted := max(0, len(files)-maxDamagedFiles)
	files = files[:len(files)-omitted]
	p := canvas.NewPlot()
	p.Add(damageMap(files))
	p.X.Min = 0
	p.X.Max = 100
	p.X.Tick.Marker = canvas.LinearTicks{N: 5}
	p.X.Label.Text = "place in the file (% of its size)"
	p.Y.Min = -0.5
	p.Y.Max = float64(len(files)) - 0.5
	p.Y.Tick.Length = 0
	p.Y.Tick.Marker = plot.ConstantTicks{}
	f := &canvas.Figure{
		Name: "wrong-bytes", Title: "Wrong bytes by origin", Wide: true,
		Caption: "Each damaged file from its first byte to its last, " +
			"and where the bytes come from that stand in the wrong place. Few bytes are drawn wider than they are.",
		Panels: []canvas.Panel{{Plot: p, Height: 34 + 22*vg.Length(len(files)), Legend: damageLegend(files)}},
	}
	if omitted > 0 {
		f.Caption += fmt.Sprintf(" %d more files are damaged.", omitted)
	}
	return f
}

func damageLegend(files []DamagedFile) (legend []canvas.Entry) {
	for _, s := range sources {
		if slices.ContainsFunc(files, func(f DamagedFile) bool {
			return slices.ContainsFunc(f.Wrong, func(w history.WrongBytes) bool { return w.From == s.source })
		}) {
			legend = append(legend, canvas.Entry{Text: string(s.source), Mark: s.mark, Color: s.color})
		}
	}
	return legend
}

// damageMap draws a bar for each file, with its name above.
type damageMap []DamagedFile

func (m damageMap) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lane := y(1) - y(0)
	for i, f := range m {
		low := y(float64(len(m)-1-i)) - 0.4*lane
		high := low + 0.4*lane
		size := fmt.Sprintf(", %d bytes", f.Size)
		style := canvas.Text(canvas.SmallSize, canvas.Black)
		name := canvas.Fit(canvas.OneLine(f.Name, 70), x(100)-x(0)-style.Width(size)) + size
		c.FillText(style, vg.Point{X: x(0), Y: high + 6}, name)
		canvas.FillRect(c, canvas.Pale(canvas.Green), x(0), low, x(100), high)
		for _, s := range sources {
			for _, w := range f.Wrong {
				if w.From != s.source || f.Size == 0 {
					continue
				}
				from := x(100 * float64(w.Off) / float64(f.Size))
				to := x(100 * float64(min(w.Off+w.Len, f.Size)) / float64(f.Size))
				from = min(from, x(100)-minFailureWidth)
				s.mark.Box(c, s.color, from, low, max(to, from+minFailureWidth), high)
			}
		}
	}
}
