package canvas

import (
	"bytes"
	"image"
	"image/png"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
)

// The sizes shrink and grow, so that buffers are both reused and replaced.
func TestPNGsEqualThoseOfGonum(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, size := range []vg.Length{100.3, 61.7, 120} {
		points := make(plotter.XYs, 500)
		for i := range points {
			points[i] = plotter.XY{X: random.Float64(), Y: random.Float64()}
		}
		p := NewPlot()
		LinearAxis(&p.X, 0, 1, 2)
		LinearAxis(&p.Y, 0, 1, 2)
		p.Y.Label.Text = "upright"
		p.X.Label.Text = "Wavy (ms)"
		p.X.Label.TextStyle.Color = Vermilion
		p.Add(Grid(), Cloud{Pts: points, Color: shade}, Verticals{At: []float64{0.3}})

		plain := vgimg.NewWith(vgimg.UseWH(size, size), vgimg.UseDPI(pngDPI))
		p.Draw(draw.New(plain))
		file, err := drawPNG(size, size, pngDPI, p.Draw)
		require.NoError(t, err)
		decoded, err := png.Decode(bytes.NewReader(file))
		require.NoError(t, err)
		got := decoded.(*image.RGBA)
		want := plain.Image().(*image.RGBA)
		assert.Equal(t, want.Rect, got.Rect, "%v points", size)
		assert.True(t, bytes.Equal(got.Pix, want.Pix), "%v points: the pixels differ", size)
	}
}
