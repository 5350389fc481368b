package canvas

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/font/liberation"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

var sans = font.NewCache(liberation.Collection()).Lookup(font.Font{Typeface: "Liberation", Variant: "Sans"}, 10)

func drawText(t testing.TB, text string) []byte {
	t.Helper()
	b, err := drawPDF(100, 100, func(c draw.Canvas) { c.FillString(sans, vg.Point{X: 10, Y: 10}, text) })
	require.NoError(t, err)
	return b
}

// streams returns the document's compressed streams.
func streams(document []byte) (all [][]byte) {
	for _, at := range regexp.MustCompile(`\nstream\n`).FindAllIndex(document, -1) {
		if r, err := zlib.NewReader(bytes.NewReader(document[at[1]:])); err == nil {
			b, _ := io.ReadAll(r) // a stream that is cut short fails the test later
			all = append(all, b)
		}
	}
	return all
}

// Each character has the outline that it has in the font, also one that is composed of others. No other is embedded.
func TestCharactersKeepTheirOutlines(t *testing.T) {
	const text = "eéΔ≤−Жő…"
	all := streams(drawText(t, text+"😀"))
	if len(all) != 3 {
		t.Fatalf("got %d streams, want the page, the map of glyphs and the font", len(all))
	}
	glyphs := all[1]
	embedded, err := sfnt.Parse(all[2])
	require.NoError(t, err)
	outline := func(f *sfnt.Font, g sfnt.GlyphIndex) sfnt.Segments {
		segments, err := f.LoadGlyph(nil, g, fixed.I(1000), nil)
		require.NoError(t, err)
		return segments
	}
	for _, r := range text + "g" {
		g, err := sans.Face.GlyphIndex(nil, r)
		require.NoError(t, err, "%c", r)
		require.NotZero(t, g, "%c", r)
		same := slices.Equal(outline(embedded, sfnt.GlyphIndex(binary.BigEndian.Uint16(glyphs[2*r:]))),
			outline(sans.Face, g))
		if want := r != 'g'; same != want {
			t.Errorf("%c has its outline: got %v, want %v", r, same, want)
		}
	}
}

// A container may have no directory for temporary files.
func TestSameDrawingSameBytes(t *testing.T) {
	t.Setenv("TMPDIR", "/nowhere")
	first := drawText(t, "délai Δ ÅÖ")
	if dates.Match(first) {
		t.Error("the document has a date")
	}
	for range 3 {
		if !bytes.Equal(drawText(t, "délai Δ ÅÖ"), first) {
			t.Fatal("the same drawing gave other bytes")
		}
	}
}

func BenchmarkDraw(b *testing.B) {
	for b.Loop() {
		drawText(b, "latency (ms)")
	}
}
