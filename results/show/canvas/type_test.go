package canvas

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Larger text is larger at the same final width, in the font that was asked for.
func TestSetType(t *testing.T) {
	defer func() {
		if err := SetType(Type{}); err != nil {
			t.Error(err)
		}
	}()
	size := regexp.MustCompile(`width="([0-9.]+)(?:pt)?" height="[^"]*" viewBox="0 0 ([0-9.]+) `)
	p := NewPlot()
	p.X.Max = 1
	p.Y.Max = 1
	drawn := func(set Type) (width, inner, svg string) {
		t.Helper()
		require.NoError(t, SetType(set))
		b, err := Chart{Name: "type", Panels: []ChartPanel{{Plot: p, Height: 60}}}.Draw("svg")
		m := size.FindStringSubmatch(string(b))
		require.NoError(t, err, "%.300s", b)
		require.NotNil(t, m, "%.300s", b)
		return m[1], m[2], string(b)
	}
	width, inner, svg := drawn(Type{})
	if !strings.Contains(svg, "Liberation Sans") {
		t.Error("the usual font is another")
	}
	larger, narrower, svg := drawn(Type{Font: "serif", Size: 10})
	assert.Equal(t, width, larger, "width %s of %s, drawn as %s of %s", larger, width, narrower, inner)
	assert.NotEqual(t, inner, narrower, "width %s of %s, drawn as %s of %s", larger, width, narrower, inner)
	assert.Contains(t, svg, "Liberation Serif", "width %s of %s, drawn as %s of %s", larger, width, narrower, inner)
	for _, wrong := range []Type{{Font: "sans", Size: 7}, {Font: "sans", Size: 20}, {Font: "no-such-font", Size: 8}} {
		if err := SetType(wrong); err == nil {
			t.Errorf("%+v is taken", wrong)
		}
	}
}
