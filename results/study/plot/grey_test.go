package plot

import (
	"image/color"
	"math"
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// greyPatch is the size of the area that inGrey paints, in points.
const greyPatch = 12

// inGrey returns the grey level of each pixel of a painted square, from 0 to 255.
func inGrey(paint func(c draw.Canvas, square []vg.Point)) (levels []float64) {
	c := vgimg.NewWith(vgimg.UseWH(greyPatch, greyPatch), vgimg.UseDPI(300))
	paint(draw.New(c), rectangle(-2, -2, greyPatch+2, greyPatch+2))
	img := c.Image()
	for y := range img.Bounds().Dy() {
		for x := range img.Bounds().Dx() {
			levels = append(levels, float64(color.GrayModel.Convert(img.At(x, y)).(color.Gray).Y))
		}
	}
	return levels
}

// checkDifferInGrey expects a root mean square difference of a tenth of the range between any two patches.
func checkDifferInGrey(t *testing.T, name string, patches [][]float64) {
	t.Helper()
	for i, one := range patches {
		for k, other := range patches[:i] {
			sum := 0.0
			for at := range one {
				sum += (one[at] - other[at]) * (one[at] - other[at])
			}
			if got := math.Sqrt(sum / float64(len(one))); got < 25 {
				t.Errorf("%s: %d and %d differ by %.0f grey levels, want 25", name, k, i, got)
			}
		}
	}
}

func TestOutcomesDifferInGrey(t *testing.T) {
	for _, series := range append([]color.Color{nil}, colours[:]...) {
		var patches [][]float64
		for outcome := range passOutcomes {
			patches = append(patches, inGrey(func(c draw.Canvas, square []vg.Point) {
				drawOutcome(c, outcome, style{color: series}, square)
			}))
		}
		checkDifferInGrey(t, "outcomes", patches)
	}
}

func TestFailedPassesLookLikeTheirKey(t *testing.T) {
	failedIn := func(series style) []float64 {
		return inGrey(func(c draw.Canvas, square []vg.Point) { drawOutcome(c, failed, series, square) })
	}
	key := failedIn(style{color: canvas.Dark})
	for i := range mostColours {
		if !slices.Equal(failedIn(barStyle(i)), key) {
			t.Errorf("the failed passes of series %d differ from their key", i)
		}
	}
}

func TestBandsBarsAndFaultsDifferInGrey(t *testing.T) {
	shade := func(c draw.Canvas, _ []vg.Point) { drawFault(c, 0, 0, greyPatch, greyPatch+2) }
	bands := [][]float64{inGrey(shade)}
	bars := [][]float64{inGrey(func(c draw.Canvas, square []vg.Point) { c.FillPolygon(canvas.White, square) })}
	for i := range mostColours {
		bands = append(bands, inGrey(barStyle(i).fillBand))
		bars = append(bars, inGrey(barStyle(i).fillBar))
	}
	checkDifferInGrey(t, "a fault, and then the bands", bands)
	checkDifferInGrey(t, "nothing, and then the bars", bars)
}
