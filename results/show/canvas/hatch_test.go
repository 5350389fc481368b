package canvas

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
)

// The polygon is a U, so that a line can leave it and enter it again.
func TestHatchingCoversOnlyThePolygon(t *testing.T) {
	u := []vg.Point{
		{}, {X: 300}, {X: 300, Y: 200}, {X: 200, Y: 200}, {X: 200, Y: 100}, {X: 100, Y: 100}, {X: 100, Y: 200}, {Y: 200},
	}
	const area = 300*200 - 100*100
	for _, degrees := range []float64{0, 45, 90, 135} {
		var drawn recorder.Canvas
		Hatch(draw.NewCanvas(&drawn, 300, 200), Black, degrees, u)
		path := drawn.Actions[len(drawn.Actions)-1].(*recorder.Stroke).Path
		length := 0.0
		for i := 0; i < len(path); i += 2 {
			from := path[i].Pos
			to := path[i+1].Pos
			length += math.Hypot(float64(to.X-from.X), float64(to.Y-from.Y))
			if at := Between(from, to, 0.5); at.X > 101 && at.X < 199 {
				assert.LessOrEqual(t, at.Y, vg.Length(101),
					"%v degrees: the line from %v to %v crosses the gap", degrees, from, to)
			}
		}
		if got := length * hatchPitch; math.Abs(got/area-1) > 0.02 {
			t.Errorf("%v degrees: got the area %v, want %v", degrees, got, area)
		}
	}
}
