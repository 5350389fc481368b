package canvas

import (
	"image/color"
	"math"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// What carries information can be seen on the page, light and dark, and on the shade of a fault.
func TestContrastOfGraphics(t *testing.T) {
	shaded := func(paper, ink color.RGBA) color.RGBA { // as Bands does
		mix := func(a, b uint8) uint8 {
			return uint8((float64(a)*(255-float64(shade.A)) + float64(b)*float64(shade.A)) / 255)
		}
		return color.RGBA{mix(paper.R, ink.R), mix(paper.G, ink.G), mix(paper.B, ink.B), 255}
	}
	light := White
	dark := parsed(t, darkPage)
	for _, c := range tints {
		switch c.name {
		case "paper", "faint", "pale-vermilion", "pale-blue", "pale-green", "pale-grey":
			continue // what is drawn on, and lines that only help the eye
		}
		r, g, b, _ := c.light.RGBA()
		on := color.RGBA{uint8(r >> 8), uint8(g >> 8), uint8(b >> 8), 255}
		for where, ratio := range map[string]float64{
			"white": contrast(on, light), "a fault on white": contrast(on, shaded(light, Black)),
			"a dark page": contrast(parsed(t, c.dark), dark), "a fault on a dark page": contrast(parsed(t, c.dark), shaded(dark, parsed(t, "#E8E8E8"))),
		} {
			if ratio < 3 {
				t.Errorf("%s on %s: %.2f", c.name, where, ratio)
			}
		}
	}
}

func parsed(t *testing.T, hex string) color.RGBA {
	t.Helper()
	n, err := strconv.ParseUint(hex[1:], 16, 32)
	require.NoError(t, err)
	return color.RGBA{uint8(n >> 16), uint8(n >> 8), uint8(n), 255}
}

// contrast is that of WCAG 2.
func contrast(a, b color.RGBA) float64 {
	of := func(c color.RGBA) float64 {
		l := 0.0
		for i, v := range []uint8{c.R, c.G, c.B} {
			x := float64(v) / 255
			if x <= 0.03928 {
				x /= 12.92
			} else {
				x = math.Pow((x+0.055)/1.055, 2.4)
			}
			l += x * []float64{0.2126, 0.7152, 0.0722}[i]
		}
		return l + 0.05
	}
	return max(of(a)/of(b), of(b)/of(a))
}
