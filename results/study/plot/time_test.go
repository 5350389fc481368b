package plot

import (
	"math"
	"slices"
	"testing"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
)

func TestValuesOverTimeChangeOnlyBetweenWindows(t *testing.T) {
	line := timeLine{style: nthStyle(0)}
	for i, value := range []float64{8, 2, math.NaN(), 4, 5} {
		line.add(float64(2*i), float64(2*i+2), value)
	}
	p := plot.New()
	p.X.Min = 0
	p.X.Max = 8
	p.Y.Min = 0
	p.Y.Max = 8
	var drawn recorder.Canvas
	line.Plot(draw.NewCanvas(&drawn, 8, 8), p)
	var got []vg.Point
	for _, action := range drawn.Actions {
		if stroke, ok := action.(*recorder.Stroke); ok {
			for _, part := range stroke.Path {
				got = append(got, part.Pos)
			}
		}
	}
	want := []vg.Point{{X: 0, Y: 8}, {X: 2, Y: 8}, {X: 2, Y: 2}, {X: 4, Y: 2}, {X: 6, Y: 4}, {X: 8, Y: 4}}
	if !slices.Equal(got, want) {
		t.Errorf("got the corners %v, want %v", got, want)
	}
}
