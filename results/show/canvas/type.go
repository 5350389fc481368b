package canvas

import (
	"fmt"
	"os"

	"golang.org/x/image/font/opentype"
	"golang.org/x/image/font/sfnt"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
)

// A Type is how text is set in figures.
type Type struct {
	Font string  // "sans", "serif", "mono", or the path of a TrueType or OpenType file
	Size float64 // of most text, in points
}

// UsualType is the type of figures unless SetType changes it.
var UsualType = Type{Font: "sans", Size: TextSize}

// The sizes that SetType takes: below the usual one, the smaller text would have less than 7 points.
const (
	leastSize = TextSize
	mostSize  = 14
)

// setting is the type in use. A process draws all its figures alike, and each text asks for it.
var setting = struct {
	face     font.Font
	families string    // in an SVG, with substitutes that are metrically the same, or near enough
	enlarged vg.Length // by how much a figure is enlarged after it was drawn in a smaller width
}{font.Font{Typeface: "Liberation", Variant: "Sans"}, builtIn["sans"].families, 1}

var builtIn = map[string]struct {
	variant  font.Variant
	families string
}{
	"sans":  {"Sans", "Liberation Sans,Arimo,Arial,Helvetica,sans-serif"},
	"serif": {"Serif", "Liberation Serif,Tinos,Times New Roman,Times,serif"},
	"mono":  {"Mono", "Liberation Mono,Cousine,Courier New,Courier,monospace"},
}

// SetType sets the text of all figures that are drawn from now on; the zero Type is the usual one. It is not safe beside
// drawing.
func SetType(t Type) error {
	if t == (Type{}) {
		t = UsualType
	}
	if !(t.Size >= leastSize && t.Size <= mostSize) {
		return fmt.Errorf("--font-size %v: want %d to %d points", t.Size, leastSize, mostSize)
	}
	face := font.Font{Typeface: "Liberation"}
	families := ""
	if own, ok := builtIn[t.Font]; ok {
		face.Variant = own.variant
		families = own.families
	} else {
		name, err := load(t.Font)
		if err != nil {
			return fmt.Errorf("--font %s: %w; want sans, serif, mono, or a .ttf or .otf file", t.Font, err)
		}
		face.Typeface = font.Typeface(name)
		families = "'" + name + "',sans-serif"
	}
	setting.face = face
	setting.families = families
	setting.enlarged = vg.Length(t.Size / TextSize)
	return nil
}

// load adds the font in the file to those that figures may have, and returns the name of its family.
func load(path string) (family string, err error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	f, err := opentype.Parse(b)
	if err != nil {
		return "", err
	}
	if family, err = f.Name(nil, sfnt.NameIDFamily); err != nil {
		return "", err
	}
	font.DefaultCache.Add(font.Collection{{Font: font.Font{Typeface: font.Typeface(family)}, Face: f}})
	return family, nil
}

// smaller returns the format in which a figure is drawn before it is enlarged to the width of in.
func smaller(in format) format {
	in.width /= setting.enlarged
	return in
}
