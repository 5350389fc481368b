package canvas

import (
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The distance between the lines of a hatching, and their width, in points.
const (
	hatchPitch = 2.4
	hatchWidth = 0.45
)

// Hatch fills a polygon with parallel lines, at an angle in degrees from the x axis. The lines of neighbouring polygons
// continue each other.
func Hatch(c draw.Canvas, col color.Color, degrees float64, polygon []vg.Point) {
	sin, cos := math.Sincos(degrees * math.Pi / 180)
	across := func(p vg.Point) float64 { return (float64(p.Y)*cos - float64(p.X)*sin) / hatchPitch }
	along := func(p vg.Point) float64 { return float64(p.X)*cos + float64(p.Y)*sin }
	crossings := map[float64][]float64{} // where each line crosses an edge
	for i, from := range polygon {
		to := polygon[(i+1)%len(polygon)]
		a := across(from)
		b := across(to)
		for line := math.Ceil(min(a, b)); line < max(a, b); line++ {
			crossings[line] = append(crossings[line], along(Between(from, to, (line-a)/(b-a))))
		}
	}
	var path vg.Path
	for _, line := range slices.Sorted(maps.Keys(crossings)) {
		at := func(distance float64) vg.Point {
			offset := line * hatchPitch
			return vg.Point{X: vg.Length(distance*cos - offset*sin), Y: vg.Length(distance*sin + offset*cos)}
		}
		slices.Sort(crossings[line])
		for ends := range slices.Chunk(crossings[line], 2) { // a closed polygon has an even number
			path.Move(at(ends[0]))
			path.Line(at(ends[1]))
		}
	}
	if len(path) > 0 {
		c.SetLineStyle(draw.LineStyle{Color: col, Width: hatchWidth})
		c.Stroke(path)
	}
}
