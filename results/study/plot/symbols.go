package plot

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// symbolPitch is the distance between the symbols along a line, in points.
const symbolPitch = 32

// A distance measures a segment of a line.
type distance func(from, to vg.Point) vg.Length

// alongX suits a line over time, whose steps must not attract symbols.
func alongX(from, to vg.Point) vg.Length { return to.X - from.X }

// alongSteps suits a curve that may be nearly vertical.
func alongSteps(from, to vg.Point) vg.Length {
	return vg.Length(math.Abs(float64(to.X-from.X)) + math.Abs(float64(to.Y-from.Y)))
}

// stroke draws lines that have no points of their own. Unless the style is plain, it puts symbols on them at even
// distances. Each shape begins at another place, so that equal lines do not hide each other's symbols.
func (s style) stroke(c draw.Canvas, lines [][]vg.Point, length distance) {
	c.StrokeLines(s.lineStyle(), lines...)
	if s.plain {
		return
	}
	next := symbolPitch * (vg.Length(s.shape*2%mostColours+s.shape*2/mostColours) + 0.5) / mostColours
	for _, line := range lines {
		for i := 1; i < len(line); i++ {
			segment := length(line[i-1], line[i])
			for ; next < segment; next += symbolPitch {
				s.mark(c, canvas.Between(line[i-1], line[i], float64(next/segment)), false)
			}
			next -= segment
		}
	}
}
