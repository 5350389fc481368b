package canvas

import (
	"cmp"
	"image"
	"slices"
	"sync"

	"git.sr.ht/~sbinet/gg"
	xdraw "golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
)

// raster holds the megabytes that drawing a PNG needs. Figures take turns, because the page faults of a second buffer
// cost as much as drawing into it.
var raster struct {
	sync.Mutex
	pixels  []byte
	encoder pngEncoder
}

// minPixelBytes holds the usual overview, which is the largest figure of a run.
const minPixelBytes = 8 << 20

// drawPNG returns the drawing on a white background, with the pixels that vgimg.PngCanvas gives it.
func drawPNG(w, h vg.Length, dpi int, drawing func(draw.Canvas)) ([]byte, error) {
	raster.Lock()
	defer raster.Unlock()
	columns := int(w/vg.Inch*vg.Length(dpi) + 0.5)
	rows := int(h/vg.Inch*vg.Length(dpi) + 0.5)
	size := 4 * columns * rows
	if len(raster.pixels) < size {
		raster.pixels = make([]byte, max(size, minPixelBytes))
	}
	img := &image.RGBA{Pix: raster.pixels[:size], Stride: 4 * columns, Rect: image.Rect(0, 0, columns, rows)}

	context := gg.NewContextForRGBA(img) // vgimg's own context would copy the image
	context.SetLineCapButt()
	context.InvertY()
	context.SetInterpolator(glyphCopier{xdraw.BiLinear})
	canvas := vgimg.NewWith(vgimg.UseDPI(dpi), func(c *vgimg.Canvas) uint32 {
		// As separate options these exclude each other, but the image's rounded size alone would shift the text.
		return vgimg.UseImageWithContext(img, context)(c) | vgimg.UseWH(w, h)(c)
	})
	drawing(draw.NewCanvas(rightToLeft{canvas}, w, h))
	return raster.encoder.encode(img)
}

// glyphCopier copies the glyphs of horizontal text, which lie on whole pixels and so need no interpolation.
type glyphCopier struct{ xdraw.Interpolator }

// Transform implements xdraw.Transformer.
func (g glyphCopier) Transform(
	dst xdraw.Image, m f64.Aff3, src image.Image, glyph image.Rectangle, op xdraw.Op, o *xdraw.Options,
) {
	if x, y := int(m[2]), int(m[5]); m == (f64.Aff3{1, 0, float64(x), 0, 1, float64(y)}) {
		xdraw.Copy(dst, glyph.Min.Add(image.Pt(x, y)), src, glyph, op, o)
		return
	}
	g.Interpolator.Transform(dst, m, src, glyph, op, o)
}

// rightToLeft strokes the separate lines of a path from right to left, which gives the same pixels. The rasteriser
// searches each row's list of pixels from the left, so the order of a time series would take quadratic time.
type rightToLeft struct{ *vgimg.Canvas }

// Stroke implements vg.Canvas.
func (l rightToLeft) Stroke(path vg.Path) {
	var lines []vg.Path
	end := len(path)
	for i, step := range slices.Backward(path) {
		if step.Type == vg.MoveComp {
			lines = append(lines, path[i:end])
			end = i
		}
	}
	if len(lines) > 1 && end == 0 {
		slices.SortFunc(lines, func(a, b vg.Path) int { return cmp.Compare(b[0].Pos.X, a[0].Pos.X) })
		path = slices.Concat(lines...)
	}
	l.Canvas.Stroke(path)
}
